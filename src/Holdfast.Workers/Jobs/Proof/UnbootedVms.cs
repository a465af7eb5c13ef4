using Holdfast.Contracts.Helpers.Jobs;
using Holdfast.Protection.Patterns;
using Holdfast.Protection.VirtualMachines;
using Holdfast.Vault.Snapshots;

namespace Holdfast.Workers.Jobs;

/// <summary>Names the VMs of a snapshot in a test restore's result, because it only compares their files.</summary>
internal sealed class UnbootedVms(WorkerVault vault, WorkerAssignment assignment, WorkerTalk talk)
{
    public async Task<WorkerMessage.Result> AddToAsync(WorkerMessage.Result result, Snapshot snapshot)
    {
        if (!result.Completed)
            return result;
        var running = VmDiskRecord.Of(snapshot).Select(disk => disk.Role).Distinct().ToList();
        SortedSet<string> roles = new(running, StringComparer.Ordinal);
        foreach (var vm in assignment.VirtualMachines.Where(vm => !running.Contains(vm.Role)))
        {
            foreach (var disk in vm.Disks.Select(PathParts.Clean))
            {
                if (await VmSnapshot.FindFileAsync(vault.Repository, snapshot, disk, vault.Working) is not null)
                    roles.Add(vm.Role);
            }
        }

        foreach (var role in running)
            talk.Log($"VM {role} was not booted; to test that, run 'holdfast vm verify {snapshot.ShortId}:{role}'");
        return roles.Count == 0
            ? result
            : result with
            {
                Reason =
                    $"{result.Reason}; not booted, because a test restore treats the disks of VM roles as files: "
                    + string.Join(", ", roles),
            };
    }
}
