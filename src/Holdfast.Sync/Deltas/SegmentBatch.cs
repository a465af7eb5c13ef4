using System.Buffers;
using System.Security.Cryptography;
using Holdfast.Vault.Crypto;
using static Holdfast.Sync.Deltas.ContentDigest;

namespace Holdfast.Sync.Deltas;

/// <summary>Collects a file's segments, so that <see cref="Sha256Lanes"/> can hash them together.</summary>
/// <param name="hashes">Receives the hash of each segment, in order.</param>
internal sealed class SegmentBatch(IncrementalHash hashes) : IDisposable
{
    private const int Capacity = Sha256Lanes.Count * SegmentLength;

    private static readonly ArrayPool<byte> Pool = ArrayPool<byte>.Create(Capacity, maxArraysPerBucket: 4);

    private readonly byte[] _buffer = Pool.Rent(Capacity);
    private int _length;

    /// <summary>Adds bytes of one segment.</summary>
    public void Append(ReadOnlySpan<byte> data)
    {
        data.CopyTo(_buffer.AsSpan(_length));
        if ((_length += data.Length) == Capacity)
            Flush();
    }

    /// <summary>Hashes what it has. An incomplete segment must be the file's last.</summary>
    public void Flush()
    {
        Span<byte> output = stackalloc byte[Sha256Lanes.Count * SHA256.HashSizeInBytes];
        var (whole, offset) = (_length / SegmentLength, 0);

        // Unused lanes take as long as the others.
        if (whole >= Sha256Lanes.Count / 2)
        {
            Sha256Lanes.Hash(_buffer.AsMemory(0, Capacity), output);
            hashes.AppendData(output[..(whole * SHA256.HashSizeInBytes)]);
            offset = whole * SegmentLength;
        }

        for (; offset < _length; offset += SegmentLength)
        {
            var segment = _buffer.AsSpan(offset, Math.Min(SegmentLength, _length - offset));
            hashes.AppendData(output[..SHA256.HashData(segment, output)]);
        }

        _length = 0;
    }

    public void Dispose() => Pool.Return(_buffer);
}
