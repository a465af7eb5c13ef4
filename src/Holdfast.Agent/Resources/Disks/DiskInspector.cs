using System.ComponentModel;
using System.Globalization;
using Holdfast.Agent.Resources.Processes;
using Holdfast.Contracts.DisasterRecovery;
using Holdfast.Contracts.Disks;
using Holdfast.Linux.Files;
using Holdfast.Linux.Native;
using Microsoft.Win32.SafeHandles;

namespace Holdfast.Agent.Resources.Disks;

/// <summary>Reads the facts of a disk on this machine. It writes nothing.</summary>
public static class DiskInspector
{
    private const int EdgeBytes = 1 << 20;
    private const int Samples = 32;
    private const string ById = "/dev/disk/by-id";
    private static readonly TimeSpan ProbeLimit = TimeSpan.FromSeconds(20);
    private static readonly string[] StablePrefixes =
    [
        "dm-uuid-",
        "wwn-",
        "nvme-eui.",
        "nvme-uuid.",
        "md-uuid-",
        "virtio-",
        "scsi-",
        "ata-",
        "nvme-",
    ];

    /// <param name="device"><c>UUID=…</c>, a block device or an image file.</param>
    /// <exception cref="HoldfastException">Codes <c>disk.*</c>.</exception>
    public static async Task<DiskFacts> InspectAsync(string device, CancellationToken cancellationToken)
    {
        var path = await BlockDevices.ListAsync(device, cancellationToken) switch
        {
            [] => throw new HoldfastException(
                ErrorKind.NotFound,
                "disk.not-found",
                $"There is no device {device}.",
                "List the devices with 'lsblk --fs'."
            ),
            [var only] => only,
            var all when all.FindAll(BlockDevices.IsMounted) is [var mounted] => mounted,
            var all => throw new HoldfastException(
                ErrorKind.Conflict,
                "disk.ambiguous",
                $"{DiskClones.Describe(device, all)}.",
                "Detach the clone, or name the disk by its path."
            ),
        };
        try
        {
            var source = DiskSource.Parse(path);
            if (source is DiskSource.Replicated && ReadSecondary(path) is { } secondary)
                return secondary;

            // Such a link disappears with the file system.
            return await ReadAsync(source.IsNamedByContent ? BlockDevices.Resolve(path) : path, cancellationToken);
        }
        catch (Exception error)
            when (error is IOException or UnauthorizedAccessException or NotSupportedException or Win32Exception)
        {
            throw Unreadable(path, error.Message);
        }
    }

    /// <summary>The UUID of the ext or XFS file system that starts with these 4 KiB; null for anything else.</summary>
    public static string? UuidOf(ReadOnlySpan<byte> start) =>
        DiskHeader.Parse(start) is { FileSystem: not null } header ? header.Uuid : null;

    /// <summary>Makes the next reads come from the disk, which another node may have written since.</summary>
    public static void DropCache(string path)
    {
        var descriptor = LibC.open(path, LibC.CloseOnExec, 0);
        using var file = new SafeFileHandle(descriptor, ownsHandle: descriptor >= 0);
        if (descriptor < 0 || LibC.posix_fadvise(file, 0, 0, LibC.DropCachedPages) != 0)
            throw Unreadable(path, "it cannot be opened, or its cache cannot be dropped");
    }

    // A DRBD secondary is read-only and cannot be opened, but the device below it shows the same file system.
    private static DiskFacts? ReadSecondary(string path)
    {
        var sysfs = $"/sys/dev/block/{BlockNumberOf(path)}";
        if (Sysfs.Attribute(sysfs, "ro") != "1")
            return null;
        var header = Directory
            .GetFileSystemEntries($"{sysfs}/slaves")
            .Select(lower => DiskHeader.Read($"/dev/{Path.GetFileName(lower)}"))
            .FirstOrDefault(header => header.FileSystem is not null);
        return new(path, long.Parse(Sysfs.Attribute(sysfs, "size")!, CultureInfo.InvariantCulture) * 512)
        {
            Content = header?.FileSystem,
            Uuid = header?.Uuid,
            IsEncrypted = DiskEncryption.IsEncrypted(sysfs),
            SectorBytes = BlockDevices.LogicalBlockSize(path),
        };
    }

