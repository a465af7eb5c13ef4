using Holdfast.Linux.Native;
using Holdfast.Protection.Backups;
using Holdfast.Protection.Scanning;

namespace Holdfast.Protection.Databases.Files.Sqlite;

/// <summary>A temporary file without a name, so that even a crash leaves nothing behind.</summary>
internal sealed class ScratchFile(Descriptor file) : IDisposable
{
    private const int Unnamed = 0x400000 | LibC.Directory; // O_TMPFILE
    private const uint OwnerOnly = 0x180;

    private static readonly Lock Reserving = new();

    public IContent Content => new FileContent(file, FileStat.Of(file));

    /// <summary>Returns null if the file cannot be created, or would take more than half of the free space.</summary>
    public static ScratchFile? TryCreate(string directory, long bytes)
    {
        try
        {
            lock (Reserving)
            {
                if (new DriveInfo(directory).AvailableFreeSpace / 2 < bytes)
                    return null;
                var path = LinuxPath.Of(directory).Terminated;
                var file = Descriptor.OpenAt(LibC.AtCurrentDirectory, path, Unnamed | LibC.ReadWrite, OwnerOnly);
                _ = LibC.fallocate(file.Number, LibC.KeepSize, 0, bytes); // Not every file system can reserve.
                return new(file);
            }
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            return null;
        }
    }

    /// <summary>Lets the kernel copy or reflink a file. Returns false if it has become shorter.</summary>
    public bool TryCopyFrom(Descriptor source, long size, CancellationToken cancellationToken) =>
        FileExtents.TryCopy(source, file, 0, size, _ => cancellationToken.ThrowIfCancellationRequested());

    public void CopyFrom(IContent content, CancellationToken cancellationToken)
    {
        var buffer = new byte[64 * 1024];
        for (var offset = 0L; content.Read(buffer, offset) is > 0 and var read; offset += read)
        {
            cancellationToken.ThrowIfCancellationRequested();
            file.Write(buffer.AsSpan(0, read), offset);
        }
    }

    public void Dispose() => file.Dispose();
}
