using System.ComponentModel;
using System.Runtime.InteropServices;
using System.Text;
using Holdfast.Linux.Native;
using Microsoft.Win32.SafeHandles;

namespace Holdfast.Agent.Rehearsals;

/// <summary>
/// A disk through which nothing can be written: a loop device over it that the kernel keeps read-only. To mount the disk itself read-only is not enough, because
/// ext then still deletes for good what was deleted while open. It reads past this node's cache, which may hold what the disk was before, and the kernel takes it away with its last user.
/// </summary>
internal sealed class ReadOnlyView : IDisposable
{
    private const nuint GetFree = 0x4C82, Configure = 0x4C0A, FlushBuffers = 0x1261;
    private const int ReadOnly = 0x80000; // O_RDONLY | O_CLOEXEC
    private const uint CharacterDevice = 0x2000, BlockDevice = 0x6000, Owner = 0x180; // S_IFCHR, S_IFBLK, 0600
    private const int LoopMajor = 7, ControlMajor = 10, ControlMinor = 237;
    private const int ConfigurationBytes = 304, FlagsAt = 60, NameAt = 64, NameBytes = 63; // struct loop_config with its struct loop_info64
    private const int KeptReadOnly = 1, GoesWithLastUser = 4, PastTheCache = 16;

    private readonly SafeFileHandle _loop;

    private ReadOnlyView(string path, SafeFileHandle loop) => (Path, _loop) = (path, loop);

    /// <summary>Gets its device.</summary>
    public string Path { get; }

    /// <summary>Makes one.</summary>
    /// <param name="device">The disk.</param>
    /// <param name="node">Where its device file is made: /dev has one only where the kernel or somebody else sees to that.</param>
    /// <exception cref="Win32Exception">The kernel refuses.</exception>
    public static unsafe ReadOnlyView Open(string device, string node)
    {
        MakeNode($"{node}-control", CharacterDevice, ControlMajor, ControlMinor);
        using var control = OpenFile($"{node}-control", ReadOnly);
        using var disk = OpenFile(device, ReadOnly);
        LibC.ioctl(disk, FlushBuffers, 0); // Should the kernel not be able to read past its cache here.
        var configuration = stackalloc byte[ConfigurationBytes];
        new Span<byte>(configuration, ConfigurationBytes).Clear();
        *(int*)configuration = (int)disk.DangerousGetHandle();
        *(int*)(configuration + FlagsAt) = KeptReadOnly | GoesWithLastUser | PastTheCache;
        Encoding.UTF8.GetBytes("holdfast-rehearsal", new Span<byte>(configuration + NameAt, NameBytes));
        while (true)
        {
            var number = LibC.ioctl(control, GetFree, 0);
            if (number < 0) throw Errno.Failure("There is no free loop device");
            MakeNode(node, BlockDevice, LoopMajor, number);
            var loop = OpenFile(node, ReadOnly);
            if (LibC.ioctl(loop, Configure, (nint)configuration) == 0) return new ReadOnlyView(node, loop);
            var error = Marshal.GetLastPInvokeError();
            loop.Dispose();
            if (error != Errno.Busy) throw new Win32Exception(error, $"Cannot attach {device} to a loop device: {Marshal.GetPInvokeErrorMessage(error)}"); // Busy: somebody else took it between the two calls.
        }
    }

    /// <summary>Lets go of it; while it is mounted it stays.</summary>
    public void Dispose() => _loop.Dispose();

    private static void MakeNode(string path, uint kind, int major, int minor)
    {
        File.Delete(path);
        if (LibC.mknod(path, kind | Owner, ((ulong)(minor >> 8) << 20) | (uint)(major << 8) | (byte)minor) != 0) throw Errno.Failure($"Cannot create {path}");
    }

    private static SafeFileHandle OpenFile(string path, int flags) =>
        LibC.open(path, flags) is var descriptor and >= 0 ? new SafeFileHandle(descriptor, ownsHandle: true) : throw Errno.Failure($"Cannot open {path}");
}
