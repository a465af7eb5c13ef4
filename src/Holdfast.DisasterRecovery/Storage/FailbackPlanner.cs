using Holdfast.Contracts.DisasterRecovery;
using Holdfast.Contracts.Disks;

namespace Holdfast.DisasterRecovery.Storage;

/// <summary>Where one volume goes in a failback.</summary>
/// <param name="Target">The repaired disk: an iSCSI URL, a replicated disk or a path on the appliance.</param>
/// <param name="Declared">What the cluster's declaration becomes.</param>
internal sealed record VolumeFailback(StandIn StandIn, string Target, DiskDeclaration Declared)
{
    /// <summary>Gets the appliance's file with the CHAP secret of an iSCSI target.</summary>
    public string? SecretFile { get; init; }

    /// <summary>Gets whether the nodes get that secret from the cluster store.</summary>
    public bool SealsSecret { get; init; }

    /// <summary>Gets the identity of the disk that was confirmed, if it has one.</summary>
    public string? Wwid { get; init; }

    public bool Overwrite { get; init; }

    /// <summary>Gets how the appliance reaches a replicated disk; null for any other target.</summary>
    public DiskExport? Export { get; init; }
}

/// <summary>What was found out about a volume and its repaired disk.</summary>
/// <param name="Disk">The disk as the appliance sees it; null if it does not.</param>
internal sealed record RepairedVolume(VolumeFailback Failback, DiskFacts? Disk)
{
    /// <summary>Gets whether the user named the device that the nodes are to use.</summary>
    public bool IsDeviceNamed { get; init; }

    /// <summary>Gets that device as each node sees it, unless it is an iSCSI URL.</summary>
    public IReadOnlyList<(string Node, DiskFacts Disk)> OnNodes { get; init; } = [];

    /// <summary>Gets the stand-in as the role's owner sees it; null if the role is not running.</summary>
    public DiskFacts? Served { get; init; }

    /// <summary>Gets the device that an earlier failback has already moved the volume to.</summary>
    public string? MovedTo { get; init; }

    public bool IsWantedOnline { get; init; } = true;

    public IReadOnlyList<string> Blockers { get; init; } = [];

    public IReadOnlyList<string> Warnings { get; init; } = [];
}

/// <summary>Plans <c>recover failback</c> for storage. Pure.</summary>
internal static class FailbackPlanner
{
    public const string Scenario = "failback";

    private const string BackupsPrefix = "backups:";
    private const double FixedSeconds = 15;
    private const double CopiedBytesPerSecond = 100e6;

    /// <summary>The disk to copy to if the user names none: the one that was lost.</summary>
    public static string DefaultTarget(StandIn standIn) =>
        standIn.Original.Replaces is not null || IsSameEverywhere(standIn.Replaces)
            ? standIn.Replaces
            : standIn.Volume.Disk?.StablePath ?? standIn.Replaces;

    /// <summary>The name under which the nodes find a disk. Never a UUID, which a stale copy has too.</summary>
    public static string DeviceFor(StandIn standIn, string target, DiskFacts? disk) =>
        IsSameEverywhere(target) ? target
        : standIn.Original.Device is ['/', ..] && disk?.Wwid is { } wwid && wwid == standIn.Volume.Disk?.Wwid
            ? standIn.Original.Device
        : disk?.StablePath ?? target;

    /// <summary>Whether the appliance and the nodes use one name for a disk, so nothing must be compared.</summary>
    public static bool IsSameEverywhere(string device) =>
        DiskSource.Parse(device) is DiskSource.Iscsi or DiskSource.Replicated;

    /// <summary>Even the volume's old content needs consent: it has the changes that the snapshot lacked.</summary>
    public static TargetDiskCheck CheckOf(VolumeFailback failback) =>
        new(failback.StandIn.Bytes) { Overwrite = failback.Overwrite };

