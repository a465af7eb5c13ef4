namespace Holdfast.Management.People;

/// <summary>
/// Slows down who guesses passwords: after <see cref="Free"/> failures under one name or from one address each further one doubles the time in which no attempt is even
/// looked at. Kept by the one service there is; a takeover forgets it, which an attacker cannot cause.
/// </summary>
/// <param name="memory">How long after the last failure the count starts again; by default the longest pause.</param>
internal sealed class Throttle(TimeProvider time, TimeSpan? memory = null)
{
    /// <summary>How many failures cost nothing: people mistype.</summary>
    public const int Free = 5;

    private const int MostKept = 10_000;
    private static readonly TimeSpan Longest = TimeSpan.FromMinutes(15);
    private readonly TimeSpan _memory = memory ?? Longest;
    private readonly Lock _gate = new();
    private readonly SemaphoreSlim _turn = new(1, 1);
    private readonly Dictionary<string, (int Failures, TimeSpan Until, TimeSpan Last)> _known = new(StringComparer.Ordinal);

    /// <summary>Looks at one attempt after the other, whoever they are of: sent all at once they get no further than in turn, and guessing takes no more of this machine than one password at a time.</summary>
    /// <param name="keys">Whom the attempt is counted under.</param>
    /// <param name="isRight">Looks at it.</param>
    /// <returns>Whether it was right; and how long to wait when it was not even looked at, else zero.</returns>
    public async Task<(bool Right, TimeSpan Wait)> TryAsync(string[] keys, Func<bool> isRight, CancellationToken cancellationToken)
    {
        if (WaitOf(keys) is { Ticks: > 0 } known) return (false, known);
        await _turn.WaitAsync(cancellationToken);
        try
        {
            if (WaitOf(keys) is { Ticks: > 0 } wait) return (false, wait); // Those before it failed.
            if (isRight()) return (true, TimeSpan.Zero);
            Failed(keys);
            return (false, TimeSpan.Zero);
        }
        finally
        {
            _turn.Release();
        }
    }

    private TimeSpan WaitOf(params ReadOnlySpan<string> keys)
    {
        lock (_gate)
        {
            var wait = TimeSpan.Zero;
            foreach (var key in keys)
            {
                if (_known.TryGetValue(key, out var found) && found.Until - time.GetElapsedTime(0) is var left && left > wait) wait = left;
            }

            return wait;
        }
    }

    private void Failed(params ReadOnlySpan<string> keys)
    {
        lock (_gate)
        {
            var now = time.GetElapsedTime(0);
            foreach (var key in keys)
            {
                var failures = (_known.TryGetValue(key, out var found) && now - found.Last < _memory ? found.Failures : 0) + 1;
                var pause = failures < Free ? TimeSpan.Zero : TimeSpan.FromSeconds(Math.Min(Longest.TotalSeconds, Math.Pow(2, failures - Free)));
                _known[key] = (failures, now + pause, now);
            }

            if (_known.Count <= MostKept) return;
            foreach (var old in _known.Where(item => now - item.Value.Last >= _memory).Select(item => item.Key).ToList()) _known.Remove(old);
            if (_known.Count > MostKept) _known.Remove(_known.MinBy(item => item.Value.Last).Key);
        }
    }

    /// <summary>Forgets the failures under a name whose owner signed in or has another password; not those of the address, from which others may be tried.</summary>
    public void Forget(string key)
    {
        lock (_gate) _known.Remove(key);
    }
}
