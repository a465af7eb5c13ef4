using Holdfast.Blocks.Devices;
using Holdfast.Linux.Fuse;
using Holdfast.Linux.Native;
using Microsoft.Win32.SafeHandles;

namespace Holdfast.Blocks.ImageFiles;

/// <summary>
/// A file system with one file: the image. Writes, which come from journal replay, go to an unlinked temporary file.
/// </summary>
internal sealed class ScratchImage(IBlockDevice image) : FuseFileSystem, IDisposable
{
    public const string FileName = "holdfast-image";

    private const int Sector = 512;
    private const ulong FileNode = 2;

    private readonly Lock _lock = new();
    private readonly Dictionary<long, long> _written = []; // From a sector to its offset in the scratch file.
    private readonly SafeFileHandle _scratch = CreateScratch();

    public override ValueTask<FuseEntry> LookupAsync(FuseRequest request, byte[] name) =>
        new(new FuseEntry(FileNode, StatusOf(FileNode), TimeSpan.FromDays(1)));

    public override ValueTask<FuseStatus> GetAttributesAsync(FuseRequest request, ulong? handle) =>
        new(StatusOf(request.Node));

    public override ValueTask ReadDirectoryAsync(
        FuseRequest request,
        ulong handle,
        long offset,
        FuseDirectoryBuffer entries
    ) => default;

    public override async ValueTask<int> ReadAsync(FuseRequest request, ulong handle, long offset, Memory<byte> buffer)
    {
        RequireAligned(offset);
        var count = (int)Math.Clamp(image.Length - offset, 0, buffer.Length);
        try
        {
            await image.ReadAsync(offset, buffer[..count], request.Stopping);
        }
        catch (BlockDeviceException)
        {
            throw new FuseException(Errno.InputOutput); // The device has reported the cause.
        }

        lock (_lock)
        {
            for (var at = 0; at < count && _written.Count > 0; at += Sector)
            {
                if (_written.TryGetValue((offset + at) / Sector, out var place))
                    RandomAccess.Read(_scratch, buffer.Span.Slice(at, Math.Min(Sector, count - at)), place);
            }
        }

        return count;
    }

    public override ValueTask<int> WriteAsync(FuseRequest request, FuseWrite write)
    {
        RequireAligned(write.Offset | (long)write.Data.Length);
        lock (_lock)
        {
            for (var at = 0; at < write.Data.Length; at += Sector)
            {
                var sector = (write.Offset + at) / Sector;
                var place = _written.GetValueOrDefault(sector, (long)_written.Count * Sector);
                RandomAccess.Write(_scratch, write.Data.Span.Slice(at, Sector), place);
                _written[sector] = place;
            }
        }

        return new(write.Data.Length);
    }

    public void Dispose() => _scratch.Dispose();

    private static void RequireAligned(long value)
    {
        if (value % Sector != 0)
            throw new FuseException(Errno.InvalidArgument);
    }

    private static SafeFileHandle CreateScratch()
    {
        try
        {
            var path = Path.GetTempFileName();
            var file = File.OpenHandle(path, FileMode.Open, FileAccess.ReadWrite);
            File.Delete(path);
            return file;
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            throw new HoldfastException(
                ErrorKind.Unavailable,
                "inside.no-scratch",
                $"No scratch file can be created in {Path.GetTempPath()}: {error.Message.TrimEnd('.')}.",
                "Set TMPDIR to a writable directory.",
                error
            );
        }
    }

    // Never cached: a failing stat is how a loop device shows that its server has died.
    private FuseStatus StatusOf(ulong node) =>
        new(
            new()
            {
                Inode = node,
                Links = 1,
                Mode = node == FileNode ? 0x8180u : 0x41C0u,
                Size = node == FileNode ? image.Length : 0,
            },
            TimeSpan.Zero
        );
}
