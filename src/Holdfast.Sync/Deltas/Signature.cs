using System.Buffers;
using System.Buffers.Binary;
using System.Numerics;
using System.Security.Cryptography;
using Holdfast.Protection.Scanning;
using Holdfast.Sync.Model;
using Holdfast.Sync.Scanning;

namespace Holdfast.Sync.Deltas;

/// <summary>What a receiver has: the pieces of an interrupted transfer, and the chunks of the current file.</summary>
internal sealed class Signature : IDisposable
{
    /// <summary>Smaller files are sent whole.</summary>
    public const long MinFileSize = 16 << 10;

    private const byte Format = 1;
    private const int HeaderLength = 7 + ChunkHasher.KeyLength;
    private const int ChunkLength = ChunkHasher.HashLength + sizeof(long);
    private const int MaxChunks = 1 << 16;
    private const int MaxPieces = 1 << 16;
    private const int MinPieceShift = 20;
    private const int MaxPieceShift = 24;

    private readonly ReadOnlyMemory<byte> _pieces;
    private readonly Dictionary<UInt128, long> _chunks = [];
    private readonly ChunkHasher _hasher;

    /// <exception cref="HoldfastException">The bytes are no signature.</exception>
    public Signature(ReadOnlyMemory<byte> signature)
    {
        var bytes = signature.Span;
        if (
            bytes.Length is < HeaderLength or > ContentRequest.MaxSignatureLength
            || bytes
                is not [
                    Format,
                    >= GearChunker.MinShift
                    and <= GearChunker.MaxShift,
                    >= MinPieceShift
                    and <= MaxPieceShift,
                    ..,
                ]
        )
            throw SyncErrors.InvalidData("a signature has an unknown format");
        var piecesLength = (long)BinaryPrimitives.ReadUInt32LittleEndian(bytes[3..]) * ChunkHasher.HashLength;
        var chunksLength = bytes.Length - HeaderLength - piecesLength;
        if (chunksLength < 0 || chunksLength % ChunkLength != 0)
            throw SyncErrors.InvalidData("a signature has an invalid length");

        (Chunker, PieceLength) = (new(bytes[1]), 1 << bytes[2]);
        _pieces = signature.Slice(HeaderLength, (int)piecesLength);
        for (var rest = bytes[^(int)chunksLength..]; !rest.IsEmpty; rest = rest[ChunkLength..])
        {
            var offset = BinaryPrimitives.ReadInt64LittleEndian(rest[ChunkHasher.HashLength..]);
            _chunks.TryAdd(BinaryPrimitives.ReadUInt128LittleEndian(rest), offset);
        }

        _hasher = new(bytes[7..HeaderLength]);
    }

    public GearChunker Chunker { get; }

    public int PieceLength { get; }

    public int Pieces => _pieces.Length / ChunkHasher.HashLength;

    public bool HasChunks => _chunks.Count > 0;

    /// <summary>Returns at most 2.5 MiB, however large the files are.</summary>
    public static ReadOnlyMemory<byte> Create(
        Descriptor? basis,
        Descriptor? partial,
        CancellationToken cancellationToken
    )
    {
        var basisSize = basis is null ? 0 : DiskStat.Of(basis).Identity.Size;
        var partialSize = partial is null ? 0 : DiskStat.Of(partial).Identity.Size;

        // The square root balances the signature against the bytes that each edit costs.
        var bits = BitOperations.Log2((ulong)basisSize);
        var shift = Math.Clamp(Math.Max(bits / 2, bits - 15), GearChunker.MinShift, GearChunker.MaxShift);
        var pieceShift = Math.Clamp(BitOperations.Log2((ulong)partialSize) - 15, MinPieceShift, MaxPieceShift);
        var pieces = (int)Math.Min(partialSize >> pieceShift, MaxPieces);

        var output = new ArrayBufferWriter<byte>();
        var header = output.GetSpan(HeaderLength);
        (header[0], header[1], header[2]) = (Format, (byte)shift, (byte)pieceShift);
        BinaryPrimitives.WriteInt32LittleEndian(header[3..], pieces);
        RandomNumberGenerator.Fill(header[7..HeaderLength]);
        using var hasher = new ChunkHasher(header[7..HeaderLength]);
        output.Advance(HeaderLength);

        using var buffer = new PooledBuffer(pieces == 0 ? 0 : 1 << pieceShift);
        for (long piece = 0; piece < pieces; piece++)
        {
            var data = buffer.Bytes.AsSpan(0, 1 << pieceShift);
            AppendHash(FileExtents.TryRead(partial!, data, piece << pieceShift) ? data : []);
        }

        var (chunker, chunks) = (new GearChunker(shift), 0);
        foreach (var (start, end) in basis is null ? [] : FileExtents.Data(basis, 0, basisSize))
        {
            if (chunks >= MaxChunks || !chunker.Split(basis!, start, end, AppendChunk))
                break;
        }

        return pieces + chunks == 0 ? default : output.WrittenMemory;

        void AppendChunk(ReadOnlySpan<byte> chunk, long offset)
        {
            cancellationToken.ThrowIfCancellationRequested();
            if (chunks++ >= MaxChunks)
                return;
            AppendHash(chunk);
            BinaryPrimitives.WriteInt64LittleEndian(output.GetSpan(sizeof(long)), offset);
            output.Advance(sizeof(long));
        }

        void AppendHash(ReadOnlySpan<byte> data)
        {
            cancellationToken.ThrowIfCancellationRequested();
            BinaryPrimitives.WriteUInt128LittleEndian(output.GetSpan(ChunkHasher.HashLength), hasher.Hash(data));
            output.Advance(ChunkHasher.HashLength);
        }
    }

    public bool HasPiece(int index, ReadOnlySpan<byte> data) =>
        _hasher.Hash(data)
        == BinaryPrimitives.ReadUInt128LittleEndian(_pieces.Span[(index * ChunkHasher.HashLength)..]);

    /// <summary>Finds a chunk's offset in the receiver's file.</summary>
    public bool TryFind(ReadOnlySpan<byte> chunk, out long offset) =>
        _chunks.TryGetValue(_hasher.Hash(chunk), out offset);

    public void Dispose() => _hasher.Dispose();
}
