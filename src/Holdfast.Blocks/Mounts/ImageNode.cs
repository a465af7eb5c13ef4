using Holdfast.Blocks.Devices;
using Holdfast.Blocks.Nbd;
using Holdfast.Linux.Fuse;
using Holdfast.Linux.Native;
using Holdfast.Protection.Images;

namespace Holdfast.Blocks.Mounts;

/// <summary>A guest's disk as one raw file. It exposes every file inside, so only the mounting user reads it.</summary>
internal sealed class ImageNode(UInt128 key, SnapshotRoot root, MountedImage image) : MountNode(key)
{
    // Programs such as cp look for holes only in a file that has fewer blocks than its size needs.
    public override FuseAttributes Attributes =>
        Synthetic(FileType | 0b100_000_000, root.Snapshot.Time, image.Length) with
        {
            Blocks = Math.Max(image.Length - 1, 0) / 512,
        };

    public override async ValueTask<IFileContent> OpenAsync(CancellationToken cancellationToken) =>
        image.Container is { } disk
            ? new DecodedContent(await root.Source.OpenAsync(disk, cancellationToken))
            : new Content(image.Reader);

    private sealed class Content(ImageReader reader) : IFileContent
    {
        public long Length => reader.Length;

        public ValueTask<int> ReadAsync(long offset, Memory<byte> buffer, CancellationToken cancellationToken) =>
            reader.ReadAsync(offset, buffer, cancellationToken);

        public async ValueTask<(long Length, bool IsHole)> GetExtentAsync(
            long offset,
            CancellationToken cancellationToken
        )
        {
            var extent = await reader.GetExtentAsync(offset, long.MaxValue, cancellationToken);
            return (extent.Length, extent.IsZero);
        }
    }

    // The device has reported the cause of a failure.
    private sealed class DecodedContent(ISparseImage disk) : IFileContent, IAsyncDisposable
    {
        public long Length => disk.Length;

        public async ValueTask<int> ReadAsync(long offset, Memory<byte> buffer, CancellationToken cancellationToken)
        {
            var count = (int)Math.Clamp(Length - offset, 0, buffer.Length);
            try
            {
                await disk.ReadAsync(offset, buffer[..count], cancellationToken);
                return count;
            }
            catch (BlockDeviceException)
            {
                throw new FuseException(Errno.InputOutput);
            }
        }

        public async ValueTask<(long Length, bool IsHole)> GetExtentAsync(
            long offset,
            CancellationToken cancellationToken
        )
        {
            try
            {
                return await disk.GetExtentAsync(offset, Length - offset, cancellationToken);
            }
            catch (BlockDeviceException)
            {
                throw new FuseException(Errno.InputOutput);
            }
        }

        public ValueTask DisposeAsync() => disk.DisposeAsync();
    }
}
