namespace Holdfast.Linux.Fuse;

/// <summary>Delivers interrupts to the requests that are waiting.</summary>
internal sealed class FuseInterrupts
{
    private readonly Lock _lock = new();
    private readonly Dictionary<ulong, CancellationTokenSource> _waiting = [];

    // An interrupt can overtake a request that another thread is still starting, so the latest are remembered.
    private readonly ulong[] _unmatched = new ulong[64];
    private int _next;
    private bool _isStopped;

    public void Add(ulong unique, CancellationTokenSource interrupted)
    {
        lock (_lock)
        {
            _waiting[unique] = interrupted;
            if (_isStopped || _unmatched.AsSpan().Contains(unique))
                _ = interrupted.CancelAsync();
        }
    }

    public void Remove(ulong unique)
    {
        lock (_lock)
            _waiting.Remove(unique);
    }

    public void Interrupt(ulong unique)
    {
        lock (_lock)
        {
            if (_waiting.TryGetValue(unique, out var interrupted))
            {
                _ = interrupted.CancelAsync();
                return;
            }

            _unmatched[_next] = unique;
            _next = (_next + 1) % _unmatched.Length;
        }
    }

    public void InterruptAll()
    {
        lock (_lock)
        {
            _isStopped = true;
            foreach (var interrupted in _waiting.Values)
                _ = interrupted.CancelAsync();
        }
    }
}
