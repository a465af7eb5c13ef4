using System.Globalization;
using System.Text;
using Holdfast.Linux.Fuse;
using Holdfast.Linux.Native;
using Microsoft.Win32.SafeHandles;

namespace Holdfast.Blocks.Hydration;

/// <summary>An open backing file. Its failures are answers to the request.</summary>
internal sealed unsafe class BackingHandle : SafeHandleMinusOneIsInvalid
{
    private const int DuplicateCloseOnExec = 1030;

    /// <param name="result">What the call that opened it returned.</param>
    public BackingHandle(int result)
        : base(ownsHandle: true) => SetHandle((int)Check(result));

    public int Number => IsClosed ? throw new FuseException(Errno.BadDescriptor) : (int)handle;

    /// <summary>Gets a path for the calls that take no <c>O_PATH</c> descriptor. It never follows a symlink.</summary>
    public byte[] Path =>
        Encoding.ASCII.GetBytes(string.Create(CultureInfo.InvariantCulture, $"/proc/self/fd/{Number}\0"));

    public static long Check(long result) => result >= 0 ? result : throw FuseException.Last();

    public BackingHandle Duplicate() => new(LibC.fcntl(Number, DuplicateCloseOnExec, 0));

    public BackingHandle Reopen(int flags)
    {
        fixed (byte* path = Path)
            return new(LibC.openat(LibC.AtCurrentDirectory, path, flags | LibC.CloseOnExec, 0));
    }

    public LibC.Statx Stat()
    {
        LibC.Statx stat;
        byte empty = 0;
        Check(LibC.statx(Number, &empty, LibC.AtEmptyPath, LibC.BasicStats, &stat));
        return stat;
    }

    public void SetMode(uint mode)
    {
        fixed (byte* path = Path)
            Check(LibC.fchmodat(LibC.AtCurrentDirectory, path, mode & 0xFFF, 0));
    }

    /// <summary>Fills the buffer, unless the file ends.</summary>
    public int Read(Span<byte> buffer, long offset)
    {
        var done = 0;
        fixed (byte* bytes = buffer)
        {
            for (var count = -1; count != 0 && done < buffer.Length; done += count)
                count = (int)Check(LibC.pread(Number, bytes + done, (nuint)(buffer.Length - done), offset + done));
        }

        return done;
    }

    public int Write(ReadOnlySpan<byte> data, long offset)
    {
        fixed (byte* bytes = data)
            return (int)Check(LibC.pwrite(Number, bytes, (nuint)data.Length, offset));
    }

    public void Sync(bool dataOnly) => Check(dataOnly ? LibC.fdatasync(Number) : LibC.fsync(Number));

    protected override bool ReleaseHandle() => LibC.close((int)handle) == 0;
}
