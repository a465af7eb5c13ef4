using Holdfast.Agent.Resources.Postgres.Server;
using Holdfast.Cluster.Leases;

namespace Holdfast.Agent.Resources.Postgres.Members;

/// <summary>
/// Measures how long a member's disk has completed no write (ADR 106). Flushed WAL proves a write. Without any, a probe
/// does, unless the server is itself waiting for WAL to be written.
/// </summary>
/// <param name="probe">Writes and syncs a file, and returns why that failed.</param>
internal sealed class DiskMonitor(Func<Task<string?>> probe)
{
    private static readonly TimeSpan LongestInterval = TimeSpan.FromSeconds(5);

    private Task<string?>? _probe;
    private ClockReading? _quietSince;
    private ClockReading? _waitingSince;
    private long? _flushed;

    /// <summary>Gets for how long a write is known to have been outstanding or failing.</summary>
    public TimeSpan Stall { get; private set; }

    /// <summary>Gets whether a write has taken long enough to avoid further ones.</summary>
    public bool IsHanging => Stall >= TimeSpan.FromSeconds(1) && Error is null;

    /// <summary>Gets why the last probe failed.</summary>
    public string? Error { get; private set; }

    public void Reset() =>
        (_probe, _quietSince, _waitingSince, _flushed, Stall, Error) = (null, null, null, null, default, null);

    /// <param name="sample">Null while the running server does not answer.</param>
    public void Observe(ServerSample? sample, ClockReading now, TimeSpan timeout)
    {
        var isWritten = sample is not null && sample.Position.Lsn != _flushed;
        _flushed = sample?.Position.Lsn ?? _flushed;
        if (_probe is { IsCompleted: true })
        {
            // A probe that the leash refused neither starts a stall nor ends one that an error has proved.
            if (_probe.IsCompletedSuccessfully)
                Error = _probe.Result;
            isWritten |= Error is null && sample is not { IsWritingWal: true };
            (_probe, _quietSince) = (null, now);
        }

        if (isWritten)
            (_quietSince, _waitingSince, Error) = (now, null, null);

        var interval = timeout / 4 < LongestInterval ? timeout / 4 : LongestInterval;
        if (now.ObservedSince(_quietSince ??= now) >= interval)
            _probe ??= probe();
        if (_probe is not null || sample is { IsWritingWal: true })
            _waitingSince ??= now;
        Stall = _waitingSince is { } since ? now.ObservedSince(since) : TimeSpan.Zero;
    }
}
