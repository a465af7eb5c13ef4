using Holdfast.Cluster.Syncs;
using Holdfast.Sync.Sessions;

namespace Holdfast.Workers.Jobs;

/// <summary>
/// Ends a scheduled run that only waits. An open run holds a job slot and absorbs all later runs, so one absent
/// endpoint would otherwise stop the others, and the node's backups, until it returns.
/// </summary>
internal sealed class StallLimit(TimeProvider time)
{
    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(15);

    private long _progressAt = time.GetTimestamp();
    private (long Bytes, long Changes) _progress;

    /// <exception cref="HoldfastException">Code <c>sync.endpoint-unavailable</c>.</exception>
    public void Check(SyncStatus status, SessionReport report)
    {
        var progress = (status.BytesProcessed, status.Totals.Changes);
        if (report.Phase != SessionPhase.Waiting || progress != _progress || status.Endpoints.Any(IsScanning))
            (_progress, _progressAt) = (progress, time.GetTimestamp());
        if (time.GetElapsedTime(_progressAt) < Limit)
            return;
        throw new HoldfastException(
            ErrorKind.Unavailable,
            "sync.endpoint-unavailable",
            $"The run is incomplete after waiting for {Durations.Format(Limit)}: {report.Reason?.TrimEnd('.')}.",
            "The next run or retry catches up."
        );
    }

    private static bool IsScanning(EndpointStatus endpoint) =>
        endpoint is { Connected: true, Backlog: 0 } && endpoint.Lag > TimeSpan.Zero;
}