    private static async Task<DiskFacts> ReadAsync(string path, CancellationToken cancellationToken)
    {
        var number = BlockNumberOf(path);
        var sysfs = number is null ? null : $"/sys/dev/block/{number}";
        DropCache(path);
        var tags = await ProbeAsync(path, cancellationToken);
        using var file = File.OpenHandle(path, share: FileShare.ReadWrite);
        var bytes = Sysfs.Attribute(sysfs, "size") is { } sectors
            ? long.Parse(sectors, CultureInfo.InvariantCulture) * 512
            : RandomAccess.GetLength(file);
        var readError = FindReadError(file, bytes);
        return new(path, bytes)
        {
            StablePath = number is null ? null : FindStablePath(number),
            IsEncrypted = sysfs is not null && DiskEncryption.IsEncrypted(sysfs),
            Wwid = Sysfs.Attribute(sysfs, "dm/uuid")
                ?? Sysfs.Attribute(sysfs, "wwid")
                ?? Sysfs.Attribute(sysfs, "device/wwid"),
            Content = tags.GetValueOrDefault("TYPE")
                ?? (tags.TryGetValue("PTTYPE", out var table) ? $"a {table} partition table" : null),
            Uuid = tags.GetValueOrDefault("UUID") ?? tags.GetValueOrDefault("PTUUID"),
            Label = tags.GetValueOrDefault("LABEL"),
            ReadError = readError,
            SectorBytes = number is null ? null : BlockDevices.LogicalBlockSize(path),
            FileSystemSectorBytes = int.TryParse(tags.GetValueOrDefault("BLOCK_SIZE"), out var unit) ? unit : null,
            IsBlank = readError is null && IsZero(file, 0) && IsZero(file, Math.Max(0, bytes - EdgeBytes)),
            IsReadOnly = Sysfs.Attribute(sysfs, "ro") == "1",
            UsedBy = FindUser(path, number),
        };
    }

    private static async Task<Dictionary<string, string>> ProbeAsync(string path, CancellationToken cancellationToken)
    {
        var result = await Tool.RunAsync(
            "blkid",
            ["-p", "-o", "export", path],
            ProbeLimit,
            TimeProvider.System,
            cancellationToken
        );
        return result switch
        {
            { ExitCode: 0 } => result
                .Output.Split('\n')
                .Select(line => line.Split('=', 2))
                .Where(pair => pair.Length == 2)
                .DistinctBy(pair => pair[0])
                .ToDictionary(pair => pair[0], pair => Unescape(pair[1])),
            { ExitCode: 2 } => [],
            { ExitCode: 8 } => new() { ["TYPE"] = "several conflicting signatures" },
            _ => throw Unreadable(path, result?.Errors.Trim() ?? "blkid is not installed or did not respond"),
        };
    }

    private static string Unescape(string value) =>
        string.Join('\\', value.Split(@"\\").Select(part => part.Replace("\\", "", StringComparison.Ordinal)));

    private static string? FindUser(string path, string? number)
    {
        if (Linux.Mounts.MountTable.Read().FirstOrDefault(mount => mount.DeviceNumber == number) is { } mounted)
            return $"mounted on {mounted.Target}";
        if (number is null)
            return BlockDevices.LoopOf(path) is { } loop ? $"attached to {loop}" : null;

        // The kernel refuses this while any partition is mounted, or while swap, RAID or the device mapper holds it.
        var descriptor = LibC.open(path, LibC.Exclusive | LibC.CloseOnExec, 0);
        if (descriptor >= 0)
            new SafeFileHandle(descriptor, ownsHandle: true).Dispose();
        return descriptor < 0 && System.Runtime.InteropServices.Marshal.GetLastPInvokeError() == Errno.Busy
            ? "held by a mounted partition, swap, RAID, the device mapper or another program"
            : null;
    }

    private static string? FindStablePath(string number)
    {
        var links = Directory.Exists(ById) ? Directory.GetFiles(ById).Order(StringComparer.Ordinal).ToList() : [];
        return StablePrefixes
            .SelectMany(prefix => links.Where(link => link.StartsWith($"{ById}/{prefix}", StringComparison.Ordinal)))
            .FirstOrDefault(link => BlockDevices.NumberOf(link) == number);
    }

    // By the node itself, because a device file need not have the kernel's name.
    private static string? BlockNumberOf(string path) =>
        LibC.statx(LibC.AtCurrentDirectory, path, 0, LibC.BasicStats, out var stat) == 0 && stat.IsBlockDevice
            ? $"{stat.DeviceNumberMajor}:{stat.DeviceNumberMinor}"
            : null;

    private static string? FindReadError(SafeFileHandle file, long bytes)
    {
        var buffer = new byte[EdgeBytes];
        for (var sample = 0; sample <= Samples; sample++)
        {
            var offset = sample == Samples ? Math.Max(0, bytes - EdgeBytes) : bytes / Samples * sample;
            try
            {
                var length = sample is 0 or Samples ? EdgeBytes : 4096;
                for (var (done, read) = (0, 1); done < length && read > 0; done += read)
                    read = RandomAccess.Read(file, buffer.AsSpan(done, length - done), offset + done);
            }
            catch (IOException error) when (error.HResult == Errno.InputOutput)
            {
                return $"input/output error near byte {offset}";
            }
        }

        return null;
    }

    private static bool IsZero(SafeFileHandle file, long offset)
    {
        var buffer = new byte[EdgeBytes];
        return !buffer.AsSpan(0, RandomAccess.Read(file, buffer, offset)).ContainsAnyExcept((byte)0);
    }

    private static HoldfastException Unreadable(string path, string why) =>
        new(
            ErrorKind.Conflict,
            "disk.unreadable",
            $"{path} cannot be inspected: {why.TrimEnd('.')}.",
            "Run the command as root, and check the kernel log."
        );
}
