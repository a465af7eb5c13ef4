using System.Runtime.InteropServices;
using Holdfast.Linux.Fuse;
using Holdfast.Linux.Native;
using Microsoft.Win32.SafeHandles;
using static Holdfast.Linux.Fuse.BackingHandle;

namespace Holdfast.Volumes.Server;

/// <summary>System calls on one name in a directory. Names end in a zero. None follows a symlink.</summary>
internal static unsafe class DirectoryCalls
{
    public const uint RegularFile = 0x8000;

    /// <summary>Opens a name, by default only as a path, or returns null if it does not exist.</summary>
    public static BackingHandle? Find(this BackingHandle directory, byte[] name, int flags = LibC.PathOnly)
    {
        var how = new LibC.OpenHow
        {
            Flags = (ulong)(flags | LibC.NoFollow | LibC.CloseOnExec),
            Resolve = LibC.OpenHow.Beneath | LibC.OpenHow.NoSymbolicLinks | LibC.OpenHow.NoMountPoints,
        };
        fixed (byte* path = name)
        {
            var result = LibC.syscall(
                LibC.OpenHow.SystemCall,
                directory.Number,
                path,
                &how,
                (nuint)sizeof(LibC.OpenHow)
            );
            return result < 0 && Marshal.GetLastPInvokeError() == Errno.NoSuchFile ? null : new((int)result);
        }
    }

    /// <summary>Reads the next <c>linux_dirent64</c> records of an open directory.</summary>
    public static Span<byte> ReadRecords(this BackingHandle directory, Span<byte> buffer)
    {
        fixed (byte* start = buffer)
            return buffer[..(int)Check(LibC.getdents64(directory.Number, start, (nuint)buffer.Length))];
    }

    /// <summary>Tells whether a directory that is open as a path has only its two dot entries.</summary>
    public static bool IsEmpty(this BackingHandle located)
    {
        const int DotRecords = 48;
        using var directory = located.Reopen(LibC.Directory | LibC.NoAccessTime);
        return directory.ReadRecords(stackalloc byte[512]).Length <= DotRecords;
    }

    /// <summary>Tells whether a directory that is open as a path matches names in any case.</summary>
    public static bool IgnoresCase(this BackingHandle located)
    {
        const uint GetFlags = 0x80086601; // FS_IOC_GETFLAGS
        const int CaseFold = 0x40000000;
        using var directory = located.Reopen(LibC.Directory | LibC.NoAccessTime);
        using var borrowed = new SafeFileHandle(directory.Number, ownsHandle: false);
        var flags = 0L;
        return LibC.ioctl(borrowed, GetFlags, &flags) == 0 && (flags & CaseFold) != 0;
    }

    public static void MakeNode(this BackingHandle directory, byte[] name, uint mode, ulong device = 0)
    {
        fixed (byte* path = name)
            Check(LibC.mknodat(directory.Number, path, mode, device));
    }

    public static void MakeDirectory(this BackingHandle directory, byte[] name, uint mode)
    {
        fixed (byte* path = name)
            Check(LibC.mkdirat(directory.Number, path, mode));
    }

    public static void Symlink(this BackingHandle directory, byte[] name, ReadOnlySpan<byte> target)
    {
        fixed (
            byte* path = name,
                text = (byte[])[.. target, 0]
        )
            Check(LibC.symlinkat(text, directory.Number, path));
    }

    public static void Link(this BackingHandle directory, byte[] name, BackingHandle file)
    {
        byte empty = 0;
        fixed (byte* path = name)
            Check(LibC.linkat(file.Number, &empty, directory.Number, path, LibC.AtEmptyPath));
    }

    public static void Remove(this BackingHandle directory, byte[] name, int flags = 0)
    {
        fixed (byte* path = name)
            Check(LibC.unlinkat(directory.Number, path, flags));
    }

    public static void Rename(
        this BackingHandle directory,
        byte[] name,
        BackingHandle target,
        byte[] newName,
        int flags
    )
    {
        fixed (
            byte* from = name,
                to = newName
        )
            Check(LibC.renameat2(directory.Number, from, target.Number, to, (uint)flags));
    }
}
