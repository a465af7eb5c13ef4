using System.Runtime.ExceptionServices;

namespace Holdfast.Sync.Sessions;

/// <summary>Background tasks that never outlive their owner. The first failure cancels all, and is the one thrown.</summary>
internal sealed class TaskGroup
{
    private readonly CancellationTokenSource _stop;
    private readonly TaskCompletionSource _done = new();
    private ExceptionDispatchInfo? _failure;
    private int _running = 1;

    private TaskGroup(CancellationTokenSource stop) => (_stop, Token) = (stop, stop.Token);

    public CancellationToken Token { get; }

    public static async Task<T> RunAsync<T>(Func<TaskGroup, Task<T>> owner, CancellationToken cancellationToken)
    {
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var group = new TaskGroup(stop);
        try
        {
            return await owner(group);
        }
        catch (Exception) when (stop.IsCancellationRequested)
        {
            group._failure?.Throw();
            throw new OperationCanceledException(cancellationToken);
        }
        finally
        {
            stop.Cancel();
            group.Leave();
            await group._done.Task;
        }
    }

    /// <summary>Starts a task. The returned one never fails, so check <see cref="Token"/> after awaiting it.</summary>
    public async Task StartAsync(Func<Task> work)
    {
        Interlocked.Increment(ref _running);
        try
        {
            await work();
        }
        catch (Exception exception)
        {
            Fail(exception);
        }
        finally
        {
            Leave();
        }
    }

    public void Fail(Exception exception)
    {
        if (Token.IsCancellationRequested)
            return;
        Interlocked.CompareExchange(ref _failure, ExceptionDispatchInfo.Capture(exception), null);
        _stop.Cancel();
    }

    private void Leave()
    {
        if (Interlocked.Decrement(ref _running) == 0)
            _done.SetResult();
    }
}
