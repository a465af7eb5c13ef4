using System.Net;
using System.Net.Sockets;
using Holdfast.Agent.Resources.Disks;
using Holdfast.Agent.Resources.Drbd.Evidence;
using Holdfast.Agent.Resources.Processes;
using Holdfast.Cluster.ReplicatedDisks;
using Holdfast.Contracts.DisasterRecovery;
using Holdfast.Store;

namespace Holdfast.Agent.Resources.Drbd;

/// <summary>
/// Initializes and grows a copy on this node. Only a request does so, never a record, which may come from a backup.
/// </summary>
internal sealed class ReplicaSetup(ReplicaServices services, ReplicaKeeper keeper)
{
    private const long MinimumBytes = 16 << 20;
    private const long MinimumXfsBytes = 301 << 20;
    private static readonly TimeSpan Poll = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan VerifyStopLimit = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan LookupLimit = TimeSpan.FromSeconds(20);

    private DrbdDevice Device => keeper.Device;

    public static void RequireAddress(string address, int port)
    {
        var endpoint = new IPEndPoint(IPAddress.Parse(address), port);
        try
        {
            using var socket = new Socket(endpoint.AddressFamily, SocketType.Stream, ProtocolType.Tcp);
            socket.Bind(endpoint);
        }
        catch (SocketException error)
        {
            throw DrbdModule.Failure(
                $"Cannot replicate on {(port == 0 ? address : endpoint)}: {error.Message}.",
                "Check the node's addresses and ports."
            );
        }
    }

    /// <summary>Refuses a device that must not be overwritten, or that cannot be adopted.</summary>
    /// <exception cref="HoldfastException">Code <c>disk.unsuitable</c>.</exception>
    public static void RequireSuitable(DiskFacts device, long bytes, bool adopt)
    {
        var (problem, hint) = device switch
        {
            { SectorBytes: null } => ("is not a block device", null),
            { UsedBy: { } user } => ($"is {user}", "Choose another device, or see 'lsblk' for what holds it."),
            { IsReadOnly: true } => ("is read-only", null),
            { ReadError: { } error } => ($"has an {error}", null),
            _ when device.Bytes < bytes => ($"has {device.Bytes} bytes, but needs {bytes}", null),
            { Content: not ("ext4" or "xfs") } when adopt => (
                $"holds {device.Content ?? "nothing known"}, not ext4 or XFS",
                null
            ),
            { Content: not null } or { IsBlank: false } when !adopt => (
                $"holds data ({device.Content ?? "of an unknown kind"})",
                $"If that is no longer needed, erase it with 'blkdiscard --force --zeroout {device.Path}'. "
                    + "To mirror an existing file system, see 'holdfast disk create --adopt'."
            ),
            _ => default((string?, string?)),
        };
        if (problem is not null)
            throw new HoldfastException(
                ErrorKind.Conflict,
                "disk.unsuitable",
                $"{device.Path} {problem}.",
                hint ?? "Choose another device."
            );
    }

    /// <summary>Checks a new copy's devices, and writes nothing to them.</summary>
    public async Task<ReplicaSurvey> SurveyAsync(ReplicaOrder order, CancellationToken stop)
    {
        var copy = order.Disk.On(services.Node)!;
        var data = await InspectAsync(order, copy.Device, stop);
        RequireSuitable(data, order.FileSystem == "xfs" ? MinimumXfsBytes : MinimumBytes, order.Adopt);
        await RequireNotInFstabAsync(data.Path, stop);
        var metadata = copy.Metadata is null ? null : await InspectAsync(order, copy.Metadata, stop);
        if (metadata is not null)
        {
            var isSame = BlockDevices.Resolve(metadata.Path) == BlockDevices.Resolve(data.Path);
            RequireSuitable(
                isSame ? metadata with { UsedBy = "also the data device" } : metadata,
                DrbdLayout.MetadataBytes(data.Bytes) + (1 << 20),
                adopt: false
            );
        }

        await services.Module.RequireHelperAsync(stop);
        if (order.FileSystem is { } type && CommandCheck.FindProgram($"mkfs.{type}") is null)
            throw DrbdModule.Failure($"mkfs.{type} is not installed.", "Install it.");
        if (Device.CopyId is null && Device.Read() is not null)
            throw DrbdModule.Failure($"{Device.DevicePath} already exists.", "Choose another port.");
        RequireAddress(copy.Address, Device.CopyId is null ? order.Disk.Port : 0);
        return new(
            copy with
            {
                Device = data.StablePath ?? data.Path,
                Metadata = metadata?.StablePath ?? metadata?.Path,
            },
            metadata is null ? DrbdLayout.UsableBytes(data.Bytes) : data.Bytes,
            data.SectorBytes!.Value,
            data.Uuid
        );
    }

