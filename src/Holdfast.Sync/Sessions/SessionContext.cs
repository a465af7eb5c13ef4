using Holdfast.Sync.Accounts;
using Holdfast.Sync.Model;
using Holdfast.Vault.Backends;

namespace Holdfast.Sync.Sessions;

internal enum SessionMode
{
    Preview,
    Once,
    CatchUp,
    Watch,
}

/// <summary>What the parts of one session share.</summary>
internal sealed class SessionContext
{
    private readonly long _start;
    private volatile Throttle? _throttle;

    public SessionContext(SyncOptions options)
    {
        Options = options;
        _start = options.Time.GetTimestamp();
        Changed = new(options.Time);
        Log = new(options);
        Holds = new(this);
        Accounts = new(options.Transfer?.Access) { UsesNumbers = options.Access != AccessRules.Names };
        BandwidthLimit = options.BandwidthLimit;
    }

    public SyncOptions Options { get; }

    public SessionMode Mode { get; set; }

    /// <summary>Gets the signal for everything that a part may wait for: connections, changes and decisions.</summary>
    public Signal Changed { get; }

    public ActivityLog Log { get; }

    public HoldRegistry Holds { get; }

    public AccountTable Accounts { get; }

    /// <summary>Gets the monotonic time since the session was created.</summary>
    public TimeSpan Now => Options.Time.GetElapsedTime(_start);

    /// <summary>Gets whether the session waits for endpoints and confirmations instead of failing.</summary>
    public bool IsResident => Mode is SessionMode.CatchUp or SessionMode.Watch;

    /// <summary>Gets whether several links write to one endpoint.</summary>
    public bool IsMesh => Options.Rule == SyncRule.MultiWay && Options.Endpoints.Count > 2;

    public TimeSpan LongestRetryDelay => Options.RetryDelay * 60;

    public long? BandwidthLimit
    {
        get => _throttle?.BytesPerSecond;
        set
        {
            if (value <= 0)
                throw new ArgumentOutOfRangeException(nameof(value), value, "The limit must be positive.");
            if (value != BandwidthLimit)
                _throttle = value is { } limit ? new(limit, new(limit, Options.Time)) : null;
        }
    }

    public static bool IsFatal(Exception exception) =>
        exception is HoldfastException { Code: SyncErrors.StaleEpochCode or SyncErrors.OverlapCode };

    /// <summary>The pause after a number of consecutive failures. It doubles from one to the next.</summary>
    public static TimeSpan Backoff(int failures, TimeSpan first, TimeSpan longest) =>
        failures <= 0
            ? TimeSpan.Zero
            : TimeSpan.FromTicks(Math.Min(longest.Ticks, first.Ticks << Math.Min(failures - 1, 16)));

    public TimeSpan RetryDelay(int failures) => Backoff(failures, Options.RetryDelay, LongestRetryDelay);

    /// <summary>Counts bytes that cross the network, and waits until the bandwidth limit allows them.</summary>
    public async Task ThrottleAsync(long bytes, CancellationToken cancellationToken)
    {
        Log.AddTransferred(bytes);

        // A second's worth at a time, so that a new limit takes effect and other transfers get their turn.
        for (; bytes > 0 && _throttle is var (limit, bucket); bytes -= limit)
            await bucket.TakeAsync(Math.Min(bytes, limit), cancellationToken);
    }

    private sealed record Throttle(long BytesPerSecond, TokenBucket Bucket);
}
