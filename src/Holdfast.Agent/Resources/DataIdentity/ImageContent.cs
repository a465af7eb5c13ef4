using System.Buffers.Binary;
using System.Runtime.InteropServices;
using Holdfast.Linux.Native;
using Holdfast.Linux.Qemu;
using Microsoft.Win32.SafeHandles;

namespace Holdfast.Agent.Resources.DataIdentity;

/// <summary>
/// Tells a used disk image from a new one. Nothing in it can serve as an ID, because the guest owns it all.
/// </summary>
internal static class ImageContent
{
    private const int BlockBytes = 64 << 10;
    private const int ReadOnly = 0x800 | 0x80000; // O_RDONLY | O_NONBLOCK | O_CLOEXEC

    /// <summary>Returns false for a missing or blank image, and null if its start does not tell.</summary>
    /// <exception cref="IOException">It cannot be read.</exception>
    public static bool? HasData(string path)
    {
        // File.OpenHandle takes a lock, which can conflict with qemu's on a network file system.
        var descriptor = LibC.open(path, ReadOnly);
        if (descriptor < 0)
            return Marshal.GetLastPInvokeError() == Errno.NoSuchFile
                ? false
                : throw new IOException($"Cannot open {path}.");

        using var image = new SafeFileHandle(descriptor, ownsHandle: true);
        var start = Read(image, 0, BlockBytes);
        if (DiskImage.FromName(path).Format == DiskImage.Qcow2 && start.StartsWith("QFI"u8))
            return HasClusters(image, start);
        if (start.ContainsAnyExcept((byte)0))
            return true;
        var isHole =
            LibC.lseek(image, BlockBytes, LibC.SeekData) < 0 && Marshal.GetLastPInvokeError() == Errno.NoSuchAddress;
        return isHole ? false : null;
    }

    private static bool HasClusters(SafeFileHandle image, ReadOnlySpan<byte> header)
    {
        var hasBackingFile = BinaryPrimitives.ReadInt64BigEndian(header[8..]) != 0;
        var tableBytes = BinaryPrimitives.ReadUInt32BigEndian(header[36..]) * (long)sizeof(long);
        var tableOffset = BinaryPrimitives.ReadInt64BigEndian(header[40..]);
        return hasBackingFile
            || tableBytes > BlockBytes
            || tableOffset < 0
            || Read(image, tableOffset, (int)tableBytes).ContainsAnyExcept((byte)0);
    }

    private static ReadOnlySpan<byte> Read(SafeFileHandle image, long offset, int length)
    {
        var bytes = new byte[length];
        RandomAccess.Read(image, bytes, offset);
        return bytes;
    }
}
