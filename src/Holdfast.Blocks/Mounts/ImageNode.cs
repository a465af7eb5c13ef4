using Holdfast.Linux.Fuse;
using Holdfast.Protection.Images;

namespace Holdfast.Blocks.Mounts;

/// <summary>A volume image as one raw file. It exposes every file inside, so only the mounting user reads it.</summary>
internal sealed class ImageNode(UInt128 key, SnapshotRoot root, long length) : MountNode(key)
{
    // Programs such as cp look for holes only in a file that has fewer blocks than its size needs.
    public override FuseAttributes Attributes =>
        Synthetic(FileType | 0b100_000_000, root.Snapshot.Time, length) with
        {
            Blocks = Math.Max(length - 1, 0) / 512,
        };

    public override async ValueTask<IFileContent> OpenAsync(CancellationToken cancellationToken) =>
        new Content((await root.Source.FindImageAsync(root.Snapshot).WaitAsync(cancellationToken))!);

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
}
