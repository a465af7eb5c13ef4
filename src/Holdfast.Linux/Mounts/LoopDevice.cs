using System.ComponentModel;
using System.Runtime.InteropServices;
using Holdfast.Linux.Files;
using Holdfast.Linux.Native;
using Microsoft.Win32.SafeHandles;

namespace Holdfast.Linux.Mounts;

/// <summary>A loop device over a part of a file. The kernel releases it when its last user is gone.</summary>
public sealed class LoopDevice : IDisposable
{
    private const uint GetStatus = 0x4C05;
    private const uint Configure = 0x4C0A;
    private const uint GetFree = 0x4C82;
    private const uint AutoClearAndDirectIO = 4 | 16;
    private const int Direct = 0x4000;
    private const int Attempts = 64;

    private readonly SafeFileHandle _device;

    private LoopDevice(string path, SafeFileHandle device) => (Path, _device) = (path, device);

    public string Path { get; }

    /// <exception cref="Win32Exception">The kernel refused.</exception>
    public static unsafe LoopDevice Attach(string file, long offset, long length, int sectorSize = 512)
    {
        using var backing = Open(file, LibC.ReadWrite | Direct);
        using var control = Open("/dev/loop-control", LibC.ReadWrite);
        var configuration = new Configuration
        {
            File = (int)backing.DangerousGetHandle(),
            BlockSize = sectorSize,
            Offset = offset,
            SizeLimit = length,
            Flags = AutoClearAndDirectIO,
        };
        for (var attempt = 1; ; attempt++)
        {
            var number = LibC.ioctl(control, GetFree, 0);
            var path = number >= 0 ? $"/dev/loop{number}" : throw Errno.Failure("No loop device is free");
            var device = Open(path, LibC.ReadWrite);

            // udev skips a locked device. It would otherwise point /dev/disk/by-uuid of a live disk at its copy.
            var isLocked = AdvisoryLock.TryAcquire(device, path);
            if (isLocked && LibC.ioctl(device, Configure, &configuration) == 0)
                return new(path, device);

            var error = isLocked ? Errno.Failure(path) : new(Errno.WouldBlock, $"{path} is locked");
            device.Dispose();
            if (error.NativeErrorCode is not (Errno.Busy or Errno.WouldBlock) || attempt == Attempts)
                throw error;
            Thread.Sleep(attempt); // Another process is taking or probing this device.
        }
    }

    /// <summary>Tells whether a mount is on a loop device over a FUSE file of this name whose server is dead.</summary>
    public static unsafe bool IsOrphaned(MountedFileSystem mount, string fileName)
    {
        try
        {
            if (!File.ReadAllText($"/sys/dev/block/{mount.DeviceNumber}/loop/backing_file").Contains(fileName))
                return false;
            using var device = Open(mount.Device, LibC.ReadOnly);
            var status = stackalloc byte[232];
            return LibC.ioctl(device, GetStatus, status) != 0 && Marshal.GetLastPInvokeError() == Errno.NotConnected;
        }
        catch (Exception error) when (error is IOException or Win32Exception)
        {
            return false;
        }
    }

    public void Dispose() => _device.Dispose();

    private static SafeFileHandle Open(string path, int flags) =>
        LibC.open(path, flags | LibC.CloseOnExec) is >= 0 and var descriptor
            ? new(descriptor, ownsHandle: true)
            : throw Errno.Failure(path);

    // struct loop_config
    [StructLayout(LayoutKind.Explicit, Size = 304)]
    private struct Configuration
    {
        [FieldOffset(0)]
        public int File;

        [FieldOffset(4)]
        public int BlockSize;

        [FieldOffset(32)]
        public long Offset;

        [FieldOffset(40)]
        public long SizeLimit;

        [FieldOffset(60)]
        public uint Flags;
    }
}
