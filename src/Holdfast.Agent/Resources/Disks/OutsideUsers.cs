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

    // Where this namespace has or had the disk, bind mounts included.
    private readonly HashSet<string> _mountPoints = [mount.Target];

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

        var binds = users.FindAll(user => user.ProcessId == 0);
        _mountPoints.UnionWith(binds.Select(bind => bind.MountPoint!));
        while (await RemoveCopiesAsync(users, report) && await isNeeded())
            users = Find();

        var processes = users.FindAll(user => user.ProcessId > Init && !HasOnlyACopy(user));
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
        foreach (var bind in binds)
        {
            if (await isNeeded() && await TryRunAsync("umount", "--", bind.MountPoint!))
                report($"Unmounted {bind}, which used {mount.Target}.");
        }
    }

    /// <summary>Lists the mounts on the disk's directories. The role's own services may have made them.</summary>
    public List<MountedFileSystem> FindSubmounts() =>
        [
            .. MountTable
                .Read()
                .Where(one => one.Target != mount.Target && RoleDisks.IsWithin(one.Target, mount.Target))
                .Reverse(),
        ];

    /// <summary>
    /// Detaches the submounts. Disks and FUSE mounts stay, because they may be Holdfast's own. So do nested mounts:
    /// the unmount of dev/pts in a chroot would propagate to the machine's own.
    /// </summary>
    public async Task DetachSubmountsAsync(Func<Task<bool>> isNeeded, Action<string> report)
    {
        var all = FindSubmounts();
        foreach (var single in all.Where(one => !MayBeManaged(one) && !all.Exists(other => AreNested(one, other))))
        {
            if (await isNeeded() && await TryRunAsync("umount", "--lazy", "--", single.Target))
                report($"Unmounted {single.Target}, which was mounted below {mount.Target}.{DescribeLoss(single)}");
        }

        static string DescribeLoss(MountedFileSystem one) =>
            one.FileSystem is "tmpfs" or "ramfs"
                ? " Its files were only in memory, and are lost unless it is also mounted elsewhere."
                : "";

        static bool AreNested(MountedFileSystem one, MountedFileSystem other) =>
            one.Id != other.Id
            && (RoleDisks.IsWithin(one.Target, other.Target) || RoleDisks.IsWithin(other.Target, one.Target));

        static bool MayBeManaged(MountedFileSystem one) =>
            one.FileSystem.StartsWith("fuse", StringComparison.Ordinal)
            || (one.Root == "/" && one.Device.StartsWith("/dev/", StringComparison.Ordinal));
    }

    private bool HasOnlyACopy(MountUser user) =>
        user is { ProcessId: not 0, MountPoint: { } path }
        && _mountPoints.Contains(path)
        && ProcessFiles.HasOwnRoot(user.ProcessId);

    /// <summary>A namespace that only inherited a mount loses it, as if the unmount had propagated.</summary>
    private async Task<bool> RemoveCopiesAsync(List<MountUser> users, Action<string> report)
    {
        var isRemoved = false;
        foreach (var copy in users.Where(HasOnlyACopy).DistinctBy(one => NamespaceOf(one.ProcessId)))
        {
            var path = copy.MountPoint!;
            if (!await TryRunAsync("nsenter", $"--target={copy.ProcessId}", "--mount", "umount", "--lazy", path))
                continue;
            report($"Removed the copy of {mount.Target} that was kept by {copy}.");
            isRemoved = true;
        }

        return isRemoved;

        static string? NamespaceOf(int process) => ProcessFiles.MountNamespaceOf($"{process}");
    }

    private async Task<bool> TryRunAsync(string program, params string[] arguments) =>
        await Tool.RunAsync(program, arguments, UnmountLimit, time, CancellationToken.None) is { ExitCode: 0 };
}