    /// <summary>Zeroes a new copy's device if that is cheap, and returns whether it was.</summary>
    public async Task<bool> TryZeroAsync(ReplicaOrder order, CancellationToken stop)
    {
        var device = (await SurveyAsync(order, stop)).Copy.Device;
        using var reader = new DirectReader(device);
        return await Task.Run(() => DeviceZeroing.TryZero(device, reader.Bytes, services.Time, stop), stop);
    }

    /// <summary>Writes the metadata, and the file system of a first copy.</summary>
    public Task InitializeAsync(ReplicaOrder order, CancellationToken stop) =>
        keeper.ExclusivelyAsync(
            async () =>
            {
                var copy = order.Disk.On(services.Node)!;
                await SurveyAsync(order, stop);
                await keeper.RemoveAsync(stop);
                var (metadata, isSource) = (Device.MetadataOf(copy), order.Adopt || order.FileSystem is not null);
                await metadata.CreateAsync(stop);
                if (order.AreZeroed)
                {
                    // DRBD marks every block when it first attaches a device.
                    await Device.AttachAsync(order.Disk, copy, stop);
                    await Device.ClearBitmapAsync(stop);
                    await Device.DownAsync(stop);
                }

                // The source's ID is the first generation. A zeroed target has that generation too.
                if (isSource || order.AreZeroed)
                    await metadata.SetGenerationAsync(
                        isSource ? copy.Id : order.Disk.PeerOf(copy.Node).Id,
                        isSource,
                        stop
                    );
                if (order.FileSystem is not { } type)
                    return;
                await Device.AttachAsync(order.Disk, copy, stop);
                await Device.PromoteAsync(DrbdStep.PromoteAlone, command => services.Module.RunAsync(command, stop));
                await CreateFileSystemAsync(type, copy, order.AreZeroed, stop);
            },
            stop
        );

    /// <summary>Grows the device and its mounted file system. Repeating it completes an interrupted run.</summary>
    public async Task GrowAsync(string name, CancellationToken stop)
    {
        var mount = DiskResourceType.FindMount(Device.DevicePath)
            ?? throw DrbdModule.Failure($"Disk {name} is not mounted.", "Start its role.");
        var sizes = ReadSizes();
        await keeper.ExclusivelyAsync(
            async () =>
            {
                // The peer is inconsistent while the new space is copied, and DRBD does not freeze for such a peer.
                var (view, before) = (services.Store.View, Device.Bytes);
                if (
                    view.FindDisk(name) is not { } disk
                    || disk.Copies.Any(copy => copy.State != ReplicaState.Current)
                    || Device.Read() is not { IsMirrored: true, OutOfSyncBytes: 0 }
                    || !await services.Store.TryCommitAsync(
                        view,
                        name,
                        disk.WithResyncFrom(services.Node, services.Time.GetUtcNow()),
                        stop
                    )
                )
                    throw DrbdModule.Failure($"Disk {name} is not healthy.", "Try again later.");
                await keeper.StopVerifyingAsync(stop);
                for (var since = services.Time.GetTimestamp(); Device.Read() is { Link: DrbdLink.Verifying }; )
                {
                    if (services.Time.GetElapsedTime(since) > VerifyStopLimit)
                        throw DrbdModule.Failure($"Disk {name} is being verified.", "Try again later.");
                    await services.Time.PauseAsync(Poll, stop);
                }

                await Device.ResizeAsync(stop);
                for (
                    var wait = 0;
                    wait < 20 && (Device.Bytes == before || Device.Read() is { IsMirrored: true });
                    wait++
                )
                    await services.Time.PauseAsync(Poll, stop);
            },
            stop
        );
        await services.Module.RunWithoutLimitAsync(
            mount.FileSystem == "xfs" ? ["xfs_growfs", mount.Target] : ["resize2fs", Device.DevicePath],
            stop
        );
        if (ReadSizes() == sizes)
            throw DrbdModule.Failure($"Disk {name} did not grow.", "Enlarge the devices on both nodes first.");

        (long Disk, long FileSystem) ReadSizes() => (Device.Bytes, new DriveInfo(mount.Target).TotalSize);
    }

