using System.ComponentModel;
using Holdfast.Agent.Local;
using Holdfast.Agent.Resources.Drbd;
using Holdfast.Cluster;
using Holdfast.Cluster.Devices;
using Holdfast.Configuration;
using Holdfast.Contracts.Disks;
using Holdfast.Leash.Protocol;
using Holdfast.Linux.Mounts;
using Microsoft.Extensions.Logging;

namespace Holdfast.Agent.Resources.Disks;

/// <summary>
/// A shared disk: claim read, peers asked, reserved, claim written, checked when needed, mounted. The claim comes before the mount so
/// that a node that wakes up in between finds the newer epoch.
/// </summary>
internal sealed partial class DiskResource(ResourceContext context, string tag) : IResource
{
    private readonly DiskTools _tools = new(context);
    private readonly DiskLock _lock = new(context);
    private FileSystemErrorWatch? _errors;

    private IDiskAttachment Attachment => field ??= DiskSource.Parse(Device) switch
    {
        DiskSource.Iscsi(var lun) => new IscsiDisk(context, lun, _tools),
        DiskSource.Replicated(var name) => new ReplicaAttachment(context, name, _tools),
        _ => new LocalAttachment(context, Device),
    };

    private string Device => context.Resource.RequiredText("device");

    private string Target => context.Resource.RequiredText("target");

    public TimeSpan? CheckInterval => TimeSpan.FromSeconds(1);

    public bool IsReserved => _lock.IsHeld;

    public async Task<bool> TryAdoptAsync(HeldUnit held, CancellationToken cancellationToken) => context.Started(held, tag) && await CheckAsync(cancellationToken) is null;

    public async Task OnlineAsync(CancellationToken cancellationToken)
    {
        if (IsBypassed) return;
        var attached = await Attachment.AttachAsync(cancellationToken);
        if (IsHeld) await WriteBackAsync(cancellationToken);

        var path = attached ?? await Attachment.FindAsync(cancellationToken)
            ?? throw ResourceFailure.Of("disk-missing", $"Node {context.Node} has no device {Device}.", "Run 'lsblk --fs' on that node, and check its cables and paths.");
        var header = await ReadHeaderWithUuidAsync(path, cancellationToken);
        if (context.DataGuard is { } guard)
        {
            await guard.VerifyAsync(
                context.Role.Name, context.Resource, header.Uuid.Length > 0 ? [header.Uuid] : [], cancellationToken);
        }

        var fileSystem = context.Resource.Text("filesystem") ?? header.FileSystem ?? await BlockDevices.FileSystemTypeAsync(path, cancellationToken)
            ?? throw ResourceFailure.Of("disk-no-filesystem", $"{path} has no file system.", $"Check the device name. If the disk is new, create one, for example with 'mkfs.ext4 {path}'.");

        var claim = await IdentifyAsync(header, path, cancellationToken);
        context.DataGuard?.RequireCurrentDisk(claim);
        await ClaimInStoreAsync(claim, cancellationToken);
        RefuseStale(header, path);
        await RefuseMountedAsync(header, path, cancellationToken);
        if (await _lock.TakeAsync(path, cancellationToken)) header = ReadHeader(path); // Until now a lost owner may have written.
        try
        {
            await ClaimAsync(header, path, ClaimState.Claimed, cancellationToken);
            await MountAsync(header, path, fileSystem, new(Target, Options(fileSystem), tag), cancellationToken);
            _errors = FindMount() is { } mount ? WatchErrors(mount) : null;
        }
        finally
        {
            await _tools.CloseAsync();
        }

        if (context.DataGuard is { } records)
            await records.RecordMountAsync(claim, isRestored: false, cancellationToken);
    }

    public async Task OfflineAsync(CancellationToken cancellationToken)
    {
        if (IsHeld) await _worker.StopAsync();
        await UnmountAsync(cancellationToken);
        try
        {
            await ReleaseAsync(cancellationToken);
        }
        catch (Exception error) when (error is HoldfastException or LeashRefusedException or Win32Exception)
        {
            // The unmount is what frees the disk. A claim left standing is of an older epoch than the next owner's, and bars nobody.
            Log.ClaimLeft(context.Logger, context.Unit, error.Message);
        }
        finally
        {
            await _tools.CloseAsync();
            await _lock.GiveBackAsync(cancellationToken);
        }

        await Attachment.DetachAsync(cancellationToken);
    }

