using Holdfast.Model.Points;
using Holdfast.Vault.Snapshots;

namespace Holdfast.DisasterRecovery.Volumes;

/// <summary>Gives each disk of a recovery its snapshot. Pure.</summary>
internal static class DiskSnapshots
{
    /// <exception cref="HoldfastException">Codes <c>snapshot.not-found</c>, <c>snapshot.ambiguous</c>, <c>recover.option</c>.</exception>
    public static RoleFacts Assign(RoleFacts facts, SnapshotSelector selector, IReadOnlyList<Snapshot> snapshots)
    {
        var option = facts.First.Options.Snapshot;
        if (option is not (null or "latest"))
            return AssignNamed(facts, selector, FindNamed(option, snapshots));

        var unfinished = facts
            .Disks.Select(disk => snapshots.FirstOrDefault(one => one.LastingId == disk.Unfinished?.Snapshot))
            .ToList();
        if (option is null && selector is { AsOf: null, LastResort: Objection.None } && !unfinished.Contains(null))
            return facts with { Disks = [.. facts.Disks.Zip(unfinished, (disk, one) => With(disk, new(one, [])))] };

        var run = VolumeSnapshots.SelectRun(
            selector,
            snapshots,
            [.. facts.Disks.Select(disk => (disk.Volume, disk.Uuid))]
        );
        if (run.Snapshot is not null || facts.Disks.Count == 1)
            return facts with { Disks = [.. facts.Disks.Select(disk => With(disk, run))] };
        return facts with
        {
            LacksCommonRun = true,
            Disks =
            [
                .. facts.Disks.Select(disk =>
                    With(disk, VolumeSnapshots.Select(selector, snapshots, disk.Volume, disk.Uuid))
                ),
            ],
        };
    }

    private static List<Snapshot> FindNamed(string option, IReadOnlyList<Snapshot> snapshots) =>
        [
            .. option
                .Split(',', StringSplitOptions.TrimEntries)
                .Select(id =>
                    id is "" or "latest"
                        ? throw ScenarioErrors.InvalidOption("snapshot", "must be IDs, separated by commas.")
                        : new SnapshotChoice(id, "").FindById(snapshots)
                )
                .DistinctBy(snapshot => snapshot.Id),
        ];

    private static RoleFacts AssignNamed(RoleFacts facts, SnapshotSelector selector, List<Snapshot> named)
    {
        // An undo writes only the disks that were saved.
        var saved = facts.Disks.Where(disk => named.Exists(one => SafetyCopies.IsOf(one, disk.Volume.Id))).ToList();
        var disks = saved.Count > 0 && named.TrueForAll(one => one.Facts.IsSafetyCopy) ? saved : facts.Disks;
        List<VolumeFacts> assigned = [.. disks.Select(disk => With(disk, selector.Named(For(disk), disk.Volume.Id)))];
        return named.Find(one => assigned.TrueForAll(disk => disk.Snapshot!.Id != one.Id)) is { } unused
            ? throw ScenarioErrors.InvalidOption("snapshot", $"{unused.ShortId} holds no disk of this recovery.")
            : facts with
            {
                Disks = assigned,
            };

        Snapshot For(VolumeFacts disk) =>
            named.FindAll(one =>
                SafetyCopies.IsOf(one, disk.Volume.Id) || VolumeSnapshots.Holds(one, disk.Volume, disk.Uuid)
            ) switch
            {
                [var only] => only,
                [] when named.Count == 1 && (disks.Count == 1 || named[0].Facts.Volumes.Count == 0) => named[0],
                var holders => throw ScenarioErrors.InvalidOption(
                    "snapshot",
                    $"{(holders.Count == 0 ? "none" : "more than one")} of the named snapshots holds {disk.Volume.Id}. "
                        + "Name one for each disk, separated by commas, or recover one disk as ROLE/RESOURCE."
                ),
            };
    }

    private static VolumeFacts With(VolumeFacts disk, SelectedSnapshot selected) =>
        disk with
        {
            Snapshot = selected.Snapshot,
            SnapshotWarnings = selected.Warnings,
        };
}
