using System.Runtime.InteropServices;
using Holdfast.Linux.Fuse;
using Holdfast.Linux.Native;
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
