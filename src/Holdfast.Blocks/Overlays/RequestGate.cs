namespace Holdfast.Blocks.Overlays;

/// <summary>Lets any number of requests run, except while one caller has paused them.</summary>
internal sealed class RequestGate
{
    private readonly Lock _lock = new();
    private int _running;
    private TaskCompletionSource? _resumed;
    private TaskCompletionSource? _drained;

    public async ValueTask EnterAsync(CancellationToken cancellationToken)
    {
        while (TryEnter() is { } resumed)
            await resumed.WaitAsync(cancellationToken);
    }

    public void Exit()
    {
        lock (_lock)
        {
            if (--_running == 0)
                _drained?.TrySetResult();
        }
    }

    /// <summary>Holds new requests until <see cref="Resume"/>, and waits for the running ones.</summary>
    public Task PauseAsync()
    {
        lock (_lock)
        {
            _resumed = new(TaskCreationOptions.RunContinuationsAsynchronously);
            _drained = new(TaskCreationOptions.RunContinuationsAsynchronously);
            return _running == 0 ? Task.CompletedTask : _drained.Task;
        }
    }

    public void Resume()
    {
        lock (_lock)
        {
            _resumed?.SetResult();
            (_resumed, _drained) = (null, null);
        }
    }

    private Task? TryEnter()
    {
        lock (_lock)
        {
            if (_resumed is null)
                _running++;
            return _resumed?.Task;
        }
    }
}
