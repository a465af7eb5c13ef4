using System.Security.Cryptography;
using Holdfast.Protection.Scanning;
using Holdfast.Vault.Blobs;

namespace Holdfast.Sync.Deltas;

/// <summary>
/// A file's hash: up to 1 MiB its SHA-256, and above that the SHA-256 of the SHA-256s of its 1 MiB segments, so that
/// holes cost almost nothing.
/// </summary>
internal sealed class ContentDigest : IDisposable
{
    public const int SegmentLength = 1 << 20;

    private static readonly Lazy<byte[]> Zeros = new(() => new byte[SegmentLength]);
    private static readonly Lazy<byte[]> ZerosHash = new(() => SHA256.HashData(Zeros.Value));

    private readonly IncrementalHash _segment = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
    private readonly IncrementalHash _segments = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
    private int _filled;

    public long Length { get; private set; }

    /// <summary>Returns null if the file is shorter than expected.</summary>
    public static BlobId? Of(Descriptor file, long size, CancellationToken cancellationToken)
    {
        using var digest = new ContentDigest();
        return digest.TryAppend(file, size, cancellationToken) ? digest.Finish() : null;
    }

    /// <summary>Reads a file from <see cref="Length"/> up to an offset. Returns false if it ends first.</summary>
    public bool TryAppend(Descriptor file, long until, CancellationToken cancellationToken)
    {
        using var buffer = new PooledBuffer(256 << 10);
        foreach (var (start, end) in FileExtents.Data(file, Length, until))
        {
            AppendZeros(start - Length);
            while (Length < end)
            {
                cancellationToken.ThrowIfCancellationRequested();
                var data = buffer.Bytes.AsSpan(0, (int)Math.Min(buffer.Bytes.Length, end - Length));
                if (!FileExtents.TryRead(file, data, Length))
                    return false;
                Append(data);
            }
        }

        AppendZeros(until - Length);
        return true;
    }

    public void Append(ReadOnlySpan<byte> data)
    {
        while (!data.IsEmpty)
        {
            if (_filled == SegmentLength)
                CloseSegment();
            var length = Math.Min(data.Length, SegmentLength - _filled);
            _segment.AppendData(data[..length]);
            _filled += length;
            Length += length;
            data = data[length..];
        }
    }

    public void AppendZeros(long count)
    {
        for (var end = Length + count; Length < end; )
        {
            if (_filled == SegmentLength)
                CloseSegment();
            if (_filled == 0 && end - Length > SegmentLength)
            {
                _segments.AppendData(ZerosHash.Value);
                Length += SegmentLength;
            }
            else
            {
                Append(Zeros.Value.AsSpan(0, (int)Math.Min(end - Length, SegmentLength - _filled)));
            }
        }
    }

    /// <summary>Returns the hash and starts over.</summary>
    public BlobId Finish()
    {
        Span<byte> hash = stackalloc byte[BlobId.Length];
        if (Length > SegmentLength)
            CloseSegment();
        (Length > SegmentLength ? _segments : _segment).GetHashAndReset(hash);
        (Length, _filled) = (0, 0);
        return new(hash);
    }

    public void Dispose()
    {
        _segment.Dispose();
        _segments.Dispose();
    }

    private void CloseSegment()
    {
        _filled = 0;
        Span<byte> hash = stackalloc byte[BlobId.Length];
        _segment.GetHashAndReset(hash);
        _segments.AppendData(hash);
    }
}
