using Holdfast.Cluster.Naming;
using Holdfast.Cluster.Planning;
using Holdfast.Cluster.Syncs;

namespace Holdfast.Agent.Syncs;

/// <summary>Merges a worker's report into the stored record of its sync.</summary>
internal static class SessionRecords
{
    public const int MaxConflicts = 50;
    public const int MaxFailures = 10;

    private const int MaxTextLength = 300;
    private const int MaxReasonLength = 1000;
    private const double ClusterBytesPerSecond = 32 << 10;
    private const double MinPublishSeconds = 2;

    public static SessionRecord Merge(
        SyncInstance sync,
        NodeName node,
        SessionReport report,
        bool listening,
        DateTimeOffset now
    )
    {
        SessionRecord? stored = sync.Stored.Value;
        var isSameWorker = stored?.Report.Fingerprint == report.Fingerprint && stored.Placement == sync.PlacementEpoch;
        var held = MergeHeld(stored?.Report.Held, report);
        return new()
        {
            Node = node,
            Placement = sync.PlacementEpoch,
            Epoch = EpochOf(sync, isSameWorker),
            Listening = listening,
            Since = isSameWorker && stored!.Report.Phase == report.Phase ? stored.Since : now,
            Earlier = (isSameWorker ? stored!.Earlier : stored?.Totals()) ?? new(),
            Decision = stored?.Decision?.Id == held?.Id ? stored?.Decision : null,
            Report = report with
            {
                Held = held,
                Released = null,
                Reason = ShortenReason(report.Reason),
                Endpoints = [.. report.Endpoints.Select(one => one with { Reason = ShortenReason(one.Reason) })],
                Conflicts =
                [
                    .. report
                        .Conflicts.Select(one => one with { Path = Shorten(one.Path), Copy = Shorten(one.Copy) })
                        .Union(stored?.Report.Conflicts ?? [])
                        .OrderByDescending(conflict => conflict.Time)
                        .Take(MaxConflicts),
                ],
                Failures =
                [
                    .. report
                        .Failures.Take(MaxFailures)
                        .Select(one =>
                            one with
                            {
                                Path = Shorten(one.Path),
                                Code = Shorten(one.Code),
                                Message = Shorten(one.Message),
                            }
                        ),
                ],
            },
        };
    }

    /// <summary>Whether the endpoints or an administrator wait for this change, unlike for new figures.</summary>
    public static bool IsUrgent(SessionRecord? stored, SessionRecord next) =>
        stored is null
        || (stored.Report.Fingerprint, stored.Epoch, stored.Listening, stored.Report.Held?.Id)
            != (next.Report.Fingerprint, next.Epoch, next.Listening, next.Report.Held?.Id);

    /// <summary>
    /// The pause between two writes of new figures. etcd keeps the last 20,000 revisions, and a full store renews no
    /// lease, so all syncs share one write rate.
    /// </summary>
    public static TimeSpan PublishInterval(ClusterView view, int recordBytes) =>
        TimeSpan.FromSeconds(
            Math.Max(MinPublishSeconds, recordBytes / ClusterBytesPerSecond * view.SyncSessions.Count)
        );

    /// <summary>Bounds a text for the store, which every node holds in memory.</summary>
    public static string Shorten(string text) => Truncate(text, MaxTextLength);

    // A reason may quote an endpoint's error, which the endpoint's account controls.
    private static string? ShortenReason(string? text) => text is null ? null : Truncate(text, MaxReasonLength);

    private static string Truncate(string text, int length) =>
        text.Length <= length ? text : $"{text[..(char.IsHighSurrogate(text[length - 1]) ? length - 1 : length)]}…";

    /// <summary>
    /// The store's generation and revision only grow, also when the sync is deleted or the store is recovered. A tree
    /// that has seen a higher epoch, in a cluster that was since rebuilt, raises it further.
    /// </summary>
    private static long EpochOf(SyncInstance sync, bool isSameWorker)
    {
        if (sync.Trial is not null)
            return 0;
        var previous = sync.Stored.Value?.Epoch ?? 0;
        var highest = sync.Spec.Endpoints.Max(endpoint => sync.Locate(endpoint).Worker?.Epoch ?? 0);
        if (isSameWorker && previous >= highest)
            return previous;
        var floor = ((long)sync.PlacementEpoch.Generation << 32) + sync.View.Revision;
        return Math.Max(floor, Math.Max(previous, highest)) + 1;
    }

    // A new worker reports no held change until it has scanned. That must not release the brake.
    private static HeldChange? MergeHeld(HeldChange? stored, SessionReport report) =>
        report.Held switch
        {
            null => report.Released == stored?.Id ? null : stored,
            var held when held.Id == stored?.Id => stored,
            var held => held with { Paths = [.. held.Paths.Take(MaxFailures).Select(Shorten)] },
        };
}
