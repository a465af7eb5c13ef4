using System.Runtime.InteropServices;
using System.Text;
using Holdfast.Linux.Fuse;

namespace Holdfast.Volumes.Tests.Support;

/// <summary>An open file without the locks and buffers of .NET. A failure is a <see cref="FuseException"/>.</summary>
internal sealed unsafe partial class PosixFile(string path, int flags = LibC.ReadWrite | LibC.Create) : IDisposable
{
    public const int Append = 0x400;
    public const int DataSync = 0x1000;
    public const int Shared = 1;
    public const int Exclusive = 2;
    public const int Unlocked = 8;

    public BackingHandle Handle { get; } = new(LibC.open(path, flags | LibC.CloseOnExec, 0x1A4));

    public string Text => Encoding.ASCII.GetString(Read(0, 1 << 16));

    /// <summary>Returns the errno of a call, or 0.</summary>
    public static int ErrorOf(Action call)
    {
        try
        {
            call();
            return 0;
        }
        catch (FuseException error)
        {
            return error.Number;
        }
    }

    public static string TextOf(string path)
    {
        using var file = new PosixFile(path, LibC.ReadOnly);
        return file.Text;
    }

    public byte[] Read(long offset, int length)
    {
        var buffer = new byte[length];
        return buffer[..Handle.Read(buffer, offset)];
    }

    /// <summary>Reads through the page cache, without asking for the attributes first.</summary>
    public string Send(int length)
    {
        using var copy = new BackingHandle(memfd_create("copy", 1));
        var (offset, buffer) = (0L, new byte[length]);
        BackingHandle.Check(sendfile(copy.Number, Handle.Number, &offset, length));
        return Encoding.ASCII.GetString(buffer, 0, copy.Read(buffer, 0));
    }

    /// <summary>Reads through a new mapping, which is shared if the kernel allows that.</summary>
    public string Map(int length)
    {
        using var copy = new BackingHandle(memfd_create("copy", 1));
        var buffer = new byte[length];
        MappingProcess.Copy(Handle, copy, length);
        return Encoding.ASCII.GetString(buffer, 0, copy.Read(buffer, 0));
    }

    public void Write(string text, long offset = 0) =>
        Assert.Equal(text.Length, Handle.Write(Encoding.ASCII.GetBytes(text), offset));

    public void Sync() => Handle.Sync(dataOnly: false);

    /// <summary>Closes a duplicate of the descriptor, and throws if that fails.</summary>
    public void Flush() => BackingHandle.Check(LibC.close(dup(Handle.Number)));

    public bool Flock(int type, bool wait = false) => Succeeded(flock(Handle.Number, type | (wait ? 0 : 4)));

    /// <summary>Sets a lock of the open file description, or of the process. A length of 0 means to the end.</summary>
    public bool Lock(int type, long start = 0, long length = 0, bool wait = false, bool ofProcess = false)
    {
        var range = stackalloc long[] { LockType(type), start, length, 0 };
        return Succeeded(LibC.fcntl_lock(Handle.Number, (ofProcess ? 6 : 37) + (wait ? 1 : 0), range));
    }

    public (long Start, long Length)? FindConflict(int type, long start = 0, long length = 0)
    {
        var range = stackalloc long[] { LockType(type), start, length, 0 };
        BackingHandle.Check(LibC.fcntl_lock(Handle.Number, 36, range));
        return (short)range[0] == LockType(Unlocked) ? null : (range[1], range[2]);
    }

    public void Dispose() => Handle.Dispose();

    private static int LockType(int type) => type == Unlocked ? 2 : type - 1;

    private static bool Succeeded(int result) =>
        result == 0 || (Marshal.GetLastPInvokeError() == Errno.WouldBlock ? false : throw FuseException.Last());

    [LibraryImport("libc", SetLastError = true)]
    private static partial int dup(int file);

    [LibraryImport("libc", SetLastError = true)]
    private static partial int flock(int descriptor, int operation);

    [LibraryImport("libc", SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    private static partial int memfd_create(string name, uint flags);

    [LibraryImport("libc", SetLastError = true)]
    private static partial long sendfile(int to, int from, long* offset, long count);
}
