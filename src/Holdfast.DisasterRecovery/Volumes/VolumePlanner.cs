using System.Text.Json;
using Holdfast.Cluster.Roles;
using Holdfast.Contracts.DisasterRecovery;
using Holdfast.Contracts.Disks;
using Holdfast.Contracts.Formatting;
using Holdfast.Contracts.Nodes;
using Holdfast.Protection.Patterns;
using Holdfast.Vault.Snapshots;

namespace Holdfast.DisasterRecovery.Volumes;

/// <summary>Plans the write-back of one disk. Pure.</summary>
internal static class VolumePlanner
{
    public const string RoleKey = "role";
    public const string DependentsKey = "dependents";
    private const string OrderKey = "order";

    // Writing and then verifying, over a gigabit network.
    private const double BytesPerSecond = 50e6;
    private const double RestartSeconds = 30;

    /// <summary>The device to write. A UUID or a label is not used, because it disappears during the write-back.</summary>
    public static string DeviceOf(VolumeFacts facts) =>
        facts.Options.Device
        ?? facts.Unfinished?.Device
        ?? (
            facts.Source.IsNamedByContent
                ? facts.Declared?.StablePath ?? facts.Declared?.Path ?? facts.Recorded?.StablePath
                : null
        )
        ?? facts.Volume.Device;

    public static WriteBackOrder OrderOf(RecoveryPlan plan) =>
        JsonSerializer.Deserialize(plan.Parameters[OrderKey], ApiJson.Default.WriteBackOrder)!;

    public static RecoveryPlan Plan(VolumeFacts facts)
    {
        var plan = new RecoveryPlan
        {
            Scenario = VolumeScenario.Name,
            Title = $"Recover volume {facts.Volume.Id}",
            Cluster = facts.Cluster.Name,
            ClusterId = facts.Cluster.Id,
            Blockers = [.. ClusterBlockers(facts), .. SnapshotBlockers(facts), .. DiskBlockers(facts)],
            Warnings = [.. facts.SnapshotWarnings, .. Warnings(facts)],
        };
        if (facts is not { Snapshot: { } snapshot, Content: { } content })
            return plan;

        var kind = content.IsImage ? "image" : "files";
        plan = plan with
        {
            Snapshots =
            [
                new(snapshot.LastingId, facts.Volume.Id, kind, snapshot.Hostname, snapshot.Time, content.Bytes),
            ],
        };
        if (plan.Blockers.Count > 0)
            return plan;

        var order = CreateOrder(facts, snapshot, content);
        var how = content.IsImage ? "with the image" : $"with a new {order.FileSystem} file system";
        return plan with
        {
            Overwrites =
            [
                $"{order.Device} ({SizeText.Format(order.DeviceBytes)}, {TargetDiskCheck.Describe(facts.Targets[0].Disk)}), {how}. "
                    + $"All changes to {facts.Volume.Path} since {Phrases.Instant(snapshot.Time)} are lost.",
            ],
            EstimatedSeconds = Math.Ceiling(RestartSeconds + content.Bytes / BytesPerSecond),
            Parameters = new Dictionary<string, string>
            {
                [RoleKey] = facts.Volume.Role,
                [DependentsKey] = string.Join(", ", facts.Dependents.Select(role => role.Name)),
                [OrderKey] = JsonSerializer.Serialize(order, ApiJson.Default.WriteBackOrder),
            },
        };
    }

    private static WriteBackOrder CreateOrder(VolumeFacts facts, Snapshot snapshot, SnapshotContent content)
    {
        var (disk, vault) = (facts.Targets[0].Disk, facts.NodeVault!);
        var device = facts.Unfinished?.Device == DeviceOf(facts) ? DeviceOf(facts) : disk.StablePath ?? DeviceOf(facts);
        var label = facts.Source.Label ?? facts.Unfinished?.Label ?? Own(facts)?.Label ?? facts.Recorded?.Label;
        return new(
            facts.Volume.Resource,
            vault.Location,
            vault.PasswordFile,
            snapshot.LastingId,
            content.Path,
            device,
            disk.Bytes
        )
        {
            Wwid = disk.Wwid,
            FileSystem = content.IsImage ? null : FileSystemOf(facts),
            Uuid = content.IsImage ? content.ImageUuid ?? facts.Uuid : facts.Uuid,
            Label = content.IsImage ? null : label,
            ReplacedUuid = disk.Uuid,
            Overwrite = facts.Options.Overwrite,
            OwnershipByName = facts.Options.OwnershipByName && !content.IsImage,
        };
    }