    /// <param name="cluster">From <see cref="DeclaredDisks.ReadAsync"/>.</param>
    public static RecoveryPlan Plan(ClusterLayout cluster, IReadOnlyList<RepairedVolume> volumes)
    {
        List<string> blockers = [.. volumes.SelectMany(BlockersOf)];
        if (volumes.Count == 0)
            blockers.Add($"This appliance serves no volume of cluster {cluster.Name}.");
        blockers.AddRange(
            from volume in volumes
            group volume.Failback.StandIn.Volume.Id by volume.Disk?.Wwid ?? volume.Failback.Target into same
            where same.Count() > 1
            select $"{string.Join(" and ", same)} would be copied to the same disk. Correct --to."
        );
        blockers.AddRange(
            from volume in volumes
            from declared in cluster.Volumes
            where DeclaredDisks.IsDiskOf(declared, volume.Failback.Declared.Device, volume.Disk)
            select $"{volume.Failback.Target} is the current disk of {declared.Id}. Correct --to."
        );
        blockers.AddRange(
            from volume in volumes
            where volume is { Disk: not null, MovedTo: null, Failback.Export: null }
            let others = cluster.Volumes.Where(other =>
                volumes.All(served => served.Failback.StandIn.Volume.Id != other.Id)
                && !DeclaredDisks.IsDiskOf(other, volume.Failback.Declared.Device, volume.Disk)
            )
            from blocker in DeclaredDisks.Ambiguities(others, volume.Failback.Target, volume.Disk!)
            select blocker
        );
        var started = volumes.Where(one => one.IsWantedOnline).Select(one => one.Failback.StandIn.Volume.Role);
        return new()
        {
            Scenario = Scenario,
            Title = "Fail back the storage",
            Cluster = cluster.Name,
            ClusterId = cluster.Id,
            Overwrites = [.. volumes.Where(one => one.Disk is not null).Select(DescribeOverwrite)],
            EstimatedSeconds = FixedSeconds + (volumes.Sum(one => one.Failback.StandIn.Bytes) / CopiedBytesPerSecond),
            Blockers = blockers,
            Warnings = [.. volumes.SelectMany(WarningsOf)],
            Parameters = volumes
                .Select(one =>
                    PlanParameters.Volumes.Write(
                        one.Failback.StandIn.Volume.Id,
                        one.Failback with
                        {
                            Wwid = one.Disk?.Wwid,
                        },
                        StorageJson.Default.VolumeFailback
                    )
                )
                .Append(new(StoragePlanner.StartParameter, string.Join(',', started.Distinct())))
                .Concat(BackupParameters(cluster, volumes))
                .ToDictionary(),
        };
    }

    /// <summary>The jobs that back up a role's repaired disks. A plan of an earlier release has none.</summary>
    public static string[] BackupsOf(RecoveryPlan plan, string role) =>
        plan.Parameters.GetValueOrDefault(BackupsPrefix + role)?.Split(',') ?? [];

    private static IEnumerable<KeyValuePair<string, string>> BackupParameters(
        ClusterLayout cluster,
        IReadOnlyList<RepairedVolume> volumes
    ) =>
        from failback in volumes.Select(one => one.Failback)
        let standIn = failback.StandIn
        let declared = cluster.Volumes.FirstOrDefault(volume => volume.Id == standIn.Volume.Id)
        from job in standIn.PausedJobs.Concat(declared?.BackupJobs ?? [])

        // An image job of the lost disk would save that disk's old data as the newest.
        where failback.Declared.Device == standIn.Original.Device || !standIn.PausedJobs.Contains(job)
        group job by standIn.Volume.Role into jobs
        select KeyValuePair.Create(BackupsPrefix + jobs.Key, string.Join(',', jobs.Distinct()));

    private static string DescribeOverwrite(RepairedVolume volume)
    {
        var (standIn, target, declared) = volume.Failback;
        return $"{target} ({TargetDiskCheck.Describe(volume.Disk!)}) gets the content of {standIn.Volume.Id}, "
            + $"whose device becomes {declared.Device}. The appliance's copy is deleted once the role runs there.";
    }

