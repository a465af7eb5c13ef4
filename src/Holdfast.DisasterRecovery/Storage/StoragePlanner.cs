using Holdfast.Cluster.Settings;
using Holdfast.Contracts.DisasterRecovery;
using Holdfast.Contracts.Formatting;
using Holdfast.DisasterRecovery.Appliances;
using Holdfast.DisasterRecovery.Volumes;
using Holdfast.Linux.Iscsi;
using Holdfast.Model.Points;
using Holdfast.Vault.Snapshots;

namespace Holdfast.DisasterRecovery.Storage;

/// <summary>A volume that is to be served, as the cluster and the vault know it.</summary>
/// <param name="Volume">With the disk's facts from the manifest, if that has them.</param>
/// <param name="Snapshot">Its newest complete snapshot, if any.</param>
internal sealed record LostVolume(
    LayoutVolume Volume,
    DiskDeclaration Declared,
    Snapshot? Snapshot,
    SnapshotContent? Content
)
{
    public bool IsWantedOnline { get; init; } = true;

    /// <summary>Gets the node on which the disk still counts as online.</summary>
    public string? OnlineOn { get; init; }

    public IReadOnlyList<string> SnapshotWarnings { get; init; } = [];

    public bool IsInMaintenance { get; init; }

    /// <summary>Gets the image jobs that read the disk and are not paused.</summary>
    public IReadOnlyList<(string Name, string? Schedule)> ImageJobs { get; init; } = [];
}

/// <param name="AreNamed">Whether the user named the volumes, as opposed to taking all.</param>
/// <param name="StandIns">The volumes that the appliance has records of, for any cluster.</param>
/// <param name="BusyPorts">The TCP ports on which something listens on the appliance.</param>
internal sealed record StorageFacts(
    ClusterLayout Cluster,
    Appliance Appliance,
    string? PasswordFile,
    IReadOnlyList<LostVolume> Volumes,
    bool AreNamed,
    IReadOnlyList<StandIn> StandIns,
    IReadOnlyCollection<int> BusyPorts,
    long FreeBytes
);

/// <summary>Plans <c>recover storage</c>. Pure.</summary>
internal static class StoragePlanner
{
    public const string Scenario = "storage";
    public const string StartParameter = "start";
    public const string PasswordParameter = "password-file";

    private const double FixedSeconds = 15;
    private const double RestoredBytesPerSecond = 50e6; // Written once, then read and stored once.
    private const long SmallestGuessedDisk = 1L << 30;

    public static RecoveryPlan Plan(StorageFacts facts)
    {
        List<string> blockers = [];
        List<string> warnings = [];
        List<StandIn> standIns = [];
        foreach (var lost in facts.Volumes)
        {
            if (facts.StandIns.Any(one => one.Serves(lost.Declared.Device)))
            {
                (facts.AreNamed ? blockers : warnings).Add($"{lost.Volume.Id} is already served by this appliance.");
                continue;
            }

            blockers.AddRange(BlockersOf(lost, facts.AreNamed));
            warnings.AddRange(lost.SnapshotWarnings);
            if (lost is not { Snapshot: { } found, Content: { } content })
                continue;
            var kind = content.IsImage ? "image" : "files";
            RecoverySnapshot snapshot = new(
                found.LastingId,
                lost.Volume.Id,
                kind,
                found.Hostname,
                found.Time,
                content.Bytes
            );
            var standIn = StandInFor(lost, snapshot, facts, standIns);
            standIns.Add(standIn);
            if (!standIn.IsImage && !FileSystems.Types.Contains(standIn.FileSystem))
                blockers.Add($"{lost.Volume.Id} has a file snapshot, but {standIn.FileSystem} cannot be created.");
            warnings.AddRange(WarningsOf(lost, standIn, facts));
        }

        var restored = standIns.Where(one => !one.IsImage).Sum(one => one.Snapshot.Bytes);
        if (2 * restored > facts.FreeBytes)
        {
            blockers.Add(
                $"Restoring the files needs {SizeText.Format(2 * restored)} in {facts.Appliance.Directory}, "
                    + $"which has {SizeText.Format(facts.FreeBytes)} free."
            );
        }

        if (facts.PasswordFile is null)
            blockers.Add("The iSCSI targets need the vault's password in a file. Use --password-file.");
        if (standIns.Count + blockers.Count == 0)
            blockers.Add($"Cluster {facts.Cluster.Name} has no volume to recover.");
        var started = facts.Volumes.Where(lost => lost.IsWantedOnline).Select(lost => lost.Volume.Role);
        return new()
        {
            Scenario = Scenario,
            Title = "Recover the storage",
            Cluster = facts.Cluster.Name,
            ClusterId = facts.Cluster.Id,
            Snapshots = [.. standIns.Select(one => one.Snapshot)],
            Overwrites =
            [
                .. standIns.Select(one =>
                    $"The device of {one.Volume.Id} changes from {one.Volume.Device} to {one.Url}. Changes since "
                    + $"{Phrases.Instant(one.Snapshot.Time)} are not recovered. The original disk is not touched."
                ),
            ],
            EstimatedSeconds = FixedSeconds + (restored / RestoredBytesPerSecond),
            Blockers = blockers,
            Warnings = warnings,
            Parameters = standIns
                .Select(one => PlanParameters.Volumes.Write(one.Volume.Id, one, StorageJson.Default.StandIn))
                .Append(
                    new(StartParameter, string.Join(',', standIns.Select(one => one.Volume.Role).Intersect(started)))
                )
                .Append(new(PasswordParameter, facts.PasswordFile ?? ""))
                .Concat(CanFork(facts, standIns) ? [ClosingSteps.ForkParameter(ForkOf(standIns))] : [])
                .ToDictionary(),
        };
    }

