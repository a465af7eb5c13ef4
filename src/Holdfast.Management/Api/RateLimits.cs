using Holdfast.Cluster.Access;
using Holdfast.Management.People;

namespace Holdfast.Management.Api;

/// <summary>A token bucket for each user or address: enough for any script, too small to starve others.</summary>
/// <remarks>Not <c>PartitionedRateLimiter</c>, whose timer wakes an idle process ten times a second.</remarks>
internal sealed class RateLimits(Func<int> perSecond, TimeProvider time)
{
    public const string Code = "request.too-many";
    private const int BurstSeconds = 4;
    private static readonly TimeSpan Burst = TimeSpan.FromSeconds(BurstSeconds);

    private readonly Lock _gate = new();

    // When each bucket will be full again. A full one needs no entry.
    private Dictionary<string, TimeSpan> _fullAt = [];
    private TimeSpan _sweptAt;
    private int _rate;

    /// <summary>Counts a request.</summary>
    /// <exception cref="HoldfastException">Code <c>request.too-many</c>.</exception>
    public void Require(Person person, Operation operation)
    {
        var rate = perSecond();
        if (TryTake(person.Level == AccessLevel.None ? "address " + person.Address : person.Name, rate))
            return;
        throw new HoldfastException(
            ErrorKind.TooMany,
            Code,
            $"Rate limit exceeded for {(person.Name.Length > 0 ? person.Name : person.Address)}: "
                + $"{operation.Method} {operation.Path} was not executed.",
            $"The limit is {rate} requests per second, with bursts of {rate * BurstSeconds}. Retry in one second."
        );
    }

    /// <summary>Takes a token if there is one. A new rate fills every bucket.</summary>
    internal bool TryTake(string key, int rate)
    {
        lock (_gate)
        {
            var now = time.GetElapsedTime(0);
            if (rate != _rate)
                (_rate, _fullAt) = (rate, []);
            if (now - _sweptAt >= Burst)
                (_sweptAt, _fullAt) = (now, _fullAt.Where(bucket => bucket.Value > now).ToDictionary());
            var from = _fullAt.TryGetValue(key, out var known) && known > now ? known : now;
            var fullAt = from + TimeSpan.FromTicks(TimeSpan.TicksPerSecond / rate);
            if (fullAt - now > Burst)
                return false;
            _fullAt[key] = fullAt;
            return true;
        }
    }
}