    private static IEnumerable<string> BlockersOf(RepairedVolume volume)
    {
        var (failback, id) = (volume.Failback, volume.Failback.StandIn.Volume.Id);
        foreach (var blocker in volume.Blockers)
            yield return blocker;
        if (volume.Disk is not { } disk)
            yield break;

        if (volume.MovedTo is null)
        {
            foreach (var problem in CheckOf(failback).Problems(disk with { Path = failback.Target }))
                yield return problem;
        }
        else if (volume.MovedTo != disk.Path)
        {
            yield return $"{id} has already moved to {volume.MovedTo}. Name that disk in --to.";
        }

        if (volume.Served?.FileSystemSectorBytes is { } most && SectorBytesOf(volume) is { } sector && sector > most)
        {
            yield return $"{failback.Target} has sectors of {sector} bytes, and the file system of {id} cannot be "
                + $"mounted on sectors of more than {most}. Choose a disk with smaller sectors.";
        }

        // Otherwise the roles could start on the stale original, and lose every change since the recovery.
        var device = failback.Declared.Device;
        foreach (var (node, seen) in volume.OnNodes)
        {
            if (seen.Bytes != disk.Bytes || (seen.Wwid is not null && disk.Wwid is not null && seen.Wwid != disk.Wwid))
                yield return $"{device} on node {node} is not the same disk as {failback.Target}. Correct --device.";
            else if (seen.UsedBy is { } user)
                yield return $"{device} is in use on node {node}: it is {user}.";
        }

        if (!IsVerified(volume) && !volume.IsDeviceNamed)
        {
            yield return $"It cannot be verified that {device} on the nodes is the disk {failback.Target}, because "
                + "it has no WWID. If you are sure, name it in --device.";
        }
    }

    private static IEnumerable<string> WarningsOf(RepairedVolume volume)
    {
        var (standIn, target, declared) = volume.Failback;
        foreach (var warning in volume.Warnings)
            yield return warning;
        if (volume.Disk is null)
            yield break;
        foreach (var warning in EncryptionLoss.Warnings(standIn.Volume.Id, standIn.Volume.Disk, volume.Disk, target))
            yield return warning;
        if (volume is { MovedTo: null, Disk.Uuid: { } uuid } && uuid == standIn.Volume.Disk?.Uuid)
        {
            yield return $"{target} holds an earlier state of {standIn.Volume.Id}, which may include changes "
                + "that the snapshot lacked. Copy what you need before it is overwritten.";
        }

        if (!IsVerified(volume) && volume.IsDeviceNamed)
            yield return $"It was not verified that {declared.Device} on the nodes is the disk {target}.";
        if (volume.Failback.Export is { } export)
        {
            yield return $"Role {export.Role} on node {export.Node} serves {target} during the copy, at {export.Url}. "
                + "The appliance must reach that port.";
        }

        if (volume.Served?.FileSystemSectorBytes is null && SectorBytesOf(volume) is > 512 and var sector)
        {
            yield return $"{target} has sectors of {sector} bytes. It is not known whether the file system of "
                + $"{standIn.Volume.Id} can be mounted on those.";
        }

        if (!volume.IsWantedOnline)
        {
            yield return $"Role {standIn.Volume.Role} is stopped, so it is not tried on {target}, and the appliance "
                + "keeps its copy.";
        }

        if (standIn.BackupSchedule is not null)
            yield return $"No image backups of {standIn.Volume.Id} are made during the copy.";
        if (standIn.PausedJobs.Count > 0 && declared.Device != standIn.Original.Device)
        {
            yield return $"The image jobs {string.Join(", ", standIn.PausedJobs)} stay paused, because they name the "
                + "lost disk. Change their path, then resume them.";
        }
    }

    private static int? SectorBytesOf(RepairedVolume volume) =>
        volume.OnNodes.Max(seen => seen.Disk.SectorBytes) ?? volume.Disk?.SectorBytes;

    private static bool IsVerified(RepairedVolume volume) =>
        (IsSameEverywhere(volume.Failback.Target) && volume.Failback.Declared.Device == volume.Failback.Target)
        || (
            volume is { Disk.Wwid: not null, OnNodes.Count: > 0 }
            && volume.OnNodes.All(seen => seen.Disk.Wwid is not null)
        );
}
