using Holdfast.Linux.Native;

namespace Holdfast.Protection.Scanning;

/// <summary>The result of statfs.</summary>
internal readonly record struct VolumeStat(uint Type, long TotalBytes, long FreeBytes)
{
    private const uint Ext4 = 0xEF53;
    private const uint Xfs = 0x58465342;
    private const uint Btrfs = 0x9123683E;
    private const uint Tmpfs = 0x01021994;
    private const uint Zfs = 0x2FC12FC1;
    private const uint F2fs = 0xF2F52010;
    private const uint Overlay = 0x794C7630;
    private const uint Proc = 0x9FA0;
    private const uint Fuse = 0x65735546;
    private const uint Nfs = 0x6969;
    private const uint Cifs = 0xFF534D42;
    private const uint Smb2 = 0xFE534D42;

    /// <summary>
    /// Gets whether it is a local POSIX file system: inode numbers are stable, leases reveal writers, and syncfs makes
    /// everything durable. None of that is assumed of network, FUSE and FAT file systems.
    /// </summary>
    public bool IsNative => Type is Ext4 or Xfs or Btrfs or Tmpfs or Zfs or F2fs or Overlay;

    /// <summary>Gets whether it is native and outlasts a reboot or a container.</summary>
    public bool IsLocalDisk => IsNative && Type is not (Tmpfs or Overlay);

    /// <summary>Gets whether different names are different files, unless a directory has the casefold flag.</summary>
    public bool IsCaseSensitive => IsNative && Type != Zfs;

    public bool IsSmb => Type is Cifs or Smb2;

    public bool IsShare => IsSmb || Type == Nfs;

    /// <summary>Gets whether it is FUSE, which syncfs does not reach.</summary>
    public bool IsFuse => Type == Fuse;

    public bool IsProc => Type == Proc;

    public static unsafe VolumeStat Of(Descriptor file)
    {
        var fields = stackalloc long[16]; // f_type, f_bsize, f_blocks, f_bfree, f_bavail, ...
        return LibC.fstatfs(file.Number, fields) == 0
            ? new((uint)fields[0], fields[1] * fields[2], fields[1] * fields[Environment.IsPrivilegedProcess ? 3 : 4])
            : throw LinuxError.Last("statfs");
    }
}