    /// <summary>The target, if it still has the volume's own file system.</summary>
    private static DiskFacts? Own(VolumeFacts facts) =>
        facts.Targets is [var (_, disk), ..] && disk.Uuid is not null && disk.Uuid == facts.Uuid ? disk : null;

    private static string? FileSystemOf(VolumeFacts facts) =>
        facts.Volume.FileSystem
        ?? facts.Options.FileSystem
        ?? facts.Unfinished?.FileSystem
        ?? Own(facts)?.Content
        ?? facts.Recorded?.Content
        ?? MountNeeds.RecordedIn(facts.Snapshot, facts.Volume.Id)?.Type;

    private static IEnumerable<string> ClusterBlockers(VolumeFacts facts)
    {
        if (facts.IsClusterStopped)
            yield return "The cluster is stopped. Stop the volume's role, then run 'holdfast cluster start'.";
        foreach (var role in facts.Dependents.Prepend(facts.Role).Where(role => role.Maintenance is not null))
            yield return $"Role {role.Name} is in maintenance. End the maintenance first.";
        if (facts.Volume.IsDiskOffline)
            yield return $"Disk {facts.Volume.Id}, or a resource that it depends on, is set to offline. Stop the role, then set the resource to online.";
        if (
            facts.Role.WriteBack is { State: WriteBackState.Writing } held
            && facts.Role.Desired == DesiredState.Online
            && facts.Unfinished?.Snapshot != facts.Snapshot?.LastingId
        )
            yield return $"Snapshot {held.Order.Snapshot[..8]} is being written to this role. To replace it, run 'holdfast role stop {facts.Role.Name} --wait' first.";
    }

    private static IEnumerable<string> SnapshotBlockers(VolumeFacts facts)
    {
        var volume = facts.Volume;
        if (facts.Snapshot is not { } snapshot)
        {
            var lack =
                facts.SnapshotWarnings.Count > 0
                    ? $"Every snapshot of {volume.Id} is skipped; the warnings say why."
                    : $"The vault has no complete snapshot that a job made of {volume.Id}.";
            yield return $"{lack} Choose one from 'holdfast snapshots' with --snapshot ID.";
            yield break;
        }

        var name = $"Snapshot {snapshot.ShortId}";
        if (facts.IsCreatedEmpty)
        {
            if (FileSystemBlocker(facts) is { } unusable)
                yield return unusable;
        }
        else if (Protection.Databases.DatabaseFacts.Of(snapshot) is not null)
            yield return $"{name} is a database backup. Restore it with 'holdfast database restore'.";
        else if (
            facts.Content is null
            || (!facts.Content.IsImage && !snapshot.Paths.Any(path => PathParts.IsIn(volume.Path, path)))
        )
            yield return $"{name} contains neither an image nor all of {volume.Path}. To restore a part, use 'holdfast restore'.";
        else if (facts.Content.MissingBlobs > 0)
            yield return $"{name} refers to data that the vault lacks. Run 'holdfast vault check', or choose another snapshot.";
        else if (facts.Content is { IsImage: false, Bytes: 0 } && !VolumeSnapshots.Holds(snapshot, volume, facts.Uuid))
            yield return $"{name} has no data in {volume.Path}, so the volume was probably not mounted. Choose another snapshot.";
        else if (facts.HasOtherUuid && !facts.IsUndo)
            yield return $"{name} is an image of file system {facts.Content.ImageUuid}, but the role declares {volume.Device}. Choose another snapshot.";
        else if (!facts.Content.IsImage && FileSystemBlocker(facts) is { } blocker)
            yield return blocker;
        else if (FitOf(facts) is { Problems: [_, ..] problems })
            yield return $"The files of {volume.Id} do not fit into {FileSystemOf(facts)} on {DeviceOf(facts)}: {string.Join("; ", problems)}. Choose another snapshot, disk or file system.";

        if (facts.NodeVault is not { } vault)
            yield return "No possible owner of the volume can read the snapshot. The nodes need access to the vault and its password file; name that file with --password-file.";
        else if (PathParts.IsIn(vault.Location, volume.Path) || PathParts.IsIn(vault.PasswordFile, volume.Path))
            yield return $"The vault or its password file is on {volume.Path}, which would be overwritten. Copy it elsewhere first.";
    }

