using System.Text.Json;
using System.Text.Json.Serialization;
using Holdfast.Protection.VolumeSnapshots;

namespace Holdfast.Protection.Machines;

/// <summary><c>machine.json</c>: what a recovery must know about a machine, besides its files.</summary>
public sealed record MachineDescription
{
    /// <summary>The version of a backup with a <see cref="RecoveryKey"/>. An earlier release would restore a node without keys.</summary>
    public const int NewestVersion = 2;

    /// <summary>The version of every other backup, so that earlier releases and their recovery media can restore it.</summary>
    public const int UnsealedVersion = 1;

    public required int Version { get; init; }

    public required string Hostname { get; init; }

    /// <summary>Gets the processor architecture as .NET names it, such as <c>X64</c>.</summary>
    public required string Architecture { get; init; }

    public required bool Uefi { get; init; }

    /// <summary>Gets the release of the running kernel, which names its image and initrd in <c>/boot</c>.</summary>
    public required string KernelRelease { get; init; }

    public required string KernelCommandLine { get; init; }

    /// <summary>Gets the machine's place in a cluster; null if it has none.</summary>
    public MachineNode? Node { get; init; }

    /// <summary>Gets the fingerprint of the recovery key that the node's secrets are sealed to; null if they are plain files.</summary>
    public string? RecoveryKey { get; init; }

    public required IReadOnlyList<MachineDevice> Devices { get; init; }

    /// <summary>Gets the file systems whose files are in the snapshot.</summary>
    public required IReadOnlyList<MachineVolume> Volumes { get; init; }

    public required IReadOnlyList<ExcludedMount> Excluded { get; init; }

    /// <summary>Gets the disks of the cluster's roles, which no recovery of this machine may overwrite.</summary>
    public required IReadOnlyList<SharedDisk> SharedDisks { get; init; }

    public required IReadOnlyList<MachineInterface> Interfaces { get; init; }

    /// <summary>Gets why the snapshot lacks a usable disk layout; null if it has one.</summary>
    public string? LayoutProblem { get; init; }

    /// <exception cref="HoldfastException"><c>machine.damaged</c> or <c>machine.too-new</c>.</exception>
    public static MachineDescription Parse(ReadOnlyMemory<byte> json)
    {
        try
        {
            // The version is read alone, because a later one may have another shape.
            var version = JsonSerializer.Deserialize(json.Span, MachineJson.Default.Versioned)?.Version;
            return version > NewestVersion
                ? throw new HoldfastException(
                    ErrorKind.Conflict,
                    "machine.too-new",
                    $"The machine backup has format version {version}; this release supports {NewestVersion}.",
                    "Use a newer release of Holdfast."
                )
                : JsonSerializer.Deserialize(json.Span, MachineJson.Default.MachineDescription)
                    ?? throw new JsonException("It is empty.");
        }
        catch (JsonException error)
        {
            throw MachineSnapshot.Damaged($"its machine.json is malformed: {error.Message.TrimEnd('.')}");
        }
    }

    /// <summary>Returns where block devices are mounted that are not in the backup, and that no recovery creates.</summary>
    public IEnumerable<string> MountsOfOtherDevices() =>
        from mount in Excluded
        where mount.Device.StartsWith("/dev/", StringComparison.Ordinal)
        where Volumes.All(volume => volume.Device != mount.Device)
        select mount.MountPoint;

    /// <summary>Returns the devices whose data is not in the backup only because they were not mounted.</summary>
    public IEnumerable<MachineDevice> UnmountedDevices()
    {
        var mounted = Volumes
            .Select(volume => volume.Device)
            .Concat(Excluded.Select(mount => mount.Device))
            .ToHashSet();

        // An LVM snapshot, and each device of a btrfs file system, has the UUID of the mounted one.
        var known = Devices
            .Where(device => mounted.Contains(device.Path))
            .Select(device => device.Uuid)
            .Concat(Volumes.Select(volume => volume.Uuid))
            .Concat(SharedDisks.SelectMany(disk => disk.Identifiers))
            .OfType<string>()
            .ToHashSet(StringComparer.OrdinalIgnoreCase);
        return from device in Devices
            where device is { FileSystem: not (null or "swap"), Type: not ("loop" or "rom") }
            where !mounted.Contains(device.Path) && !known.Contains(device.Uuid ?? "")
            where !Devices.Any(other => other.Parents.Contains(device.Path))
            select device;
    }

    public byte[] ToJson() => JsonSerializer.SerializeToUtf8Bytes(this, MachineJson.Default.MachineDescription);

    internal sealed record Versioned(int Version);
}

/// <summary>A disk, partition, logical volume or other block device.</summary>
/// <param name="Type">As <c>lsblk</c> names it: disk, part, lvm, crypt, raid1 …</param>
/// <param name="Parents">The paths of the devices that it lies on.</param>
public sealed record MachineDevice(string Path, string Type, long Bytes, IReadOnlyList<string> Parents)
{
    public long StartSector { get; init; }

    public string? FileSystem { get; init; }

    public string? Uuid { get; init; }

    public string? Label { get; init; }

    public string? PartitionUuid { get; init; }

    public string? PartitionType { get; init; }

    public string? Serial { get; init; }

    public string? Wwn { get; init; }
}

public sealed record MachineVolume(string MountPoint, string Device, string FileSystem, long TotalBytes, long UsedBytes)
{
    public string? Uuid { get; init; }

    /// <summary>Gets the kind of volume snapshot that was read; <see cref="SnapshotKind.None"/> for live files.</summary>
    public SnapshotKind HeldBy { get; init; } = SnapshotKind.None;
}

/// <summary>A mounted file system whose files are not in the snapshot.</summary>
public sealed record ExcludedMount(string MountPoint, string Device, string Reason);

/// <param name="Addresses">With their prefix lengths.</param>
public sealed record MachineInterface(string Name, string Mac, bool Physical, IReadOnlyList<string> Addresses);

[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase,
    DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull,
    RespectNullableAnnotations = true,
    RespectRequiredConstructorParameters = true,
    UseStringEnumConverter = true,
    WriteIndented = true
)]
[JsonSerializable(typeof(MachineDescription))]
[JsonSerializable(typeof(MachineDescription.Versioned))]
[JsonSerializable(typeof(MachineNode.IdentityFile))]
internal sealed partial class MachineJson : JsonSerializerContext;