    // No advice may tell anybody to erase a device that holds a copy.
    private async Task<DiskFacts> InspectAsync(ReplicaOrder order, string path, CancellationToken stop)
    {
        var device = await DiskInspector.InspectAsync(path, stop);
        if (device is { UsedBy: not null } or { Content: null, IsBlank: true } or { SectorBytes: null })
            return device;
        var metadata = DrbdSuperblock.Find(path, isExternal: false, order.Disk.Port)
            ?? DrbdSuperblock.Find(path, isExternal: true, order.Disk.Port);

        // A snapshot of the old copy has the same ID and UUID, but is another device.
        if (
            order.Replaces is { } old
            && (IsThis(old.Device) || IsThis(old.Metadata))
            && (metadata?.Is(old.Id) ?? HasAdoptedData(order.Disk))
        )
            return device with { Content = null, IsBlank = true };
        var user = services
            .Store.View.AllDisks()
            .FirstOrDefault(disk =>
                disk.On(services.Node) is { State: not ReplicaState.Failed } copy
                && (metadata?.Is(copy.Id) ?? HasAdoptedData(disk))
            );
        return user is null ? device : device with { UsedBy = $"a copy of replicated disk {user.Name}" };

        bool IsThis(string? other) => other is not null && BlockDevices.Resolve(other) == BlockDevices.Resolve(path);

        bool HasAdoptedData(DiskRecord disk) => disk.AdoptedUuid is not null && CopyLocator.HasFileSystem(disk, path);
    }

    private async Task CreateFileSystemAsync(string type, DiskReplica copy, bool isZeroed, CancellationToken stop)
    {
        // A resync would copy every block that was discarded. A small ext4 would get 1 KiB blocks,
        // and then a journal that is too small for growing it online.
        string[] options =
            type == "xfs"
                ? ["-K"]
                : ["-E", isZeroed ? "nodiscard,assume_storage_prezeroed=1" : "nodiscard", "-b", "4096"];
        try
        {
            await services.Module.RunWithoutLimitAsync([$"mkfs.{type}", "-q", .. options, Device.DevicePath], stop);
        }
        catch (HoldfastException error)
        {
            throw DrbdModule.Failure(
                error.Message,
                $"{copy.Device} on {copy.Node} now holds DRBD's metadata. Before you try again, erase it there "
                    + $"with 'blkdiscard --force --zeroout {copy.Device}'."
            );
        }
    }

    // A mount at the next boot would change one copy without DRBD's knowledge.
    private async Task RequireNotInFstabAsync(string device, CancellationToken stop)
    {
        string[] query = ["--fstab", "--first-only", "--noheadings", "--output", "TARGET", "--source", device];
        if (await Tool.RunAsync("findmnt", query, LookupLimit, services.Time, stop) is { ExitCode: 0 } entry)
            throw new HoldfastException(
                ErrorKind.Conflict,
                "disk.unsuitable",
                $"/etc/fstab mounts {device} on {entry.Output.Trim()}.",
                "Remove that line."
            );
    }
}