    public async Task<string?> CheckAsync(CancellationToken cancellationToken) =>
        IsBypassed ? null
        : FindMount() is not { } mount ? $"{Target} is no longer mounted"
        : Attachment.Check() is { } unreachable ? unreachable
        : await _lock.CheckAsync(mount.Device, cancellationToken) is { } taken ? taken
        : HasBecomeReadOnly(mount) ? $"the kernel remounted {Target} read-only; the disk or file system may be damaged"
        : FileSystemErrorWatch.IsShutDown(mount) ? $"the kernel shut {Target} down after an error of its disk"
        : null;

    private bool HasBecomeReadOnly(MountedFileSystem mount) =>
        !Options("").Split(',').Contains("ro")
        && (mount.IsReadOnly || (_errors ??= WatchErrors(mount)).RefusesWrites(mount));

    private FileSystemErrorWatch WatchErrors(MountedFileSystem mount) => new(mount, Options(mount.FileSystem));

    private async Task<DeviceClaim> IdentifyAsync(DiskHeader header, string path, CancellationToken stop) =>
        new(context.Role.Name, context.Resource.Name, Device, await DeviceIdReader.ReadAsync(path, header, stop));

    private Task ClaimInStoreAsync(DeviceClaim claim, CancellationToken cancellationToken) =>
        context.DeviceClaims?.ClaimAsync(claim, context.Warrant.Epoch.ToEpoch(), cancellationToken)
        ?? Task.CompletedTask;

    private void RefuseStale(DiskHeader header, string path)
    {
        if (header.Claim is not ClaimArea.Held { Claim: var claim }) return;

        if (claim.Role != context.Role.Name.Value)
        {
            // Epochs of two roles cannot be compared; whether the other role is using the disk is asked next.
            Log.OtherRolesClaim(context.Logger, path, claim.Role, claim.Node);
        }
        else if (claim.Epoch.CompareTo(context.Warrant.Epoch) > 0)
        {
            throw ResourceFailure.Of("disk-epoch",
                $"{path} was {(claim.State == ClaimState.Claimed ? "claimed" : "released")} at epoch {claim.Epoch} by {claim.Node}; this node has the older epoch {context.Warrant.Epoch}.",
                $"If the disk comes from a cluster that no longer exists, clear the claim: dd if=/dev/zero of={path} bs=512 seek=1 count=1 conv=notrunc,fsync");
        }
    }

    private async Task RefuseMountedAsync(DiskHeader header, string path, CancellationToken cancellationToken)
    {
        if (DiskResourceType.FindMount(path) is { } mount)
            throw ResourceFailure.Of("disk-mounted-elsewhere", $"{path} is already mounted on {mount.Target} of this node and is not managed by a role.", $"Unmount it: umount {mount.Target}");

        var uuid = header.Uuid.Length > 0 ? header.Uuid : await BlockDevices.UuidAsync(path, cancellationToken);
        if (uuid is not null && await context.Peers.WhoMountsAsync(uuid, cancellationToken) is { } elsewhere)
            throw ResourceFailure.Of("disk-mounted-elsewhere", $"The file system of {path} is mounted on {elsewhere.Target} of node {elsewhere.Node}.", $"Unmount it there: umount {elsewhere.Target}");
    }

    private async Task ClaimAsync(DiskHeader header, string path, ClaimState state, CancellationToken cancellationToken)
    {
        var whyNot = header.Claim is null ? "its file system leaves no room for one"
            : header.Claim is ClaimArea.Foreign ? "the claim area holds a boot loader or other data"
            : !BlockDevices.IsImage(path) && BlockDevices.LogicalBlockSize(path) != DiskClaim.Length ? "its blocks are larger than 512 bytes"
            : null;
        if (whyNot is not null)
        {
            Log.NoClaim(context.Logger, path, whyNot);
            return;
        }

        await _tools.WriteClaimAsync(new DiskClaim(context.Role.Name.Value, context.Warrant.Epoch, context.Node.Value, state), path, BlockDevices.IsImage(path), cancellationToken);
    }

