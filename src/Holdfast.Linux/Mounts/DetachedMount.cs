using System.ComponentModel;
using Holdfast.Linux.Native;

namespace Holdfast.Linux.Mounts;

/// <summary>
/// A mount that is in no directory. It ends with its last user, even if that is killed. Unless it is a clone, it is
/// <c>nosuid</c>, <c>nodev</c>, <c>noexec</c> and <c>nosymfollow</c>.
/// </summary>
public sealed class DetachedMount : IDisposable
{
    private const int OpenTreeCall = 428;
    private const int CloneTree = 1;
    private const int MoveMountCall = 429;
    private const int OpenCall = 430;
    private const int ConfigureCall = 431;
    private const int MountCall = 432;
    private const int CloseOnExec = 1;
    private const int SetFlag = 0;
    private const int SetString = 1;
    private const int CreateSuperblock = 6;
    private const int FromEmptyPath = 4;
    private const int Restricted = 2 | 4 | 8 | 0x200000; // MOUNT_ATTR_NOSUID, NODEV, NOEXEC and NOSYMFOLLOW

    private int _descriptor;

    private DetachedMount(int descriptor)
    {
        // /proc may belong to another PID namespace, where this process has another ID.
        _descriptor = descriptor;
        Path = $"/proc/{new FileInfo("/proc/self").LinkTarget}/fd/{descriptor}";
    }

    /// <summary>Gets a path to its root, for this and other processes.</summary>
    public string Path { get; }

    /// <summary>Mounts a file system. Each option, including the source, is a flag or <c>key=value</c>.</summary>
    /// <exception cref="Win32Exception">The kernel refused.</exception>
    public static DetachedMount Create(string type, IEnumerable<string> options, bool readOnly)
    {
        var context = Check(LibC.fsopen(OpenCall, type, CloseOnExec));
        try
        {
            foreach (var option in readOnly ? options.Append("ro") : options)
            {
                var parts = option.Split('=', 2);
                var value = parts.ElementAtOrDefault(1);
                Check(LibC.fsconfig(ConfigureCall, context, value is null ? SetFlag : SetString, parts[0], value, 0));
            }

            Check(LibC.fsconfig(ConfigureCall, context, CreateSuperblock, null, null, 0));
            return new(Check(LibC.fsmount(MountCall, context, CloseOnExec, Restricted | (readOnly ? 1 : 0))));
        }
        finally
        {
            _ = LibC.close(context);
        }

        int Check(nint result) => result >= 0 ? (int)result : throw Errno.Failure($"Mounting {type} failed");
    }

    /// <summary>Clones the mount on a directory, without the mounts below it: their mount points show instead.</summary>
    /// <exception cref="Win32Exception">The kernel refused.</exception>
    public static DetachedMount Clone(string directory) =>
        LibC.open_tree(OpenTreeCall, LibC.AtCurrentDirectory, directory, CloneTree | LibC.CloseOnExec)
            is >= 0
                and var tree
            ? new((int)tree)
            : throw Errno.Failure($"Cloning the mount on {directory} failed");

    /// <summary>Puts it on a directory, where it stays until it is unmounted.</summary>
    /// <exception cref="Win32Exception">The kernel refused.</exception>
    public void Attach(string directory)
    {
        if (LibC.move_mount(MoveMountCall, _descriptor, "", LibC.AtCurrentDirectory, directory, FromEmptyPath) != 0)
            throw Errno.Failure($"Mounting on {directory} failed");
    }

    /// <summary>Makes the file system on a directory read-only.</summary>
    /// <exception cref="Win32Exception">The kernel refused.</exception>
    public static void MakeReadOnly(string directory)
    {
        const ulong Flags = LibC.MS_REMOUNT | LibC.MS_RDONLY | LibC.MS_NOSUID | LibC.MS_NODEV | LibC.MS_NOEXEC;
        if (LibC.mount("", directory, null, Flags, null) != 0)
            throw Errno.Failure($"Remounting {directory} failed");
    }

    /// <summary>Takes a mount, with those below it, off its directory, if it is still the topmost there.</summary>
    public static bool TryDetach(MountedFileSystem mount) =>
        MountTable.Read().LastOrDefault(other => other.Target == mount.Target) == mount
        && LibC.umount2(mount.Target, LibC.MNT_DETACH | LibC.UMOUNT_NOFOLLOW) == 0;

    public void Dispose()
    {
        if (Interlocked.Exchange(ref _descriptor, -1) is >= 0 and var descriptor)
            _ = LibC.close(descriptor);
    }
}
