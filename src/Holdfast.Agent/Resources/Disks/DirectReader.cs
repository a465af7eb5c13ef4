using System.ComponentModel;
using System.Runtime.InteropServices;
using Holdfast.Linux.Native;
using Microsoft.Win32.SafeHandles;

namespace Holdfast.Agent.Resources.Disks;

/// <summary>Reads a device past the page cache, which does not see what another node or DRBD writes to it.</summary>
internal sealed class DirectReader : IDisposable
{
    private const int Alignment = 4096;
    private const int Direct = 0x4000;

    private readonly string _path;
    private readonly SafeFileHandle _file;

    /// <exception cref="Win32Exception">It cannot be opened.</exception>
    public DirectReader(string path) => (_path, _file) = (path, Open(path, Direct));

    public long Bytes => LibC.lseek(_file, 0, LibC.SeekEnd);

    /// <exception cref="IOException">The range is not within the device.</exception>
    /// <exception cref="Win32Exception">It cannot be read.</exception>
    public byte[] Read(long offset, int length)
    {
        var data = new byte[length];
        return offset >= 0 && Read(offset, data) == length
            ? data
            : throw new EndOfStreamException($"The device has no byte {offset + length}.");
    }

    /// <summary>Returns the number of bytes read, which is smaller at the end of the device.</summary>
    /// <exception cref="Win32Exception">It cannot be read.</exception>
    public unsafe int Read(long offset, Span<byte> data)
    {
        var skipped = (int)(offset % Alignment);
        var aligned = (nuint)((skipped + data.Length + Alignment - 1) / Alignment * Alignment);
        var memory = (byte*)NativeMemory.AlignedAlloc(aligned, Alignment);
        try
        {
            var read = LibC.pread((int)_file.DangerousGetHandle(), memory, aligned, offset - skipped);
            if (read < 0 && Marshal.GetLastPInvokeError() == Errno.InvalidArgument)
            {
                using var buffered = Open(_path, 0);
                read = LibC.pread((int)buffered.DangerousGetHandle(), memory, aligned, offset - skipped);
            }

            if (read < 0)
                throw Errno.Failure($"Cannot read {_path}");
            var count = Math.Clamp((int)read - skipped, 0, data.Length);
            new Span<byte>(memory + skipped, count).CopyTo(data);
            return count;
        }
        finally
        {
            NativeMemory.AlignedFree(memory);
        }
    }

    public void Dispose() => _file.Dispose();

    // An image may be on a file system without direct reads.
    private static SafeFileHandle Open(string path, int flags)
    {
        var descriptor = LibC.open(path, flags | LibC.CloseOnExec);
        if (descriptor < 0 && Marshal.GetLastPInvokeError() == Errno.InvalidArgument)
            descriptor = LibC.open(path, LibC.CloseOnExec);
        return descriptor >= 0 ? new(descriptor, ownsHandle: true) : throw Errno.Failure($"Cannot open {path}");
    }
}
