using System.Runtime.CompilerServices;

namespace Holdfast.Volumes;

/// <summary>
/// Threads for system calls that block. The thread pool would add them too slowly, and starve the streams.
/// </summary>
internal sealed class WorkerPool : IDisposable
{
    private const int MaxThreads = 64;

    private readonly Queue<Action> _queue = [];
    private int _threads;
    private int _idle;
    private bool _isDisposed;

    /// <summary>Queues work that does not throw.</summary>
    public void Post(Action work)
    {
        lock (_queue)
        {
            _queue.Enqueue(work);
            if (_idle > 0)
                Monitor.Pulse(_queue);
            if (_queue.Count <= _idle || _threads == MaxThreads)
                return;
            _threads++;
        }

        new Thread(Work) { IsBackground = true, Name = "Volume I/O" }.Start();
    }

    public Task RunAsync(Action work)
    {
        var done = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        Post(() =>
        {
            try
            {
                work();
                done.SetResult();
            }
            catch (Exception error)
            {
                done.SetException(error);
            }
        });
        return done.Task;
    }

    /// <summary>Continues the caller on one of the threads, where it may block.</summary>
    public Switch SwitchTo() => new(this);

    /// <summary>Lets the threads end when the queue is empty.</summary>
    public void Dispose()
    {
        lock (_queue)
        {
            _isDisposed = true;
            Monitor.PulseAll(_queue);
        }
    }

    private void Work()
    {
        while (Take() is { } work)
            work();
    }

    private Action? Take()
    {
        lock (_queue)
        {
            for (; _queue.Count == 0 && !_isDisposed; _idle--)
            {
                _idle++;
                Monitor.Wait(_queue);
            }

            if (_queue.TryDequeue(out var work))
                return work;
            _threads--;
            return null;
        }
    }

    public readonly struct Switch(WorkerPool pool) : INotifyCompletion
    {
        public bool IsCompleted => false;

        public Switch GetAwaiter() => this;

        public void OnCompleted(Action continuation) => pool.Post(continuation);

        public void GetResult() { }
    }
}
