using Holdfast.Cluster.Settings;
using Holdfast.Contracts.DisasterRecovery;
using Holdfast.Contracts.Formatting;
using Holdfast.Protection.VirtualMachines;
using Holdfast.Vault.Snapshots;

namespace Holdfast.DisasterRecovery.Volumes;

/// <summary>The blockers and warnings of a VM's recovery. Pure.</summary>
internal static class VmChecks
{
    public static IEnumerable<string> Blockers(VmFacts facts) =>
        facts.Cluster.RecordFormat < RecoveryFork.SinceFormat
            ?
            [
                $"Recovering one VM needs record format {RecoveryFork.SinceFormat}. "
                    + "Finish the upgrade with 'holdfast cluster upgrade --finish', or recover its whole volume.",
            ]
            : ClusterBlockers(facts).Concat(facts.Options.Undo is null ? SnapshotBlockers(facts) : UndoBlockers(facts));

    public static IEnumerable<string> Warnings(VmFacts facts, VmOrder order)
    {
        var role = order.Role;
        if (order.Kept is null)
            yield return $"The recovery cannot be undone, because --no-safety-copy is given. VM {role} stops and its "
                + "files are erased before the snapshot is restored.";
        else if (!order.IsUndoable)
            yield return $"VM {role} has no files at present, so there is nothing to keep.";
        else
            yield return $"To undo the recovery, run 'holdfast recover volume {role} --undo {order.Kept}'. The kept "
                + "files are not backed up, and take space until you delete their directory.";
        if (!order.Restart)
            yield return $"Role {role} is set to offline, and stays so afterwards.";
        foreach (var file in facts.Files.Except(order.Files))
            yield return $"{file} stays as it is, because "
                + (facts.Snapshot is null ? $"{order.Source} does not have it." : "the snapshot does not have it.");
        if (facts.Snapshot is not { } snapshot)
            yield break;

        if (!VmSnapshots.MayHold(snapshot, facts))
            yield return $"Snapshot {snapshot.ShortId} does not record that it was made of VM {role} or its volume. "
                + "Check that it is the right one.";
        foreach (var disk in VmDiskRecord.Of(snapshot))
        {
            if (disk.Role == role && !facts.Vm.Disks.Contains(disk.Path))
                yield return $"{disk.Path} is not restored, because it is no longer a disk of VM {role}.";
            else if (disk.Role != role && facts.Vm.Disks.Contains(disk.Path))
                yield return $"In snapshot {snapshot.ShortId}, {disk.Path} was a disk of VM {disk.Role}.";
        }

        foreach (var file in facts.BackingFiles.Where(file => !facts.Stored.ContainsKey(file)))
            yield return $"The snapshot does not have the backing file {file}. If that has changed since "
                + $"{Phrases.Instant(snapshot.Time)}, the recovered disk is corrupt.";
    }

    private static IEnumerable<string> ClusterBlockers(VmFacts facts)
    {
        var role = facts.Vm.Role;
        if (facts.IsClusterStopped)
            yield return "The cluster is stopped. Run 'holdfast cluster start'.";
        if (facts.Role.Maintenance is not null)
            yield return $"Role {role} is in maintenance. End the maintenance first.";
        if (facts.Node is null)
            yield return $"No node that is up has the storage of {string.Join(", ", facts.Files)}. "
                + "Start or mount it. If a whole volume is damaged, recover that volume.";
        foreach (var file in facts.Files.Where(file => facts.At(file).Kind is PathKind.Directory or PathKind.Other))
            yield return $"{file} is not a regular file. Declare the real path of the file, or move this one away.";
        foreach (var other in (facts.Cluster.VirtualMachines ?? []).Where(other => other.Role != role))
        {
            foreach (var file in other.Disks.Intersect(facts.Files))
                yield return $"{file} is also a disk of VM {other.Role}. Remove it from one of the roles first.";
        }
    }

    private static IEnumerable<string> UndoBlockers(VmFacts facts)
    {
        if (facts.Node is not null && VmPlanner.ReplacedFiles(facts).Count == 0)
            yield return $"{string.Join(", ", VmFiles.DirectoriesOf(facts.Files, facts.Options.Undo!))} has no file "
                + $"of VM {facts.Vm.Role}. It was deleted or already used. Recover from a snapshot instead.";
    }

    private static IEnumerable<string> SnapshotBlockers(VmFacts facts)
    {
        if (facts.Snapshot is not { } snapshot)
        {
            var lack =
                facts.SnapshotWarnings.Count > 0
                    ? $"Every snapshot of VM {facts.Vm.Role} is skipped; the warnings say why."
                    : $"The vault has no file snapshot that a job made of VM {facts.Vm.Role}.";
            yield return $"{lack} Choose one from 'holdfast snapshots' with --snapshot ID.";
            yield break;
        }

        var name = $"Snapshot {snapshot.ShortId}";
        if (facts.Vm.Disks.Where(disk => !facts.Stored.ContainsKey(disk)).ToList() is [_, ..] missing)
            yield return $"{name} does not have {string.Join(", ", missing)} as a file, and all disks must come from "
                + "one snapshot. Choose another, or remove a disk that was added later from the role.";
        if (snapshot.HasTag(ReservedTags.Repaired))
            yield return $"{name} was repaired and lacks data. Choose another snapshot or a copy of the vault.";
        foreach (var file in VmPlanner.ReplacedFiles(facts).Where(file => facts.Stored[file].Problem is not null))
            yield return $"{name} cannot supply {file}: it {facts.Stored[file].Problem}. Choose another snapshot.";
        if (facts.Node is null)
            yield break;

        if (facts.NodeVault is null)
            yield return "No node with the VM's storage can read the snapshot. The nodes need access to the vault and "
                + "its password file; name that file with --password-file.";
        foreach (var blocker in BackingFileBlockers(facts, snapshot).Concat(SpaceBlockers(facts)))
            yield return blocker;
    }

    // Other VMs may use a backing file, so a recovery never writes one.
    private static IEnumerable<string> BackingFileBlockers(VmFacts facts, Snapshot snapshot)
    {
        foreach (var file in facts.BackingFiles.Except(facts.Files))
        {
            var (present, stored) = (facts.At(file), facts.Stored.GetValueOrDefault(file));
            var remedy = stored is null
                ? "The snapshot does not have it either. Choose a snapshot that was made while the VM ran."
                : $"Unless other VMs need another version, restore it from snapshot {snapshot.ShortId} with "
                    + "'holdfast restore'.";
            if (present.Kind == PathKind.Missing)
                yield return $"The snapshot's disks need the backing file {file}, which is missing. {remedy}";
            else if (stored is not null && (present.Bytes, present.Modified) != (stored.Bytes, stored.Modified))
                yield return $"The snapshot's disks need the backing file {file}, which has changed since. {remedy}";
        }
    }

    // A full volume would pause the other VMs.
    private static IEnumerable<string> SpaceBlockers(VmFacts facts) =>
        from file in VmPlanner.ReplacedFiles(facts)
        group file by facts.At(file).MountPoint into files
        let needed = files.Sum(file => facts.Stored[file].DataBytes)
        let erased = files.Sum(file => facts.At(file).AllocatedBytes)
        let free = facts.At(files.First()).FreeBytes
        where needed > free + (facts.Options.NoSafetyCopy ? erased : 0)
        select $"The restored files need {SizeText.Format(needed)}, but {files.Key} has {SizeText.Format(free!.Value)} "
            + "free. Free some space"
            + (needed > free + erased ? "." : ", or erase the VM's present files first with --no-safety-copy.");
}
