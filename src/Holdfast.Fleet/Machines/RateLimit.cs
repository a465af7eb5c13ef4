namespace Holdfast.Fleet.Machines;

/// <summary>A token bucket without a timer, so that an idle machine costs nothing.</summary>
internal sealed class RateLimit(int burst, TimeSpan interval)
{
    private readonly Lock _lock = new();
    private double _tokens = burst;
    private DateTimeOffset _filled;

    public bool TryTake(DateTimeOffset now)
    {
        lock (_lock)
        {
            _tokens = Math.Min(burst, _tokens + Math.Max(0, (now - _filled) / interval));
            _filled = now;
            if (_tokens < 1)
                return false;
            _tokens--;
            return true;
        }
    }
}