    private static FileSystemFit? FitOf(VolumeFacts facts) =>
        facts.Content?.Files is { } files && TargetOf(facts) is { } target ? FileSystemFit.Of(files, target) : null;

    private static FileSystemTarget? TargetOf(VolumeFacts facts) =>
        facts is { Content.IsImage: false, Targets: [var (_, disk), ..] } && FileSystemBlocker(facts) is null
            ? new(FileSystemOf(facts)!, disk.Bytes, disk.SectorBytes, facts.Volume.MountOptions)
            {
                Recorded = MountNeeds.RecordedIn(facts.Snapshot, facts.Volume.Id),
            }
            : null;

    private static string? FileSystemBlocker(VolumeFacts facts) =>
        FileSystemOf(facts) is not { } type ? "The volume's file system type is unknown. Name it with --filesystem."
        : facts.Options.FileSystem is { } given && given != type
            ? $"--filesystem is {given}, but the role declares {type}."
        : !FileSystems.Types.Contains(type)
            ? $"A {type} file system cannot be created. Choose {string.Join(", ", FileSystems.Types)} with --filesystem, or use an image snapshot."
        : null;

    private static IEnumerable<string> DiskBlockers(VolumeFacts facts)
    {
        var device = DeviceOf(facts);
        if (facts.Targets is not [var (_, disk), ..])
        {
            yield return $"No possible owner that is up has the device {device}."
                + (
                    facts.Source.IsNamedByContent
                        ? " If its file system is unrecognizable, name the disk with --device."
                    : DiskSource.Parse(device) is DiskSource.Replicated(var name)
                        ? $" If it is lost, run 'holdfast disk create {name}', and add --overwrite."
                    : ""
                );
            yield break;
        }

        var isDeclared =
            facts.Declared is { } declared
            && (declared.Path == disk.Path || (disk.StablePath is not null && declared.StablePath == disk.StablePath));
        if (!isDeclared && (facts.Declared is not null || !facts.Source.IsNamedByContent))
            yield return $"The role would mount {facts.Volume.Device}, which is not {device}. Change the role's device first.";
        if (facts.Targets.Any(other => other.Disk.Bytes != disk.Bytes || other.Disk.Wwid != disk.Wwid))
            yield return $"{device} is not the same disk on all nodes. Name it by its link in /dev/disk/by-id.";
        foreach (
            var other in facts.Cluster.Volumes.Where(other => other.Id != facts.Volume.Id && Names(other.Device, disk))
        )
            yield return $"{device} is the disk of {other.Id}.";

        var check = new TargetDiskCheck(facts.Content is { IsImage: true } image ? image.Bytes : 0)
        {
            AllowUnreadable = isDeclared || device == facts.Unfinished?.Device,
            ReplaceableUuids = [.. new[] { facts.Uuid, facts.Unfinished?.ReplacedUuid }.OfType<string>()],
            AllowUnrecognizedData =
                isDeclared
                || device == facts.Unfinished?.Device
                || (disk.Wwid is not null && disk.Wwid == facts.Recorded?.Wwid),
            Overwrite = facts.Options.Overwrite,
        };
        var isOwn = isDeclared || device == facts.Unfinished?.Device;
        foreach (var problem in check.Problems(disk with { UsedBy = null }))
            yield return problem;
        foreach (
            var (node, seen) in facts.Targets.Where(target =>
                target.Disk.UsedBy is not null && !(isOwn && target.Node == facts.Role.Owner)
            )
        )
            yield return $"{seen.Path} is in use on node {node}: it is {seen.UsedBy}.";
    }

