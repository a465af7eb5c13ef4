using Holdfast.Linux.Fuse;
using Holdfast.Linux.Mounts;
using Holdfast.Linux.Native;
using Holdfast.Volumes.Server;

namespace Holdfast.Volumes.Client;

/// <summary>System calls of this process on its own mount, for the corrections that no notification can make.</summary>
/// <remarks>They wait for the mount's handlers, so they need threads that no handler waits for.</remarks>
internal static unsafe class OwnMount
{
    private const uint FuseHandleBytes = 12;
    private const uint FuseHandleType = 0x81; // FILEID_INO64_GEN
    private const int ForceSync = 0x2000; // AT_STATX_FORCE_SYNC
    private const int DontSync = 0x4000; // AT_STATX_DONT_SYNC
    private const int MaxRefreshes = 10;

    /// <summary>Returns false if the path is gone, or the kernel did not get the locks to move an entry.</summary>
    public static bool TryLookUp(this FuseMount mount, ReadOnlySpan<byte> path)
    {
        using var clone = DetachedMount.Clone(mount.Path); // Another mount could hide a part of the path.
        using var root = new BackingHandle(LibC.open(clone.Path, LibC.PathOnly | LibC.CloseOnExec));
        try
        {
            using var found = root.Find([.. path, 0]);
            return found is not null;
        }
        catch (FuseException)
        {
            return false;
        }
    }

    /// <summary>Makes the kernel fetch a file's attributes, and again if it has ignored them.</summary>
    /// <exception cref="FuseException">ESTALE means that the kernel or the server no longer has the file.</exception>
    public static void Refresh(this FuseMount mount, ulong node, uint generation)
    {
        var handle = stackalloc uint[] { FuseHandleBytes, FuseHandleType, (uint)(node >> 32), (uint)node, generation };
        using var root = new BackingHandle(LibC.open(mount.Path, LibC.Directory | LibC.CloseOnExec));
        using var file = new BackingHandle(
            LibC.open_by_handle_at(root.Number, (byte*)handle, LibC.PathOnly | LibC.CloseOnExec)
        );
        for (var count = 0; count < MaxRefreshes; count++)
        {
            if (Stat(file, ForceSync) == Stat(file, DontSync))
                return;
        }
    }

    private static (ulong Size, uint Mode, uint User, uint Group) Stat(BackingHandle file, int flags)
    {
        LibC.Statx status;
        byte empty = 0;
        BackingHandle.Check(LibC.statx(file.Number, &empty, LibC.AtEmptyPath | flags, LibC.BasicStats, &status));
        return (status.Size, status.Mode, status.User, status.Group);
    }
}
