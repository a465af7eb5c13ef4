namespace Holdfast.Sync.Endpoints;

/// <summary>
/// Counts running calls, so that their owner can cancel them and wait before it closes its descriptors.
/// </summary>
internal sealed class CallGate : IDisposable
{
    private readonly Lock _lock = new();
    private readonly CancellationTokenSource _closing = new();
    private readonly TaskCompletionSource _idle = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private int _calls;
    private Task? _closed;

    public CallGate() => Closing = _closing.Token;

    public CancellationToken Closing { get; }

    /// <exception cref="OperationCanceledException">The gate is closed.</exception>
    public Call Enter()
    {
        lock (_lock)
        {
            if (_closed is not null)
                throw new OperationCanceledException(Closing);
            _calls++;
            return new(this);
        }
    }

    /// <summary>Cancels the running calls and waits for them.</summary>
    public Task CloseAsync()
    {
        lock (_lock)
        {
            if (_calls == 0)
                _idle.TrySetResult();
            return _closed ??= Task.WhenAll(_closing.CancelAsync(), _idle.Task);
        }
    }

    public void Dispose() => _closing.Dispose();

    internal readonly struct Call(CallGate gate) : IDisposable
    {
        public void Dispose()
        {
            lock (gate._lock)
            {
                if (--gate._calls == 0 && gate._closed is not null)
                    gate._idle.TrySetResult();
            }
        }
    }
}
