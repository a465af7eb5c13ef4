using System.Runtime.InteropServices;
using Holdfast.Linux.Native;

namespace Holdfast.Linux.Fuse;

/// <summary>What <c>stat</c> shows. The layout is that of <c>fuse_attr</c>.</summary>
[StructLayout(LayoutKind.Sequential, Size = 88)]
public record struct FuseAttributes
{
    public ulong Inode { get; set; }
    public long Size { get; set; }

    /// <summary>Gets or sets the allocated size in units of 512 bytes.</summary>
    public long Blocks { get; set; }
    public long AccessedSeconds { get; set; }
    public long ModifiedSeconds { get; set; }
    public long ChangedSeconds { get; set; }
    public uint AccessedNanoseconds { get; set; }
    public uint ModifiedNanoseconds { get; set; }
    public uint ChangedNanoseconds { get; set; }

    /// <summary>Gets or sets the file type and permissions, as in <c>st_mode</c>.</summary>
    public uint Mode { get; set; }
    public uint Links { get; set; }
    public uint User { get; set; }
    public uint Group { get; set; }

    /// <summary>Gets or sets a device file's number: the low 32 bits of a <c>dev_t</c>.</summary>
    public uint Device { get; set; }
    public uint BlockSize { get; set; }

    public readonly bool IsRegularFile => (Mode & 0xF000) == 0x8000;

    public readonly bool IsDirectory => (Mode & 0xF000) == 0x4000;

    public static FuseAttributes From(in LibC.Statx status) =>
        new()
        {
            Inode = status.Inode,
            Size = (long)status.Size,
            Blocks = (long)status.Blocks,
            AccessedSeconds = status.Accessed.Seconds,
            ModifiedSeconds = status.Modified.Seconds,
            ChangedSeconds = status.Changed.Seconds,
            AccessedNanoseconds = status.Accessed.Nanoseconds,
            ModifiedNanoseconds = status.Modified.Nanoseconds,
            ChangedNanoseconds = status.Changed.Nanoseconds,
            Mode = status.Mode,
            Links = status.Links,
            User = status.User,
            Group = status.Group,
            Device =
                (status.DeviceNumberMinor & 0xFF)
                | (status.DeviceNumberMajor << 8)
                | ((status.DeviceNumberMinor & ~0xFFu) << 12),
            BlockSize = status.BlockSize,
        };
}

/// <summary>Attributes, and how long the kernel may cache them.</summary>
public readonly record struct FuseStatus(FuseAttributes Attributes, TimeSpan Timeout);

/// <summary>The node behind a name. Each one that is returned counts as a lookup until it is forgotten.</summary>
/// <param name="Timeout">How long the kernel may cache the name.</param>
/// <param name="Generation">Must differ from earlier uses if a node ID is reused.</param>
public readonly record struct FuseEntry(ulong Node, FuseStatus Status, TimeSpan Timeout, ulong Generation = 0)
{
    /// <summary>Returns the answer to a lookup of a name that does not exist.</summary>
    public static FuseEntry Missing(TimeSpan timeout) => new(0, default, timeout);
}

/// <summary>An open file or directory. Later requests carry the handle.</summary>
public readonly record struct FuseOpened(ulong Handle, FuseCaching Caching = FuseCaching.None);

/// <summary>The <c>FOPEN_*</c> flags.</summary>
[Flags]
public enum FuseCaching
{
    /// <summary>Use the page cache, but drop what it holds of the file.</summary>
    None = 0,
    DirectIO = 1,
    KeepCache = 2,
    CacheDirectory = 8,

    /// <summary>A <c>close</c> sends no flush request. Before Linux 5.16, it is ignored.</summary>
    NoFlush = 32,

    /// <summary>Direct writes that do not extend the file may run at the same time. It needs Linux 6.2.</summary>
    ParallelWrites = 64,
}

/// <summary>What <c>statfs</c> shows. The layout is that of <c>fuse_kstatfs</c>.</summary>
[StructLayout(LayoutKind.Sequential, Size = 80)]
public readonly record struct FuseSpace(
    ulong Blocks,
    ulong FreeBlocks,
    ulong AvailableBlocks,
    ulong Files,
    ulong FreeFiles,
    uint BlockSize = 4096,
    uint MaxNameLength = 255,
    uint FragmentSize = 4096
);
