using System.ComponentModel;
using Holdfast.Linux.Native;
using Microsoft.Win32.SafeHandles;

namespace Holdfast.Linux.Mounts;

/// <summary>
/// The directory beneath a mount point, whether or not something is mounted on it. Its lock is the immutable attribute
/// of chattr(1), which refuses new entries even to root, but allows a mount.
/// </summary>
public sealed unsafe class MountPointDirectory : IDisposable
{
    private const uint GetFlags = 0x80086601; // FS_IOC_GETFLAGS
    private const uint SetFlags = 0x40086602; // FS_IOC_SETFLAGS
    private const int Immutable = 0x10; // FS_IMMUTABLE_FL and STATX_ATTR_IMMUTABLE
    private const int MountRoot = 0x2000; // STATX_ATTR_MOUNT_ROOT

    private readonly SafeFileHandle _handle;

    private MountPointDirectory(int descriptor) => _handle = new(descriptor, ownsHandle: true);

    public bool IsLocked => (AttributesOf(Descriptor) & Immutable) != 0;

    private int Descriptor => (int)_handle.DangerousGetHandle();

    /// <summary>Opens an absolute path without symbolic links. Needs root.</summary>
    /// <exception cref="Win32Exception">It is no directory, or the kernel refused.</exception>
    public static MountPointDirectory Open(string path)
    {
        // A mount can arrive at any moment, and its root must never be locked instead.
        using var parent = DetachedMount.Clone(Path.GetDirectoryName(path) ?? path);
        const int Flags = LibC.ReadOnly | LibC.Directory | LibC.NoFollow | LibC.CloseOnExec;
        var descriptor = LibC.open(Path.Join(parent.Path, Path.GetFileName(path)), Flags);
        if (descriptor < 0)
            throw Errno.Failure("Opening it failed");
        if ((AttributesOf(descriptor) & MountRoot) == 0)
            return new(descriptor);
        _ = LibC.close(descriptor);
        throw new Win32Exception(Errno.Busy, "A mount covers it");
    }

    /// <summary>Whether an open directory is locked and empty, as a mount point without its mount is.</summary>
    public static bool IsLockedAndEmpty(int descriptor) =>
        (AttributesOf(descriptor) & Immutable) != 0 && !NamesIn(descriptor).Any();

    public IEnumerable<string> EnumerateNames() => NamesIn(Descriptor);

    /// <exception cref="Win32Exception">The file system has no such attribute, or the kernel refused.</exception>
    public void SetLocked(bool isLocked)
    {
        if (IsLocked == isLocked)
            return;
        var flags = 0;
        if (LibC.ioctl(_handle, GetFlags, &flags) != 0)
            throw Errno.Failure("Reading its attributes failed");
        flags = isLocked ? flags | Immutable : flags & ~Immutable;
        if (LibC.ioctl(_handle, SetFlags, &flags) != 0)
            throw Errno.Failure("Changing its immutable attribute failed");
    }

    public void Dispose() => _handle.Dispose();

    private static IEnumerable<string> NamesIn(int descriptor) =>
        Directory.EnumerateFileSystemEntries($"/proc/self/fd/{descriptor}").Select(entry => Path.GetFileName(entry));

    private static ulong AttributesOf(int descriptor) =>
        LibC.statx(descriptor, "", LibC.AtEmptyPath, 0, out var status) == 0 ? status.Attributes : 0;
}
