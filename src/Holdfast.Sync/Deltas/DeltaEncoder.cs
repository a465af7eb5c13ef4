using Holdfast.Protection.Scanning;
using Holdfast.Vault.Blobs;

namespace Holdfast.Sync.Deltas;

/// <summary>Turns files into records, leaving out what the receiver has.</summary>
internal sealed class DeltaEncoder(BlockWriter writer) : IDisposable
{
    public const long CheckInterval = 16 << 20;

    private readonly ContentDigest _digest = new();

    /// <summary>
    /// Writes all but the last record. Returns the hash, or null if the file is shorter than expected.
    /// </summary>
    /// <param name="isUnchanged">Asked every few megabytes. When it says no, the result is null.</param>
    public BlobId? Encode(Descriptor file, long size, Signature? signature, Func<bool> isUnchanged)
    {
        if (_digest.Length > 0)
            _digest.Finish();
        if (signature is { Pieces: > 0 })
            Resume(file, size, signature);
        var checkedAt = 0L;
        foreach (var (first, last) in FileExtents.Data(file, _digest.Length, size))
        {
            WriteHole(first);
            if (
                !(
                    signature is { HasChunks: true }
                        ? WriteDelta(file, last, signature, Proceeds)
                        : WriteData(file, last, Proceeds)
                )
            )
                return null;
        }

        WriteHole(size);
        return _digest.Finish();

        bool Proceeds()
        {
            if (_digest.Length - checkedAt < CheckInterval)
                return true;
            checkedAt = _digest.Length;
            return isUnchanged();
        }
    }

    public void Dispose() => _digest.Dispose();

    private void Resume(Descriptor file, long size, Signature signature)
    {
        using var buffer = new PooledBuffer(signature.PieceLength);
        var piece = buffer.Bytes.AsSpan(0, signature.PieceLength);
        for (var i = 0; i < signature.Pieces && _digest.Length + piece.Length <= size; i++)
        {
            if (!FileExtents.TryRead(file, piece, _digest.Length) || !signature.HasPiece(i, piece))
                return;
            _digest.Append(piece);
            writer.WriteRange(RecordKind.Keep, piece.Length);
        }
    }

    private void WriteHole(long end)
    {
        if (end == _digest.Length)
            return;
        writer.WriteRange(RecordKind.Hole, end - _digest.Length);
        _digest.AppendZeros(end - _digest.Length);
    }

    private bool WriteData(Descriptor file, long end, Func<bool> proceeds)
    {
        while (_digest.Length < end)
        {
            if (!proceeds())
                return false;
            var data = writer.GetDataSpan(end - _digest.Length);
            if (!FileExtents.TryRead(file, data, _digest.Length))
                return false;
            _digest.Append(data);
            writer.CommitData(data.Length);
        }

        return true;
    }

    private bool WriteDelta(Descriptor file, long end, Signature signature, Func<bool> proceeds) =>
        signature.Chunker.Split(
            file,
            _digest.Length,
            end,
            (chunk, _) =>
            {
                _digest.Append(chunk);
                if (signature.TryFind(chunk, out var offset))
                    writer.WriteCopy(offset, chunk.Length);
                else
                    writer.WriteData(chunk);
            },
            proceeds
        );
}