    private static bool CanFork(StorageFacts facts, List<StandIn> standIns) =>
        standIns.Count > 0 && facts.Cluster.RecordFormat >= RecoveryFork.SinceFormat;

    private static RecoveryFork ForkOf(List<StandIn> standIns) =>
        new(standIns.ConvertAll(one => ForkHistory.KeyOfVolume(one.Volume.Id)), standIns.Max(one => one.Snapshot.Time));

    private static IEnumerable<string> BlockersOf(LostVolume lost, bool isNamed)
    {
        var (id, role) = (lost.Volume.Id, lost.Volume.Role);
        const string Others = "To recover only the other volumes, name them in --volumes.";
        if (lost.Snapshot is not { } snapshot)
            yield return $"The vault has no complete snapshot of {id}. {Others}";
        else if (lost.Content is not { MissingBlobs: 0 })
            yield return $"Snapshot {snapshot.ShortId} lacks data of {id}. Run 'holdfast vault check'. {VolumeSnapshots.SkipHint(snapshot)} {Others}";

        // It may be on another server, and would lose everything since its snapshot.
        if (lost.OnlineOn is { } node && !isNamed)
            yield return $"{id} is still online on node {node}. Name the volumes that are lost in --volumes.";
        if (lost.IsInMaintenance)
            yield return $"Role {role} is in maintenance mode and cannot be stopped. End the maintenance first.";
    }

    private static StandIn StandInFor(
        LostVolume lost,
        RecoverySnapshot snapshot,
        StorageFacts facts,
        List<StandIn> planned
    )
    {
        var name = StandIn.NameOf(facts.Cluster.Id, lost.Volume, snapshot.Id);
        var earlier = facts.StandIns.FirstOrDefault(one => one.Name == name);
        var discarded = facts.StandIns.FirstOrDefault(one => one.Url == lost.Declared.Device);
        var previous = earlier ?? discarded;
        var taken = facts.BusyPorts.Concat(facts.StandIns.Concat(planned).Select(one => one.Lun.Port)).ToHashSet();
        var port = Enumerable.Range(IscsiLun.DefaultPort, taken.Count + 1).First(port => !taken.Contains(port));
        var standIn = new StandIn(
            name,
            Path.Join(facts.Appliance.Volumes, name),
            earlier?.Url ?? StandIn.UrlOf(facts.Appliance, port, name),
            facts.Cluster.Id,
            lost.Volume with
            {
                Disk = discarded?.Volume.Disk ?? lost.Volume.Disk,
                Owners = [], // Their order changes with a failover, and so would the plan's fingerprint.
            },
            discarded?.Original ?? lost.Declared,
            snapshot,
            snapshot.Bytes
        )
        {
            PausedJobs = [.. lost.ImageJobs.Select(job => job.Name).Union(previous?.PausedJobs ?? [])],
        };
        var guessed = Math.Max(SmallestGuessedDisk, (2 * snapshot.Bytes) >> 20 << 20);
        return standIn.IsImage
            ? standIn with
            {
                BackupSchedule = lost.ImageJobs.Select(job => job.Schedule).FirstOrDefault()
                    ?? previous?.BackupSchedule
                    ?? "every 1h",
            }
            : standIn with
            {
                Bytes = earlier?.Bytes ?? (lost.Volume.Disk?.Bytes > snapshot.Bytes ? lost.Volume.Disk.Bytes : guessed),
            };
    }

    private static IEnumerable<string> WarningsOf(LostVolume lost, StandIn standIn, StorageFacts facts)
    {
        var id = lost.Volume.Id;
        var place = $"{facts.Appliance.Directory}, and served unencrypted over iSCSI";
        foreach (var warning in EncryptionLoss.Warnings(id, standIn.Volume.Disk, target: null, place))
            yield return warning;
        if (!standIn.IsImage)
        {
            var doubt =
                lost.Snapshot!.Facts.Consistency == SnapshotConsistency.Unknown
                    ? ", and a database that was running during it may be inconsistent"
                    : "";
            yield return $"{id} has a file snapshot, which is restored completely before it is served. Files that the "
                + $"backup excluded are missing{doubt}.";
        }

        if (!standIn.IsImage && standIn.Bytes != lost.Volume.Disk?.Bytes)
            yield return $"The size of {id} is not known, so it gets {SizeText.Format(standIn.Bytes)}.";
        if (!lost.IsWantedOnline)
            yield return $"Role {lost.Volume.Role} was stopped and stays stopped, but {id} is replaced all the same.";
        foreach (
            var copy in facts.StandIns.Where(one =>
                !one.IsDiscarded && one.ClusterId == facts.Cluster.Id && one.Volume.Id == id
            )
        )
        {
            yield return copy.Name == standIn.Name
                ? $"An earlier recovery of {id} from this snapshot is reused, with any changes that it has."
                : $"An earlier recovery of {id}, {copy.Recovery}, is kept but not used. It may have newer changes.";
        }
    }
}
