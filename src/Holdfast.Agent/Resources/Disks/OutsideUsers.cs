using Holdfast.Agent.Resources.Processes;
using Holdfast.Cluster.Roles;
using Holdfast.Linux.Mounts;
using Holdfast.Linux.Native;
using Holdfast.Linux.Processes;

namespace Holdfast.Agent.Resources.Disks;

/// <summary>What keeps a role's disk busy and belongs to no role, such as a forgotten shell (ADR 181).</summary>
/// <param name="mount">The role's mount. It may have been unmounted since.</param>
internal sealed class OutsideUsers(MountedFileSystem mount, RoleSpec role, TimeProvider time)
{
    private const int Init = 1;
    private const int Kill = 9;

    private static readonly TimeSpan Grace = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan UnmountLimit = TimeSpan.FromSeconds(5);

    // On btrfs, files have another number than their mount.
    private readonly string? _subvolume = mount.FileSystem == "btrfs" ? ProcessFiles.DeviceOf(mount.Target) : null;

    public string Target => mount.Target;

    public List<MountUser> Find()
    {
        var inSubvolume = _subvolume is null ? [] : ProcessFiles.FindUsersOfDevice(_subvolume);
        return
        [
            .. inSubvolume
                .Select(id => new MountUser(id, ProcessFiles.NameOf(id)))
                .Concat(MountUsers.Find(mount))
                .DistinctBy(user => user.ProcessId == 0 ? user.MountPoint : $"{user.ProcessId}")
                .Where(user =>
                    user.ProcessId == 0
                        ? role.Resources.All(resource => RoleDisks.FolderOf(resource) != user.MountPoint)
                        : !ProcessOwners.IsManaged(user.ProcessId)
                ),
        ];
    }

    /// <summary>Ends the users, and reports each.</summary>
    /// <param name="isNeeded">Whether the disk is still this mount's. Afterwards, its number may be another's.</param>
    /// <param name="report">Takes a sentence.</param>
    public async Task EndAsync(Func<Task<bool>> isNeeded, Action<string> report)
    {
        var users = Find();
        if (users.Count == 0 || !await isNeeded())
            return;

        // A namespace that only inherited the mount loses it, as if the unmount had propagated.
        var copies = users.FindAll(user =>
            user.ProcessId != 0 && user.MountPoint == mount.Target && ProcessFiles.HasOwnRoot(user.ProcessId)
        );
        foreach (var copy in copies.DistinctBy(user => ProcessFiles.MountNamespaceOf($"{user.ProcessId}")))
        {
            if (await TryRunAsync("nsenter", $"--target={copy.ProcessId}", "--mount", "umount", "--lazy", mount.Target))
                report($"Removed the copy of {mount.Target} that was kept by {copy}.");
        }

        var processes = users.Except(copies).Where(user => user.ProcessId > Init).ToList();
        foreach (var process in processes.Where(one => LibC.kill(one.ProcessId, SignalNames.Terminate) == 0))
            report($"Ended {process}, which used {mount.Target}.");
        for (var begun = time.GetTimestamp(); processes.Count > 0 && time.GetElapsedTime(begun) < Grace; )
        {
            await Task.Delay(PollInterval, time);
            processes = [.. processes.Intersect(Find())];
        }

        // An interactive shell ignores SIGTERM.
        foreach (var process in processes)
            _ = LibC.kill(process.ProcessId, Kill);
        foreach (var bind in users.Where(user => user.ProcessId == 0))
        {
            if (await isNeeded() && await TryRunAsync("umount", "--", bind.MountPoint!))
                report($"Unmounted {bind}, which used {mount.Target}.");
        }
    }

    private async Task<bool> TryRunAsync(string program, params string[] arguments) =>
        await Tool.RunAsync(program, arguments, UnmountLimit, time, CancellationToken.None) is { ExitCode: 0 };
}
