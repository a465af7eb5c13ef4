using Holdfast.Model.Points;
using Holdfast.Vault.Blobs;
using Holdfast.Vault.Snapshots;

namespace Holdfast.Vault.Keeping;

/// <summary>Records suspect changes and their acceptance in the facts of new snapshots (ADR 164). Pure.</summary>
public static class SuspectSnapshots
{
    /// <summary>Gives a new snapshot what its history says of suspect changes.</summary>
    /// <param name="all">The snapshots before it, the oldest first.</param>
    /// <param name="judges">Whether to look for a new change.</param>
    /// <param name="accepts">Whether the user accepts every change up to this backup.</param>
    public static Snapshot Mark(Snapshot snapshot, IEnumerable<Snapshot> all, bool judges, bool accepts)
    {
        var history = HistoryOf(snapshot, all);
        var (open, accepted) = StateOf(history);
        if (accepts)
            (open, accepted) = (null, open?.Since ?? accepted);
        else if (open is null && judges)
            open = Judge(snapshot, history, accepted);
        return snapshot with { Facts = snapshot.Facts with { Suspicion = open, AcceptedChange = accepted } };
    }

    /// <summary>
    /// Returns the snapshot that records an acceptance: the newest of the history again, so that it is the latest and
    /// nothing has to be deleted.
    /// </summary>
    /// <param name="id">The start of the ID of a snapshot of the history; for one dropout, of its last one.</param>
    /// <exception cref="HoldfastException"><c>snapshot.not-found</c>, <c>snapshot.not-suspect</c>.</exception>
    public static Snapshot Accept(string id, IReadOnlyList<Snapshot> all)
    {
        var named = SnapshotChoice.Parse(id).Find(all, SnapshotFilter.All);
        var history = HistoryOf(named, all);
        var record = history.FindLast(one => one.Facts.Coverage is not null);
        var (suspicion, dropouts) = (StateOf(history).Open, record?.Facts.Dropouts ?? []);

        // One acceptance is for one change, so that accepting a dropout cannot release a suspect one.
        var own = dropouts.Where(dropout => dropout.Since == named.Time).ToList();
        var accepted = own.Count > 0 || suspicion is not null ? own : [.. dropouts.Intersect(named.Facts.Dropouts)];
        if (history is not [.., var newest] || (suspicion is null && accepted.Count == 0))
            throw new HoldfastException(
                ErrorKind.Conflict,
                "snapshot.not-suspect",
                $"The history of snapshot {id} has no suspect change and no dropped data to accept.",
                "'holdfast snapshots' marks the suspect snapshots, and 'holdfast coverage' names dropped data."
            );
        if (accepted.Count > 0)
            return Repeat(record!, record!.Facts with { Dropouts = [.. dropouts.Except(accepted)] });
        return Repeat(newest, newest.Facts with { Suspicion = null, AcceptedChange = suspicion!.Since });
    }

    private static Snapshot Repeat(Snapshot newest, SnapshotFacts facts)
    {
        return newest with
        {
            Id = "",
            Time = newest.Time.AddTicks(1),
            Parent = BlobId.TryParse(newest.Id, out var parent) ? parent : null,
            Original = null,
            Summary = null,
            Tags = [.. newest.Tags.Where(tag => tag != ReservedTags.Hold)],
            Facts = facts with { DeltaBytes = 0 },
        };
    }

    /// <summary>Whether a snapshot is marked with a change that its history has not accepted since.</summary>
    public static bool IsSuspect(Snapshot snapshot, IReadOnlyList<Snapshot> all) =>
        snapshot.Facts.Suspicion is { } change
        && change.IsOpen(HistoryOf(snapshot, all.OfHost(snapshot.Hostname)).Max(one => one.Facts.AcceptedChange));

    /// <summary>
    /// Returns the snapshots of the same history that precede the change that a snapshot is marked with.
    /// </summary>
    public static IEnumerable<Snapshot> Before(Snapshot suspect, IReadOnlyList<Snapshot> all) =>
        HistoryOf(suspect, all.OfHost(suspect.Hostname)).Where(one => one.Time <= suspect.Facts.Suspicion?.Since);

    private static List<Snapshot> HistoryOf(Snapshot snapshot, IEnumerable<Snapshot> all) =>
        [
            .. from one in all
            where one.Hostname == snapshot.Hostname && one.Paths.Intersect(snapshot.Paths).Any()
            where !one.Facts.IsSafetyCopy && one.DeleteAfter() is null
            select one,
        ];

    // The newest snapshot may be from a program that does not repeat the mark.
    private static (Suspicion? Open, DateTimeOffset? Accepted) StateOf(List<Snapshot> history)
    {
        var accepted = history.Max(one => one.Facts.AcceptedChange);
        var open = history.Select(one => one.Facts.Suspicion).LastOrDefault(one => one?.IsOpen(accepted) == true);
        return (open, accepted);
    }

    private static Suspicion? Judge(Snapshot snapshot, List<Snapshot> history, DateTimeOffset? accepted)
    {
        var same = history.FindAll(one => one.Paths.ToHashSet().SetEquals(snapshot.Paths));
        var figures = same.Where(one => one.Facts.MissedSources.Count == 0).Select(FiguresOf).OfType<BackupFigures>();
        if (FiguresOf(snapshot) is not { } own || !SuspectChange.IsSuspect(own, [.. figures]))
            return null;
        var lastGood = same.FindLast(one => !one.Facts.IsIncomplete && !(one.Time <= accepted)) ?? same[^1];
        return new(lastGood.Time, lastGood.ShortId);
    }

    private static BackupFigures? FiguresOf(Snapshot snapshot) =>
        snapshot.Summary is { } counts
            ? new(
                snapshot.Time,
                counts.TotalFilesProcessed,
                counts.TotalBytesProcessed,
                counts.FilesUnmodified,
                counts.DataBlobs,
                counts.DataAdded,
                counts.DataAddedPacked,
                IsFull: snapshot.Parent is null
            )
            : null;
}
