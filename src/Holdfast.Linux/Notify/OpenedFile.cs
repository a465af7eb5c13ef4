using System.Globalization;
using System.Text;
using Holdfast.Linux.Files;
using Holdfast.Linux.Native;

namespace Holdfast.Linux.Notify;

/// <summary>A read-only descriptor of a file that some process is opening.</summary>
public sealed unsafe class OpenedFile : IDisposable
{
    private const int DuplicateCloseOnExec = 1030; // F_DUPFD_CLOEXEC
    private const int MaxHandleLength = 128;

    internal OpenedFile(int descriptor, int processId)
    {
        (Descriptor, ProcessId) = (descriptor, processId);
        _ = LibC.statx(descriptor, "", LibC.AtEmptyPath, LibC.BasicStats, out var status);
        (Device, Inode, IsEmpty) = (OpenDirectory.DeviceOf(status), status.Inode, status.Size == 0);
    }

    /// <summary>Gets the opener, or 0 if it is outside this PID namespace.</summary>
    public int ProcessId { get; }

    public ulong Device { get; }

    public ulong Inode { get; }

    /// <summary>Gets whether the file was empty. It has been created by then, but not yet truncated.</summary>
    public bool IsEmpty { get; }

    internal int Descriptor { get; private set; }

    public bool IsSameFile(OpenedFile other) => (Device, Inode) == (other.Device, other.Inode);

    /// <summary>Whether any process has the file open or mapped for writing, or waits at the gate to do so.</summary>
    /// <remarks>The kernel counts a writer before it asks the gate, and then refuses a read lease.</remarks>
    public bool HasWriters() => FileLease.HasWriters(Descriptor);

    /// <summary>Whether the kernel has the leases that <see cref="HasWriters"/> needs.</summary>
    internal static bool AreLeasesEnabled() =>
        File.Exists("/proc/sys/fs/leases-enable") && File.ReadAllText("/proc/sys/fs/leases-enable").Trim() != "0";

    /// <summary>Returns the file's current path relative to a directory, or null if it is not beneath it.</summary>
    public byte[]? PathBeneath(OpenDirectory root)
    {
        if (Relative(root, Descriptor) is { } path)
            return path;

        // The opener may have used another mount of the directory. A file handle leads to the name in ours.
        var handle = stackalloc byte[8 + MaxHandleLength];
        *(int*)handle = MaxHandleLength;
        int mount;
        byte emptyPath = 0;
        if (LibC.name_to_handle_at(Descriptor, &emptyPath, handle, &mount, LibC.AtEmptyPath) != 0)
            return null;
        var reopened = LibC.open_by_handle_at(root.Descriptor, handle, LibC.PathOnly | LibC.CloseOnExec);
        if (reopened < 0)
            return null;
        var found = Relative(root, reopened);
        _ = LibC.close(reopened);
        return found;
    }

    /// <summary>Returns another descriptor of the file, or null if there is none left.</summary>
    public OpenedFile? Duplicate() =>
        LibC.fcntl(Descriptor, DuplicateCloseOnExec, 0) is >= 0 and var fd ? new(fd, ProcessId) : null;

    public void Dispose()
    {
        if (Descriptor >= 0)
            _ = LibC.close(Descriptor);
        Descriptor = -1;
    }

    private static ReadOnlySpan<byte> PathOf(int descriptor, Span<byte> buffer)
    {
        var link = string.Create(CultureInfo.InvariantCulture, $"/proc/self/fd/{descriptor}\0");
        fixed (byte* name = Encoding.ASCII.GetBytes(link))
        fixed (byte* target = buffer)
            return buffer[..(int)Math.Max(LibC.readlink(name, target, (nuint)buffer.Length), 0)];
    }

    private byte[]? Relative(OpenDirectory root, int descriptor)
    {
        var prefix = PathOf(root.Descriptor, stackalloc byte[4096]).TrimEnd((byte)'/');
        var full = PathOf(descriptor, stackalloc byte[4096]);
        if (full.Length <= prefix.Length + 1 || !full.StartsWith(prefix) || full[prefix.Length] != '/')
            return null;

        // The text may come from another mount namespace or end in " (deleted)".
        var path = full[(prefix.Length + 1)..];
        LibC.Statx status;
        fixed (byte* name = (byte[])[.. path, 0])
        {
            if (LibC.statx(root.Descriptor, name, LibC.AtNoFollow, LibC.BasicStats, &status) != 0)
                return null;
        }

        return (OpenDirectory.DeviceOf(status), status.Inode) == (Device, Inode) ? path.ToArray() : null;
    }
}
