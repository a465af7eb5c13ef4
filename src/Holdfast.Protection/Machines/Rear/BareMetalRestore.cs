using System.Text.RegularExpressions;
using Holdfast.Linux.Mounts;
using Holdfast.Protection.Backups;
using Holdfast.Protection.Native;
using Holdfast.Protection.Restores;

namespace Holdfast.Protection.Machines.Rear;

/// <summary>A disk of the backed-up machine, and the disk that takes its place.</summary>
public sealed record DiskMapping(string Original, string Target);

/// <summary>
/// Restores a machine from the recovery media. ReaR creates the layout, waits while this process restores the files,
/// and installs the boot loader. The caller has checked the targets; whatever they hold is destroyed.
/// </summary>
public sealed partial class BareMetalRestore(MachineSnapshot machine, TimeProvider time)
{
    private const string Root = "/mnt/local";
    private const string ReadyLine = "Ready for the files";

    // Descriptors 6 and 7 are ReaR's original input and output. It only warns when it cannot install a boot loader.
    private const string Settings = $$"""
        EXTERNAL_RESTORE='echo "{{ReadyLine}}" >&7 && read -r -u 6 answer && test "$answer" = restored'
        POST_RECOVERY_COMMANDS=('test -z "$NOBOOTLOADER" || Error "The boot loader could not be installed"')
        MIGRATION_MODE=TRUE
        AUTORESIZE_PARTITIONS=false
        BACKUP_RESTORE_MOVE_AWAY_DIRECTORY=/var/lib/rear/moved-away
        USER_INPUT_INTERRUPT_TIMEOUT=1
        USER_INPUT_TIMEOUT=1
        USER_INPUT_LAYOUT_MIGRATION_CONFIRM_MAPPINGS=yes
        USER_INPUT_LAYOUT_FILE_CONFIRMATION=yes
        USER_INPUT_LAYOUT_CODE_CONFIRMATION=yes
        USER_INPUT_LAYOUT_MIGRATED_CONFIRMATION=yes
        USER_INPUT_RESTORED_FILES_CONFIRMATION=yes
        USER_INPUT_LAYOUT_CODE_RUN="Abort 'rear recover'"

        """;

    private readonly TreeRestore _restore = new(machine.Vault, time);

    public BackupProgress Progress => _restore.Meter.Read();

    /// <summary>Returns a disk and all devices on it, each before those that it lies on.</summary>
    public static IEnumerable<MachineDevice> DevicesOn(string disk, IReadOnlyList<MachineDevice> devices) =>
        devices
            .Where(device => device.Parents.Contains(disk))
            .SelectMany(device => DevicesOn(device.Path, devices))
            .Concat(devices.Where(device => device.Path == disk))
            .Distinct();

    /// <summary>Starts from the beginning each time, also over what an interrupted run has left.</summary>
    /// <exception cref="HoldfastException"><c>rear.failed</c>, <c>tool.*</c> or <c>restore.*</c>.</exception>
    public async Task RunAsync(
        IReadOnlyList<DiskMapping> disks,
        Action<string> log,
        Action<FileIssue> onIssue,
        CancellationToken cancellationToken
    )
    {
        if (machine.IsSealed)
            throw new InvalidOperationException("The node's secrets must be unsealed before its disks are erased.");
        var work = Directory.CreateTempSubdirectory("holdfast-rear-");
        List<string> protectedDevices = [];
        var initrd = new InitrdOutcome();
        try
        {
            var settings = await PrepareAsync(work.FullName, disks, cancellationToken);
            await UnmountAsync(cancellationToken);
            var devices = await MachineProbe.DevicesAsync(time, cancellationToken);
            var targets = disks.SelectMany(disk => DevicesOn(disk.Target, devices)).Distinct().ToList();
            await ProtectAsync(devices, targets, protectedDevices, cancellationToken);
            await EraseAsync(targets, cancellationToken);
            await RearProgram.RunAsync(["-C", settings, "recover"], work.FullName, OnLineAsync, cancellationToken);
            await UnmountAsync(cancellationToken);
            initrd.RequireNoFailure();
            if (initrd.Warning is { } warning)
                onIssue(new("/boot", FileIssueKind.Metadata, warning));
        }
        finally
        {
            foreach (var device in protectedDevices)
                await Tool.TryAsync("blockdev", ["--setrw", device], CancellationToken.None);
            work.Delete(recursive: true);
        }

        async Task<string?> OnLineAsync(string line)
        {
            initrd.Read(line);
            if (!AnsweredPrompt().IsMatch(line))
                log(line);
            if (line != ReadyLine)
                return null;
            await RestoreFilesAsync(onIssue, cancellationToken);
            return "restored";
        }
    }

