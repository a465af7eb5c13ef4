using Holdfast.Protection.Images;
using Holdfast.Vault.Blobs;

namespace Holdfast.Blocks.Mounts;

/// <summary>A backed-up file.</summary>
/// <param name="offsets">Where each blob starts, then the length of the file.</param>
internal sealed class StoredFileContent(MountSource source, IReadOnlyList<BlobId> blobs, long[] offsets) : IFileContent
{
    private readonly ReadAhead _readAhead = new(8 << 20);

    public long Length => offsets[^1];

    public async ValueTask<int> ReadAsync(long offset, Memory<byte> buffer, CancellationToken cancellationToken)
    {
        var wanted = (int)Math.Clamp(Length - offset, 0, buffer.Length);
        var (start, end) = _readAhead.After(offset, wanted);
        for (var next = BlobAt(start); start < end && next < blobs.Count && offsets[next] < end; next++)
            _ = source.LoadBlobAsync(blobs[next]);

        for (int done = 0, blob = BlobAt(offset); done < wanted; blob++)
        {
            var content = await source.LoadBlobAsync(blobs[blob]).WaitAsync(cancellationToken);
            var count = (int)Math.Min(offsets[blob + 1] - offset - done, wanted - done);
            content.AsMemory((int)(offset + done - offsets[blob]), count).CopyTo(buffer[done..]);
            done += count;
        }

        return wanted;
    }

    public ValueTask<(long Length, bool IsHole)> GetExtentAsync(long offset, CancellationToken cancellationToken) =>
        new((Length - offset, false));

    private int BlobAt(long offset)
    {
        var found = Array.BinarySearch(offsets, offset);
        return found < 0 ? ~found - 1 : found;
    }
}
