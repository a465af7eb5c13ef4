using Holdfast.Contracts.DisasterRecovery;
using Holdfast.Contracts.Formatting;
using Holdfast.Protection.Databases;
using Holdfast.Vault.Snapshots;

namespace Holdfast.DisasterRecovery.Volumes;

/// <summary>Finds the snapshots that hold a whole volume.</summary>
internal static class VolumeSnapshots
{
    /// <summary>
    /// Whether a snapshot records that it holds the volume: by its ID if a job made it, or by its UUID if it is an image.
    /// A path proves nothing, because the mount point is an empty directory on the other nodes.
    /// </summary>
    public static bool Holds(Snapshot snapshot, LayoutVolume volume, string? uuid) =>
        DatabaseFacts.Of(snapshot) is null
        && snapshot.Facts.Volumes.Any(id => id == volume.Id || id.Equals(uuid, StringComparison.OrdinalIgnoreCase));

    /// <summary>Selects the newest eligible snapshot of one volume.</summary>
    public static SelectedSnapshot Select(
        SnapshotSelector selector,
        IEnumerable<Snapshot> snapshots,
        LayoutVolume volume,
        string? uuid
    ) => (selector with { Volume = volume.Id }).Select(snapshots.Where(one => Holds(one, volume, uuid)), volume.Id);

    /// <summary>Selects the newest eligible snapshot that holds all of these disks of one role: one run.</summary>
    public static SelectedSnapshot SelectRun(
        SnapshotSelector selector,
        IReadOnlyList<Snapshot> snapshots,
        IReadOnlyList<(LayoutVolume Volume, string? Uuid)> disks
    )
    {
        var runs = snapshots.Where(snapshot => disks.All(disk => Holds(snapshot, disk.Volume, disk.Uuid)));
        selector = selector with { Volume = disks is [var (only, _)] ? only.Id : null };
        var selected = selector.Select(runs, string.Join(", ", disks.Select(disk => disk.Volume.Id)));
        if (selected.Snapshot is not { } run)
            return selected;

        var partial =
            from disk in disks
            let newest = Select(selector, snapshots, disk.Volume, disk.Uuid).Snapshot
            where newest?.Time > run.Time
            select $"Snapshot {newest!.ShortId} of {disk.Volume.Id}, from {Phrases.Instant(newest.Time)}, is skipped "
                + $"because it does not hold all disks of role {disk.Volume.Role}.";
        return selected with { Warnings = [.. selected.Warnings, .. partial] };
    }

    /// <summary>How to pass over a snapshot in a scenario that takes no snapshot ID.</summary>
    public static string SkipHint(Snapshot snapshot) =>
        $"To use an older snapshot, add --as-of, or move this one to the trash: 'holdfast vault forget {snapshot.ShortId} --delay 14d'.";

    public static bool LacksData(Snapshot snapshot) => SnapshotSelector.LacksData(snapshot);
}
