using System.Runtime.InteropServices;
using Holdfast.Linux.Native;
using Microsoft.Win32.SafeHandles;

namespace Holdfast.Agent.Resources.Drbd.Evidence;

/// <summary>Reads a device past the page cache, which does not see what DRBD writes to it.</summary>
internal sealed class DirectReader : IDisposable
{
    private const int Alignment = 4096;
    private const int Direct = 0x4000;
    private const int SeekEnd = 2;

    private readonly SafeFileHandle _file;

    public DirectReader(string path)
    {
        var descriptor = LibC.open(path, Direct | LibC.CloseOnExec);
        if (descriptor < 0 && Marshal.GetLastPInvokeError() == Errno.InvalidArgument)
            descriptor = LibC.open(path, LibC.CloseOnExec); // An image on a file system without direct reads.
        _file = descriptor >= 0 ? new(descriptor, ownsHandle: true) : throw Errno.Failure($"Cannot open {path}");
    }

    public long Bytes => LibC.lseek(_file, 0, SeekEnd);

    /// <exception cref="IOException">The range cannot be read, or is not within the device.</exception>
    public unsafe byte[] Read(long offset, int length)
    {
        var skipped = (int)(offset % Alignment);
        var aligned = (skipped + length + Alignment - 1) / Alignment * Alignment;
        var memory = NativeMemory.AlignedAlloc((nuint)aligned, Alignment);
        try
        {
            var buffer = new Span<byte>(memory, aligned);
            return offset >= 0 && RandomAccess.Read(_file, buffer, offset - skipped) >= skipped + length
                ? buffer.Slice(skipped, length).ToArray()
                : throw new EndOfStreamException($"The device has no byte {offset + length}.");
        }
        finally
        {
            NativeMemory.AlignedFree(memory);
        }
    }

    public void Dispose() => _file.Dispose();
}
