using Holdfast.Linux.Native;
using Holdfast.Vault.Trees;

namespace Holdfast.Protection.Scanning;

/// <summary>What Linux knows of a file.</summary>
internal readonly unsafe struct FileStat
{
    // Where Number puts the major number, which is 0 where there is no device.
    private const ulong MajorBits = 0xFFFF_F000_000F_FF00;

    private FileStat(in LibC.Statx stat)
    {
        Mode = stat.Mode;
        Size = stat.Size;
        Blocks = stat.Blocks;
        Inode = stat.Inode;
        Links = stat.Links;
        Uid = stat.User;
        Gid = stat.Group;
        Device = Number(stat.DeviceMajor, stat.DeviceMinor);
        DeviceNumber = Number(stat.DeviceNumberMajor, stat.DeviceNumberMinor);
        Modified = (stat.Modified.Seconds, (int)stat.Modified.Nanoseconds);
        Changed = (stat.Changed.Seconds, (int)stat.Changed.Nanoseconds);
        Accessed = (stat.Accessed.Seconds, (int)stat.Accessed.Nanoseconds);
    }

    public uint Mode { get; }

    public ulong Size { get; init; }

    /// <summary>Gets how many 512-byte blocks it takes.</summary>
    public ulong Blocks { get; }

    public ulong Inode { get; private init; }

    public uint Links { get; private init; }

    public uint Uid { get; }

    public uint Gid { get; }

    public ulong Device { get; }

    public ulong DeviceNumber { get; }

    public (long Seconds, int Nanoseconds) Modified { get; private init; }

    public (long Seconds, int Nanoseconds) Changed { get; private init; }

    public (long Seconds, int Nanoseconds) Accessed { get; }

    public NodeType Type => NodeMode.TypeOf(Mode);

    /// <summary>Gets whether some of it takes no room.</summary>
    public bool IsSparse => Blocks * 512 < Size;

    /// <summary>Gets whether its file system is on a disk of this machine. Not so are those of file servers, and some of ours that have no device of their own (btrfs, overlays, memory).</summary>
    public bool IsOnDisk => (Device & MajorBits) != 0;

    /// <summary>Asks about a path; a symbolic link at its end is the thing asked about unless followed.</summary>
    /// <exception cref="LinuxError">There is none, or it may not be asked about.</exception>
    public static FileStat Of(LinuxPath path, bool follow = false) => Of(LibC.AtCurrentDirectory, path.Terminated, follow);

    /// <summary>Asks about something in a directory.</summary>
    public static FileStat Of(int directory, ReadOnlySpan<byte> terminatedName, bool follow = false)
    {
        LibC.Statx stat;
        fixed (byte* bytes = terminatedName)
        {
            return LibC.statx(directory, bytes, follow ? 0 : LibC.AtNoFollow, LibC.BasicStats, &stat) == 0 ? new FileStat(stat) : throw LinuxError.Last("lstat");
        }
    }

    /// <summary>Asks about an open file.</summary>
    public static FileStat Of(Descriptor file)
    {
        LibC.Statx stat;
        byte empty = 0;
        return LibC.statx(file.Number, &empty, LibC.AtEmptyPath, LibC.BasicStats, &stat) == 0 ? new FileStat(stat) : throw LinuxError.Last("fstat");
    }

    /// <summary>Which mount an open file is on; of a kernel that cannot say that, which device.</summary>
    public static ulong MountOf(Descriptor file)
    {
        LibC.Statx stat;
        byte empty = 0;
        if (LibC.statx(file.Number, &empty, LibC.AtEmptyPath, LibC.MountStat, &stat) != 0) throw LinuxError.Last("fstat");
        return (stat.Mask & LibC.MountStat) != 0 ? stat.Mount : Number(stat.DeviceMajor, stat.DeviceMinor);
    }

    /// <summary>Whether nothing says that the content changed between the two.</summary>
    public bool IsSameContent(in FileStat other) =>
        Size == other.Size && Modified == other.Modified && Changed == other.Changed && Inode == other.Inode && Device == other.Device;

    /// <summary>Describes this file with a log applied. Without an inode, it never passes for the file itself.</summary>
    public FileStat MergedWith(in FileStat log, ulong size) =>
        this with
        {
            Size = size,
            Inode = 0,
            Links = 1,
            Modified = log.Modified.CompareTo(Modified) > 0 ? log.Modified : Modified,
            Changed = log.Changed.CompareTo(Changed) > 0 ? log.Changed : Changed,
        };

    // As glibc's makedev has it, which is what st_dev shows.
    public static ulong Number(uint major, uint minor) =>
        (minor & 0xFF) | ((major & 0xFFFUL) << 8) | ((ulong)(minor & 0xFFFFFF00) << 12) | ((ulong)(major & 0xFFFFF000) << 32);
}
