using Holdfast.Vault.Snapshots;

namespace Holdfast.Protection.Backups;

/// <summary>Decides whether a backup may omit its snapshot because the parent already holds the same data.</summary>
public static class UnchangedSnapshot
{
    /// <remarks>
    /// restic compares only the trees. The other conditions cover what restic does not know: the trash, incomplete
    /// snapshots, legal holds, and the record of skipped files that protects them from <c>restore --delete</c>.
    /// </remarks>
    public static bool CanBeOmitted(Snapshot snapshot, Snapshot parent) =>
        snapshot.Tree == parent.Tree
        && parent.DeleteAfter() is null
        && !parent.Facts.IsIncomplete
        && !snapshot.Facts.IsIncomplete
        && parent.Facts.AcceptedChange == snapshot.Facts.AcceptedChange
        && parent.Facts.Dropouts.SequenceEqual(snapshot.Facts.Dropouts)
        && parent.Facts.Mounts.SequenceEqual(snapshot.Facts.Mounts)
        && (parent.IsHeld() || !snapshot.IsHeld())
        && !SkippedBy(snapshot).Except(SkippedBy(parent)).Any();

    private static IReadOnlyList<string> SkippedBy(Snapshot snapshot) => SnapshotCoverage.Of(snapshot)?.Skipped ?? [];
}
