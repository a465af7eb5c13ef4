using System.Buffers.Binary;
using Holdfast.Protection.Scanning;
using Holdfast.Sync.Model;
using Holdfast.Vault.Blobs;
using static Holdfast.Sync.Deltas.ContentFormat;

namespace Holdfast.Sync.Deltas;

/// <param name="Payload">Valid until the next record is read.</param>
internal readonly record struct ContentRecord(RecordKind Kind, long Length, ReadOnlyMemory<byte> Payload)
{
    public bool EndsFile => Kind is RecordKind.End or RecordKind.Stale or RecordKind.Unreadable;
}

/// <summary>Decodes and validates a content stream. It blocks, so it needs a thread of its own.</summary>
internal sealed class BlockReader(IAsyncEnumerable<ContentBlock> content, CancellationToken cancellationToken)
    : IDisposable
{
    private readonly IAsyncEnumerator<ContentBlock> _blocks = content.GetAsyncEnumerator(cancellationToken);
    private readonly PooledBuffer _buffer = new(MaxRecordsLength);
    private ReadOnlyMemory<byte> _records;

    /// <summary>Gets the range that a record of the kind <see cref="RecordKind.Shared"/> stands for.</summary>
    public SharedRange? Shared { get; private set; }

    public ContentRecord Read()
    {
        if (_records.IsEmpty && !ReadBlock())
            throw SyncErrors.InvalidData("the content stream ends too early");
        if (_records.Length < RecordHeaderLength)
            throw SyncErrors.InvalidData("a content record is truncated");

        var kind = (RecordKind)_records.Span[0];
        var length = BinaryPrimitives.ReadInt64LittleEndian(_records.Span[1..]);
        var payloadLength = kind switch
        {
            RecordKind.Hole or RecordKind.Keep or RecordKind.Stale => 0,
            RecordKind.Shared when Shared?.Length == length => 0,
            RecordKind.Copy => sizeof(long),
            RecordKind.End => BlobId.Length,
            RecordKind.Data => length,
            RecordKind.Unreadable when length <= 1024 => length,
            _ => -1,
        };
        if (length < 0 || payloadLength < 0 || payloadLength > _records.Length - RecordHeaderLength)
            throw SyncErrors.InvalidData("a content record is invalid");
        var payload = _records.Slice(RecordHeaderLength, (int)payloadLength);
        _records = _records[(RecordHeaderLength + payload.Length)..];
        return new(kind, length, payload);
    }

    public void ExpectEnd()
    {
        if (!_records.IsEmpty || ReadBlock())
            throw SyncErrors.InvalidData("the content stream has more files than the batch");
    }

    public void Dispose()
    {
        _buffer.Dispose();
        _blocks.DisposeAsync().AsTask().GetAwaiter().GetResult();
    }

    private bool ReadBlock()
    {
        cancellationToken.ThrowIfCancellationRequested();
        if (!_blocks.MoveNextAsync().AsTask().GetAwaiter().GetResult())
            return false;
        var block = _blocks.Current.Data;
        Shared = _blocks.Current.Shared;
        if (block.Length < BlockHeaderLength || block.Span is not [ContentFormat.Version, Plain or Compressed, ..])
            throw SyncErrors.InvalidData("a content block has an unknown format");
        var length = BinaryPrimitives.ReadInt32LittleEndian(block.Span[2..]);
        if (length is <= 0 or > MaxRecordsLength)
            throw SyncErrors.InvalidData("a content block has an invalid length");

        var isPlain = block.Span[1] == Plain;
        var body = block[BlockHeaderLength..];
        if (isPlain ? body.Length != length : !Zstd.TryDecompress(body.Span, _buffer.Bytes.AsSpan(0, length)))
            throw SyncErrors.InvalidData("a content block is damaged");
        _records = isPlain ? body : _buffer.Bytes.AsMemory(0, length);
        return true;
    }
}