    // The settings answer ReaR's menus. Showing them would invite the user to type.
    [GeneratedRegex(@"^(\d+\) |\(default '|UserInput|Hit any key|Confirm |User confirmed)")]
    private static partial Regex AnsweredPrompt();

    private static async Task UnmountAsync(CancellationToken cancellationToken)
    {
        if (MountTable.At(Root) is not null)
            await Tool.RunAsync("umount", ["--recursive", Root], cancellationToken);
    }

    /// <summary>Makes the kernel refuse writes to every other disk, except those in use, such as the vault's.</summary>
    private static async Task ProtectAsync(
        IReadOnlyList<MachineDevice> devices,
        List<MachineDevice> targets,
        List<string> changed,
        CancellationToken cancellationToken
    )
    {
        var mounted = MountTable.Read().Select(mount => mount.Device).ToHashSet();
        foreach (var device in devices.Except(targets).Where(device => device.Bytes > 0 && device.Type != "rom"))
        {
            if (
                DevicesOn(device.Path, devices).Any(one => mounted.Contains(one.Path))
                || (await Tool.RunAsync("blockdev", ["--getro", device.Path], cancellationToken)).Trim() == "1"
            )
                continue;
            await Tool.RunAsync("blockdev", ["--setro", device.Path], cancellationToken);
            changed.Add(device.Path);
        }
    }

    private static async Task EraseAsync(List<MachineDevice> targets, CancellationToken cancellationToken)
    {
        // A device that spans two targets is gone by the time that it is reached through the second.
        foreach (var device in targets.Where(device => Path.Exists(device.Path)))
        {
            if (device.FileSystem == "swap")
                await Tool.TryAsync("swapoff", [device.Path], cancellationToken);
            await Tool.RunAsync("wipefs", ["--all", "--force", device.Path], cancellationToken);
            if (device.Type is "lvm" or "crypt")
                await Tool.RunAsync("dmsetup", ["remove", "--retry", device.Path], cancellationToken);
            else if (device.Type.StartsWith("raid", StringComparison.Ordinal))
                await Tool.RunAsync("mdadm", ["--stop", device.Path], cancellationToken);
        }
    }

    private async Task<string> PrepareAsync(string work, IReadOnlyList<DiskMapping> disks, CancellationToken token)
    {
        var state = Path.Join(work, "state");
        var layout = await TreeRestore.FindAsync(machine.Vault, machine.Snapshot.Tree, RearLayout.Directory, token);
        await MachineSnapshot.RestoreAsync(new(machine.Vault, time), new() { Tree = layout, Target = state }, token);

        // ReaR reads this file from its working directory.
        var mappings = disks.Select(disk => $"{disk.Original} {disk.Target}");
        await File.WriteAllLinesAsync(Path.Join(work, "disk_mappings"), mappings, token);
        var settings = Path.Join(work, "holdfast.conf");
        await File.WriteAllTextAsync(
            settings,
            RearProgram.CommonSettings + RearProgram.StateIn(state) + Settings,
            token
        );
        return settings;
    }

    private async Task RestoreFilesAsync(Action<FileIssue> onIssue, CancellationToken cancellationToken)
    {
        var description = machine.Description;
        if (
            description.Volumes.FirstOrDefault(volume => MountTable.At(Root + volume.MountPoint) is null) is { } missing
        )
            throw MachineSnapshot.Damaged($"its disk layout has no file system for {missing.MountPoint}");
        var request = new RestoreRequest
        {
            Tree = machine.Snapshot.Tree,
            Target = Root,
            Selection = MachineSnapshot.Files,
            OnIssue = onIssue,
        };
        await MachineSnapshot.RestoreAsync(_restore, request, cancellationToken);
        if (
            await machine.ReadTextAsync(Fstab.Path, cancellationToken) is { } fstab
            && Fstab.ForOriginalLayout(fstab, description) is var adapted
            && adapted != fstab
        )
            await File.WriteAllTextAsync(RestoredPath.Of(Root, Fstab.Path), adapted, cancellationToken);
        machine.RestoreNodeState(Root);
        await StaleState.RetireAsync(machine, Root, cancellationToken);
    }
}
