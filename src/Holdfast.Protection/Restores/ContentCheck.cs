using Holdfast.Protection.Images;
using Holdfast.Protection.Scanning;
using Holdfast.Vault.Blobs;

namespace Holdfast.Protection.Restores;

/// <summary>Compares files with blobs, by hash.</summary>
internal static class ContentCheck
{
    /// <summary>How many times in a row the blob at an index occurs, if it is all zeros; otherwise 1.</summary>
    public static int CountRun(
        IRestoreSource vault, IReadOnlyList<BlobId> content, int index, int length, CancellationToken cancellationToken)
    {
        var (id, end) = (content[index], index + 1);
        if (end == content.Count || content[end] != id || length is <= 0 or > ZeroBlobs.LongRun) return 1;
        if (vault.HashOf(id, cancellationToken) != ZeroBlobs.IdOf(length)) return 1;
        while (end < content.Count && content[end] == id) end++;
        return end - index;
    }

    /// <summary>The parts of a run (<see cref="CountRun"/>) that a file lacks. Its holes are not read.</summary>
    public static IEnumerable<(long Offset, int Count)> Differences(
        Descriptor file, long offset, PackedBlob blob, int count, BlobId hash, CancellationToken cancellationToken)
    {
        var (length, size) = (blob.ContentLength, count > 1 ? (long)FileStat.Of(file).Size : long.MaxValue);
        var buffer = BlobMemory.Rent(length);
        try
        {
            for (var done = 0L; done < count;)
            {
                cancellationToken.ThrowIfCancellationRequested();
                var at = offset + (done * length);
                if (at >= size)
                {
                    yield return (at, (int)(count - done));
                    break;
                }

                var holes = count > 1 ? ((file.NextData(at) ?? size) - at) / length : 0;
                if (holes <= 0 && !Has(file, at, blob, hash, buffer)) yield return (at, 1);
                done += Math.Max(holes, 1);
            }
        }
        finally
        {
            BlobMemory.Return(buffer);
        }
    }

    private static bool Has(Descriptor file, long offset, PackedBlob blob, BlobId hash, byte[] buffer)
    {
        var length = blob.ContentLength;
        for (var filled = 0; filled < length;)
        {
            var read = file.Read(buffer.AsSpan(filled, length - filled), offset + filled);
            if (read == 0) return false;
            filled += read;
        }

        return BlobId.Of(buffer.AsSpan(0, length)) == hash;
    }
}
