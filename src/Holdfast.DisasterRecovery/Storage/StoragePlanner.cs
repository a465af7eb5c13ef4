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
)
{
    /// <summary>Gets whether a role may return to a copy that a failback has left, instead of to a snapshot.</summary>
    public bool MayResume { get; init; }
}

/// <summary>Plans <c>recover storage</c>. Pure.</summary>
internal static class StoragePlanner
{
    public const string Scenario = "storage";
    public const string StartParameter = "start";
    public const string PasswordParameter = "password-file";

    private const double FixedSeconds = 15;
    private const double RestoredBytesPerSecond = 50e6; // Written, and read back.
    private const long SmallestGuessedDisk = 1L << 30;

    public static RecoveryPlan Plan(StorageFacts facts)
    {
        List<string> blockers = [];
        List<string> warnings = [];
        List<StandIn> standIns = [];
        foreach (var lost in facts.Volumes)
        {
            if (facts.StandIns.FirstOrDefault(one => one.Serves(lost.Declared.Device)) is { } served)
            {
                (facts.AreNamed ? blockers : warnings).Add(DescribeServed(served));
                continue;
            }

            blockers.AddRange(RoleBlockers(lost, facts.AreNamed));
            if (FindKept(lost, facts) is { } kept)
            {
                standIns.Add(
                    kept with
                    {
                        IsResumed = true,
                        PausedJobs = [.. kept.PausedJobs.Union(lost.ImageJobs.Select(job => job.Name))],
                    }
                );
                continue;
            }

            blockers.AddRange(SnapshotBlockers(lost));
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
            if (!standIn.IsImage)
                CheckFileSystem(lost, standIn, blockers, warnings);
            warnings.AddRange(WarningsOf(lost, standIn, facts));
        }

        var restored = standIns.Where(one => !one.IsImage && !one.IsResumed).Sum(one => one.Snapshot.Bytes);
        var needed = restored + (restored / 4); // The file system has its own structures too.
        if (needed > facts.FreeBytes)
        {
            blockers.Add(
                $"Restoring the files needs {SizeText.Format(needed)} in {facts.Appliance.Directory}, "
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
                    DescribeChange(one, facts.Volumes.First(lost => lost.Volume.Id == one.Volume.Id))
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
                .Concat(ForkOf(facts, standIns) is { } fork ? [ClosingSteps.ForkParameter(fork)] : [])
                .ToDictionary(),
        };
    }

    // A copy that a failback has left is newer than every snapshot, so a return to it abandons none.
    private static RecoveryFork? ForkOf(StorageFacts facts, List<StandIn> standIns) =>
        standIns.FindAll(one => !one.IsResumed) is [_, ..] restored
        && facts.Cluster.RecordFormat >= RecoveryFork.SinceFormat
            ? new(
                restored.ConvertAll(one => ForkHistory.KeyOfVolume(one.Volume.Id)),
                restored.Max(one => one.Snapshot.Time)
            )
            : null;

    /// <summary>The copy that a failback has left, if it has newer data than the snapshot.</summary>
    private static StandIn? FindKept(LostVolume lost, StorageFacts facts) =>
        facts
            .StandIns.Where(one => one is { IsDiscarded: false, KeptSince: not null } && facts.MayResume)
            .Where(one => one.ClusterId == facts.Cluster.Id && one.Volume.Id == lost.Volume.Id)
            .MaxBy(one => one.KeptSince)
            is { } kept
        && (HasEveryWrite(kept, lost) || !(lost.Snapshot?.Time >= kept.KeptSince))
            ? kept
            : null;

    private static bool HasEveryWrite(StandIn kept, LostVolume lost) =>
        kept.IsKeptWhole && lost is { Volume.IsUnused: true, Declared.Replaces: null };

    private static string DescribeChange(StandIn standIn, LostVolume lost)
    {
        var data =
            !standIn.IsResumed ? $"Changes since {Phrases.Instant(standIn.Snapshot.Time)} are not recovered."
            : HasEveryWrite(standIn, lost) ? "That is the copy from before the failback, and it has every write."
            : "That is the copy from before the failback. "
                + $"Changes since {Phrases.Instant(standIn.KeptSince!.Value)} are not recovered.";
        return $"The device of {lost.Volume.Id} changes from {lost.Volume.Device} to {standIn.Url}. {data} "
            + "The original disk is not touched.";
    }

    private static string DescribeServed(StandIn served)
    {
        var (role, recovery) = (served.Volume.Role, served.Recovery);
        return $"{served.Volume.Id} is already served by this appliance, from the snapshot of "
            + $"{Phrases.Instant(served.Snapshot.Time)}. To switch to another time: (1) in the cluster, run 'holdfast "
            + $"role stop {role} --wait'; (2) here, save the present state with 'holdfast recovery backup {recovery} "
            + $"--continue-chain'; (3) run 'holdfast recovery discard {recovery}'; (4) repeat this command; (5) in the "
            + $"cluster, run 'holdfast role start {role}'.";
    }

    private static void CheckFileSystem(LostVolume lost, StandIn standIn, List<string> blockers, List<string> warnings)
    {
        var (id, type) = (lost.Volume.Id, standIn.FileSystem);
        if (!FileSystems.Types.Contains(type))
        {
            blockers.Add($"{id} has a file snapshot, but {type} cannot be created.");
            return;
        }

        var target = StandInImage.TargetOf(standIn, lost.Snapshot!, lost.Content!.Files);
        warnings.AddRange(MountNeeds.Warnings(id, target));
        if (lost.Content.Files is { } files && FileSystemFit.Of(files, target).Problems is [_, ..] problems)
            blockers.Add($"The files of {id} do not fit into {type}: {string.Join("; ", problems)}.");
    }

    private static IEnumerable<string> SnapshotBlockers(LostVolume lost)
    {
        var id = lost.Volume.Id;
        const string Others = "To recover only the other volumes, name them in --volumes.";
        if (lost.Snapshot is not { } snapshot)
            yield return $"The vault has no complete snapshot of {id}. {Others}";
        else if (lost.Content is not { MissingBlobs: 0 })
            yield return $"Snapshot {snapshot.ShortId} lacks data of {id}. Run 'holdfast vault check'. "
                + $"{VolumeSnapshots.SkipHint(snapshot)} {Others}";
    }

    private static IEnumerable<string> RoleBlockers(LostVolume lost, bool isNamed)
    {
        var (id, role) = (lost.Volume.Id, lost.Volume.Role);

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
        var recorded = MountNeeds.RecordedIn(lost.Snapshot, lost.Volume.Id);
        var disk = discarded?.Volume.Disk ?? lost.Volume.Disk;
        var standIn = new StandIn(
            name,
            Path.Join(facts.Appliance.Volumes, name),
            earlier?.Url ?? StandIn.UrlOf(facts.Appliance, port, name),
            facts.Cluster.Id,
            lost.Volume with
            {
                Disk = disk,
                FileSystem = lost.Volume.FileSystem ?? recorded?.Type,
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
                Bytes = earlier?.Bytes ?? (disk?.Bytes > snapshot.Bytes ? disk.Bytes : guessed),
                SectorBytes =
                    earlier is not null ? earlier.SectorBytes
                    : (recorded?.SectorBytes ?? disk?.SectorBytes) > 512 ? 4096
                    : null,
                RoleDisks = RoleDisksOf(lost.Volume, facts.Cluster),
            };
    }

    public static Dictionary<string, string>? RoleDisksOf(LayoutVolume volume, ClusterLayout cluster) =>
        cluster.Volumes.Where(other => other.Role == volume.Role).ToList() is [_, _, ..] disks
            ? disks.ToDictionary(disk => disk.Id, disk => disk.Path)
            : null;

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

        if (!standIn.IsImage && standIn.Bytes != standIn.Volume.Disk?.Bytes)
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
