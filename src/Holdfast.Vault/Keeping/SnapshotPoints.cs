using Holdfast.Model.Points;
using Holdfast.Vault.Snapshots;

namespace Holdfast.Vault.Keeping;

/// <summary>Describes snapshots to the protection model.</summary>
public static class SnapshotPoints
{
    /// <summary>Knows nothing of databases, whose engines add the type and the identity of the data.</summary>
    public static RestorePoint ToPoint(this Snapshot snapshot) =>
        new(snapshot.Id, snapshot.Time, snapshot.Hostname)
        {
            Paths = snapshot.Paths.Count < 2 ? snapshot.Paths : [.. snapshot.Paths.Order(StringComparer.Ordinal)],
            Tags = snapshot.Tags,
            Owner = snapshot.Facts.Owner,
            IsFromJob = snapshot.Tags.Any(tag => tag.StartsWith(ReservedTags.Run, StringComparison.Ordinal)),
            Data = FileSystemsOf(snapshot),
            IsHeld = snapshot.IsHeld(),
            PinnedBy = snapshot.Pin?.Holder,
            IsSafetyCopy = snapshot.Facts.IsSafetyCopy,
            LacksData = SnapshotSelector.LacksData(snapshot),
            MissedSources = snapshot.Facts.MissedSources,
            IsDamaged = snapshot.IsDamaged,
            Suspicion = snapshot.Facts.Suspicion,
            AcceptedChange = snapshot.Facts.AcceptedChange,
            Dropouts = snapshot.Facts.Coverage is null ? null : snapshot.Facts.Dropouts,
        };

    /// <summary>Returns the file systems of a role's disks, or that of a device in an image.</summary>
    private static IReadOnlyList<(string Name, string Id)> FileSystemsOf(Snapshot snapshot) =>
        snapshot is { Paths: [var path], Facts.Volumes: [var id, ..] }
        && path.StartsWith("/dev/", StringComparison.Ordinal)
            ? [(path, id)]
            : snapshot.Facts.FileSystems;
}
