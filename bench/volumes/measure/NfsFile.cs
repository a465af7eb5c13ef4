using System.Runtime.InteropServices;

namespace Holdfast.Bench.Volumes;

/// <summary>A file on an NFSv3 server, through libnfs 4 or 5. Writes are unstable until the commit.</summary>
internal sealed unsafe partial class NfsFile : IBenchFile
{
    private const string Library = "nfs";
    private const int ReadWrite = 2;

    private readonly nint _context;
    private readonly nint _file;

    // libnfs 6 has another order of parameters.
    static NfsFile() =>
        NativeLibrary.SetDllImportResolver(typeof(NfsFile).Assembly, (_, _, _) =>
            NativeLibrary.TryLoad("libnfs.so.14", out var five) ? five : NativeLibrary.Load("libnfs.so.13")
        );

    public NfsFile(Uri url)
    {
        _context = nfs_init_context();
        Check(nfs_mount(_context, url.Host, Path.GetDirectoryName(url.AbsolutePath)!));
        Check(nfs_open(_context, $"/{Path.GetFileName(url.AbsolutePath)}", ReadWrite, out _file));
    }

    public void Read(Span<byte> buffer, long offset)
    {
        fixed (byte* start = buffer)
            Check(nfs_pread(_context, _file, offset, buffer.Length, start), buffer.Length);
    }

    public void Write(ReadOnlySpan<byte> data, long offset)
    {
        fixed (byte* start = data)
            Check(nfs_pwrite(_context, _file, offset, data.Length, start), data.Length);
    }

    public void Sync() => Check(nfs_fsync(_context, _file));

    public void Dispose() => Check(nfs_close(_context, _file));

    private void Check(int result, int expected = 0)
    {
        if (result != expected)
            throw new IOException($"libnfs returned {result}: {Marshal.PtrToStringUTF8(nfs_get_error(_context))}");
    }

    [LibraryImport(Library)]
    private static partial nint nfs_init_context();

    [LibraryImport(Library)]
    private static partial nint nfs_get_error(nint context);

    [LibraryImport(Library, StringMarshalling = StringMarshalling.Utf8)]
    private static partial int nfs_mount(nint context, string server, string export);

    [LibraryImport(Library, StringMarshalling = StringMarshalling.Utf8)]
    private static partial int nfs_open(nint context, string path, int flags, out nint file);

    [LibraryImport(Library)]
    private static partial int nfs_pread(nint context, nint file, long offset, long count, byte* buffer);

    [LibraryImport(Library)]
    private static partial int nfs_pwrite(nint context, nint file, long offset, long count, byte* data);

    [LibraryImport(Library)]
    private static partial int nfs_fsync(nint context, nint file);

    [LibraryImport(Library)]
    private static partial int nfs_close(nint context, nint file);
}
