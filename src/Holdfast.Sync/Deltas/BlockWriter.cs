using System.Buffers.Binary;
using Holdfast.Protection.Scanning;
using static Holdfast.Sync.Deltas.ContentFormat;

namespace Holdfast.Sync.Deltas;

/// <summary>A finished block. The consumer disposes the buffer.</summary>
internal readonly record struct EncodedBlock(PooledBuffer Buffer, int Length, long FileBytes, SharedRange? Shared);

/// <summary>
/// Packs records into blocks and compresses each block as a whole, so that small files share a frame.
/// </summary>
/// <param name="compression">Null if nothing is compressed.</param>
internal sealed class BlockWriter(Action<EncodedBlock> emit, CompressionPolicy? compression = null) : IDisposable
{
    private const int Capacity = BlockHeaderLength + MaxRecordsLength;
    private const int SampleLength = 4096;
    private const int Samples = 8;

    // References take no room, but the receiver should work on them while the sender reads on.
    private const long MaxFileBytes = 8 << 20;

    private PooledBuffer _buffer = new(Capacity);
    private int _length = BlockHeaderLength;
    private long _fileBytes;
    private (long Offset, long Length) _copy;

    /// <summary>Returns room for the next bytes of a file, which <see cref="CommitData"/> then adds.</summary>
    public Span<byte> GetDataSpan(long wanted)
    {
        FlushCopy();
        Reserve((int)Math.Min(wanted, SampleLength));
        var start = _length + RecordHeaderLength;
        return _buffer.Bytes.AsSpan(start, (int)Math.Min(wanted, Capacity - start));
    }

    public void CommitData(int length)
    {
        WriteHeader(RecordKind.Data, length);
        _length += length;
        _fileBytes += length;
    }

    public void WriteData(ReadOnlySpan<byte> data)
    {
        while (!data.IsEmpty)
        {
            var room = GetDataSpan(data.Length);
            data[..room.Length].CopyTo(room);
            CommitData(room.Length);
            data = data[room.Length..];
        }
    }

    public void WriteCopy(long offset, long length)
    {
        if (_copy.Offset + _copy.Length != offset || _copy.Length >= MaxFileBytes)
            FlushCopy();
        _copy = _copy.Length == 0 ? (offset, length) : (_copy.Offset, _copy.Length + length);
    }

    /// <summary>Writes a hole, or bytes to keep.</summary>
    public void WriteRange(RecordKind kind, long length)
    {
        FlushCopy();
        Reserve(0);
        WriteHeader(kind, length);
        _fileBytes += length;
    }

    /// <summary>Emits the range at once, so that the receiver copies it while the sender hashes it.</summary>
    public void WriteShared(SharedRange range)
    {
        WriteRange(RecordKind.Shared, range.Length);
        Flush(range);
    }

    public void EndFile(RecordKind kind, ReadOnlySpan<byte> detail)
    {
        FlushCopy();
        Reserve(detail.Length);
        WriteHeader(kind, detail.Length);
        detail.CopyTo(_buffer.Bytes.AsSpan(_length));
        _length += detail.Length;
    }

    public void Flush(SharedRange? shared = null)
    {
        if (_length == BlockHeaderLength)
            return;
        var records = _buffer.Bytes.AsSpan(BlockHeaderLength.._length);
        var block = new PooledBuffer(Capacity);
        var length = TryCompress(records, block.Bytes.AsSpan(BlockHeaderLength));
        if (length == 0)
            (block, _buffer) = (_buffer, block);
        (block.Bytes[0], block.Bytes[1]) = (ContentFormat.Version, length == 0 ? Plain : Compressed);
        BinaryPrimitives.WriteInt32LittleEndian(block.Bytes.AsSpan(2), records.Length);
        var encoded = new EncodedBlock(block, length == 0 ? _length : BlockHeaderLength + length, _fileBytes, shared);
        (_length, _fileBytes) = (BlockHeaderLength, 0);
        emit(encoded);
    }

    public void Dispose() => _buffer.Dispose();

    private static bool IsCompressible(ReadOnlySpan<byte> records, Span<byte> scratch)
    {
        if (records.Length < 4 * Samples * SampleLength)
            return records.Length > 256;
        for (var i = 0; i < Samples; i++)
        {
            var sample = records.Slice(i * (records.Length / Samples), SampleLength);
            if (Zstd.TryCompress(sample, scratch[..(SampleLength * 15 / 16)]) > 0)
                return true;
        }

        return false;
    }

    // Returns 0 if the block stays plain.
    private int TryCompress(ReadOnlySpan<byte> records, Span<byte> output)
    {
        if (compression is not { Compresses: true } || !IsCompressible(records, output))
            return 0;
        var start = TimeProvider.System.GetTimestamp();
        var length = Zstd.TryCompress(records, output[..(records.Length - 1)]);
        compression.AddCompressed(records.Length, TimeProvider.System.GetElapsedTime(start));
        return length;
    }

    private void FlushCopy()
    {
        if (_copy.Length == 0)
            return;
        Reserve(sizeof(long));
        WriteHeader(RecordKind.Copy, _copy.Length);
        BinaryPrimitives.WriteInt64LittleEndian(_buffer.Bytes.AsSpan(_length), _copy.Offset);
        _length += sizeof(long);
        _fileBytes += _copy.Length;
        _copy = default;
    }

    private void Reserve(int length)
    {
        if (_length + RecordHeaderLength + length > Capacity || _fileBytes >= MaxFileBytes)
            Flush();
    }

    private void WriteHeader(RecordKind kind, long length)
    {
        _buffer.Bytes[_length] = (byte)kind;
        BinaryPrimitives.WriteInt64LittleEndian(_buffer.Bytes.AsSpan(_length + 1), length);
        _length += RecordHeaderLength;
    }
}