    private async Task MountAsync(DiskHeader header, string path, string fileSystem, MountPlace place, CancellationToken cancellationToken)
    {
        if (!Directory.Exists(place.Target)) await _tools.MakeTargetAsync(place.Target, cancellationToken);

        var isImage = BlockDevices.IsImage(path);
        var device = isImage ? BlockDevices.LoopOf(path) ?? await _tools.AttachAsync(path, cancellationToken) : path;
        try
        {
            var when = context.Resource.Text("fsck") ?? "when-dirty";
            if (fileSystem.StartsWith("ext", StringComparison.Ordinal) && (when == "always" || (when == "when-dirty" && header.NeedsCheck)))
            {
                Log.Checking(context.Logger, device);
                await _tools.RepairAsync(device, evenWhenClean: when == "always", cancellationToken);
            }

            if (header.HasMountProtection) Log.SlowProtection(context.Logger, device);
            await context.Leash.MountAsync(new MountRequest(context.Unit, context.Warrant, device, place.Target, fileSystem, place.Options, place.Tag), cancellationToken)
                .AsEffectOf("disk-mount-failed", $"{device} could not be mounted on {place.Target}");
        }
        finally
        {
            // A mounted loop device detaches itself when it is unmounted, also when the leash does that alone; one that was
            // not mounted detaches now.
            if (isImage) await _tools.DetachAsync(device, CancellationToken.None);
        }
    }

    private async Task ReleaseAsync(CancellationToken cancellationToken)
    {
        if (await Attachment.FindAsync(cancellationToken) is not { } path) return;

        var header = ReadHeader(path);
        if (header.Claim is ClaimArea.Held { Claim: { State: ClaimState.Claimed } claim }
            && claim.Role == context.Role.Name.Value && claim.Node == context.Node.Value && claim.Epoch.CompareTo(context.Warrant.Epoch) <= 0)
        {
            await ClaimAsync(header, path, ClaimState.Released, cancellationToken);
        }
    }

    private string Options(string fileSystem)
    {
        var options = context.Resource.Text("options") ?? "";
        if (!fileSystem.StartsWith("ext", StringComparison.Ordinal) || options.Split(',').Any(option => option.StartsWith("errors=", StringComparison.Ordinal))) return options;

        return options.Length == 0 ? "errors=remount-ro" : $"{options},errors=remount-ro";
    }

    private async Task<DiskHeader> ReadHeaderWithUuidAsync(string path, CancellationToken cancellationToken)
    {
        var header = ReadHeader(path);
        return header.Uuid.Length > 0
            ? header
            : header with { Uuid = await BlockDevices.UuidAsync(path, cancellationToken) ?? "" };
    }

    private DiskHeader ReadHeader(string path)
    {
        try
        {
            return DiskHeader.Read(path);
        }
        catch (Win32Exception error)
        {
            throw ResourceFailure.Of("disk-missing", $"{error.Message} on node {context.Node}.", "Check 'lsblk --fs' and the kernel log on that node.", error);
        }
    }

    private static partial class Log // Event ids 3100-3199: resources.
    {
        [LoggerMessage(3130, LogLevel.Information, "Overwriting the claim on {Device} of another role, {Role} on {Node}")]
        public static partial void OtherRolesClaim(ILogger logger, string device, string role, string node);

        [LoggerMessage(3131, LogLevel.Warning, "{Device} is used without an on-disk claim: {Reason}. Only the lease and the leash prevent a stale owner from mounting it")]
        public static partial void NoClaim(ILogger logger, string device, string reason);

        [LoggerMessage(3132, LogLevel.Warning, "Checking the file system on {Device} before mounting it")]
        public static partial void Checking(ILogger logger, string device);

        [LoggerMessage(3133, LogLevel.Warning, "{Device} has multi-mount protection, which delays the mount by 20 to 45 s after a crash. The lease and the claim already protect it; disable it with 'tune2fs -O ^mmp'")]
        public static partial void SlowProtection(ILogger logger, string device);

        [LoggerMessage(3134, LogLevel.Warning, "The claim of {Unit} was not marked as released: {Reason}")]
        public static partial void ClaimLeft(ILogger logger, string unit, string reason);
    }
}
