using Holdfast.Linux.Native;
using Holdfast.Protection.Scanning;
using Holdfast.Sync.Model;

namespace Holdfast.Sync.Scanning;

/// <summary>The fields of a stat that reveal a change. The device is not one: a failover renumbers it.</summary>
internal readonly record struct StatIdentity(ulong Inode, long Size, long Modified, long Changed)
{
    /// <summary>Ignores the ctime, which a rename or a new link changes.</summary>
    public bool EqualsExceptCtime(StatIdentity other) => this with { Changed = other.Changed } == other;
}

/// <summary>The result of statx.</summary>
internal readonly struct DiskStat(in LibC.Statx stat)
{
    public const uint Fields = LibC.BasicStats | BirthTimeField;

    /// <summary>AT_STATX_FORCE_SYNC. A network client would otherwise hide other clients' changes for a minute.</summary>
    public const int Uncached = 0x2000;

    private const uint BirthTimeField = 0x800;
    private const ulong MountRootAttribute = 0x2000;

    public StatIdentity Identity { get; } =
        new(stat.Inode, (long)stat.Size, Nanoseconds(stat.Modified), Nanoseconds(stat.Changed));

    /// <summary>Gets the kind. Sockets, FIFOs and devices are <see cref="EntryKind.Excluded"/>.</summary>
    public EntryKind Kind { get; } =
        (stat.Mode & 0xF000) switch
        {
            0x8000 => EntryKind.File,
            0x4000 => EntryKind.Directory,
            0xA000 => EntryKind.Symlink,
            _ => EntryKind.Excluded,
        };

    public uint Mode { get; } = stat.Mode & 0xFFFu;

    public uint Uid { get; } = stat.User;

    public uint Gid { get; } = stat.Group;

    /// <summary>Gets the bytes that it takes on disk.</summary>
    public long Allocated { get; } = (long)stat.Blocks * 512;

    public uint Links { get; } = stat.Links;

    public ulong Device { get; } = FileStat.Number(stat.DeviceMajor, stat.DeviceMinor);

    /// <summary>Gets the major device number, which is 0 for a share.</summary>
    public uint DeviceMajor { get; } = stat.DeviceMajor;

    public uint DeviceMinor { get; } = stat.DeviceMinor;

    /// <summary>Gets the creation time, or 0 if the file system has none.</summary>
    public long Born { get; } = (stat.Mask & BirthTimeField) != 0 ? Nanoseconds(stat.Born) : 0;

    /// <summary>Gets a number that a copy does not share. It is stable only on native file systems.</summary>
    public long Fingerprint => (long)(Identity.Inode * 0x9E3779B97F4A7C15) ^ Born;

    public bool IsMountRoot { get; } = (stat.Attributes & MountRootAttribute) != 0;

    public static unsafe DiskStat Of(Descriptor file)
    {
        LibC.Statx result;
        byte empty = 0;
        return LibC.statx(file.Number, &empty, LibC.AtEmptyPath | Uncached, Fields, &result) == 0
            ? new(result)
            : throw LinuxError.Last("stat");
    }

    public bool IsSameFile(in DiskStat other) => Device == other.Device && Identity.Inode == other.Identity.Inode;

    // 64 bits of nanoseconds reach from 1678 to 2262.
    private static long Nanoseconds(LibC.StatxTime time) =>
        Math.Clamp(time.Seconds, -9_223_372_035, 9_223_372_035) * 1_000_000_000 + time.Nanoseconds;
}
