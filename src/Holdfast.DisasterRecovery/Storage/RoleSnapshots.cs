using Holdfast.Contracts.DisasterRecovery;
using Holdfast.Contracts.Formatting;
using Holdfast.DisasterRecovery.Volumes;
using Holdfast.Vault.Snapshots;

namespace Holdfast.DisasterRecovery.Storage;

/// <summary>Selects the snapshots of lost volumes, so that each role's disks are from one run where possible. Pure.</summary>
internal static class RoleSnapshots
{
    /// <param name="lost">The volumes to recover, with their recorded disks.</param>
    /// <param name="all">All volumes of the cluster.</param>
    /// <returns>The selection by volume ID. A role's first volume has the warnings about the whole role.</returns>
    public static Dictionary<string, SelectedSnapshot> Select(
        SnapshotSelector selector,
        IReadOnlyList<Snapshot> snapshots,
        IEnumerable<LayoutVolume> lost,
        IReadOnlyList<LayoutVolume> all
    )
    {
        Dictionary<string, SelectedSnapshot> selected = [];
        foreach (var role in lost.GroupBy(volume => volume.Role))
        {
            var disks = role.ToList();
            var run = VolumeSnapshots.SelectRun(selector, snapshots, [.. disks.Select(one => (one, one.Disk?.Uuid))]);
            List<string> warnings = run.Snapshot is null ? [] : [.. run.Warnings];
            foreach (var disk in disks)
            {
                selected[disk.Id] = run.Snapshot is null
                    ? VolumeSnapshots.Select(selector, snapshots, disk, disk.Disk?.Uuid)
                    : new(run.Snapshot, []);
            }

            var times = (
                from disk in disks
                let snapshot = selected[disk.Id].Snapshot
                where snapshot is not null
                select $"{disk.Id} from {Phrases.Instant(snapshot.Time)}"
            ).ToList();
            var kept = all.Where(one => one.Role == role.Key && disks.All(disk => disk.Id != one.Id))
                .Select(one => $"{one.Id} with its current data")
                .ToList();
            if (times.Count == disks.Count && (run.Snapshot is null || kept.Count > 0))
            {
                var remedy = run.Snapshot is null
                    ? "No usable snapshot holds all of its disks."
                    : "To recover them from one run, name all of them in --volumes.";
                warnings.Add(
                    $"Role {role.Key} gets disks of mixed times: {string.Join(", ", times.Concat(kept))}. "
                        + $"Data that spans them, such as a database and its log, may be corrupt. {remedy}"
                );
            }

            var first = selected[disks[0].Id];
            selected[disks[0].Id] = first with { Warnings = [.. first.Warnings, .. warnings] };
        }

        return selected;
    }
}