    private static bool Names(string declared, DiskFacts disk) =>
        declared == disk.Path
        || declared == disk.StablePath
        || (disk.Uuid is { } uuid && declared.EndsWith(uuid, StringComparison.OrdinalIgnoreCase));

    private static IEnumerable<string> Warnings(VolumeFacts facts)
    {
        foreach (var problem in facts.NodeProblems)
            yield return problem;
        foreach (var (node, disk) in facts.Targets.Where(target => target.Disk.ReadError is not null))
            yield return $"{disk.Path} has an {disk.ReadError} on node {node}. The recovery fails if the disk cannot be written either.";
        if (facts.Targets is [var (_, first), ..])
        {
            foreach (var warning in EncryptionLoss.Warnings(facts.Volume.Id, facts.Former, first, DeviceOf(facts)))
                yield return warning;
        }

        if (facts.Role.WriteBack is { } held)
            yield return $"This takes over an unfinished recovery from snapshot {held.Order.Snapshot[..8]}.";
        if (!(facts.Role.WriteBack?.RestartRole ?? facts.Role.Desired == DesiredState.Online))
            yield return $"Role {facts.Role.Name} is set to offline, and stays so afterwards.";
        foreach (var warning in TargetOf(facts) is { } created ? MountNeeds.Warnings(facts.Volume.Id, created) : [])
            yield return warning;
        if (facts is not { Snapshot: { } snapshot, Content: { } content, IsCreatedEmpty: false })
            yield break;

        if (!VolumeSnapshots.Holds(snapshot, facts.Volume, facts.Uuid) && !facts.IsUndo)
            yield return $"Snapshot {snapshot.ShortId} does not record that it was made of {facts.Volume.Id}. Check that it is the right one.";
        foreach (var (volume, device) in snapshot.Facts.Devices)
        {
            if (volume == facts.Volume.Id && device != facts.Volume.Device && device != facts.LostDevice)
                yield return $"Snapshot {snapshot.ShortId} was made of device {device}, but {volume} is now {facts.Volume.Device}. Check that it holds the same data.";
        }

        if (VolumeSnapshots.LacksData(snapshot))
            yield return $"Snapshot {snapshot.ShortId} is incomplete or was repaired. The files that it lacks are lost.";
        if (content.IsImage)
            yield break;

        yield return "The file system gets default settings, except for what its files and mount options need.";
        if (snapshot.Facts.Consistency == SnapshotConsistency.Unknown)
            yield return "Files that were read live may be inconsistent with each other, so a database needs a snapshot that was made while it was stopped.";
        if (FitOf(facts) is { IsCertain: false, Problems: [] } fit)
            yield return $"The files of {facts.Volume.Id} may not fit on the disk: {fit.Doubt}.";
        var coverage = SnapshotCoverage.Of(snapshot);
        string[] excluded =
        [
            .. snapshot.Excludes,
            .. coverage?.Excludes ?? [],
            .. coverage?.ExcludesIgnoringCase ?? [],
            .. coverage?.Skipped ?? [],
        ];
        if (excluded.Length > 0 || coverage is { Markers.Count: > 0 } or { LargerThan: not null })
            yield return $"Files that the backup excluded are erased too{(excluded.Length == 0 ? "" : $": {string.Join(", ", excluded.Distinct().Take(10))}")}.";
        foreach (
            var nested in facts.Cluster.Volumes.Where(other =>
                other.Role != facts.Volume.Role
                && other.Path != facts.Volume.Path
                && PathParts.IsIn(other.Path, facts.Volume.Path)
                && snapshot.Facts.Volumes.Contains(other.Id)
            )
        )
            yield return $"The snapshot also contains {nested.Id}. Its files are written to this disk too, hidden under {nested.Path}.";
    }
}
