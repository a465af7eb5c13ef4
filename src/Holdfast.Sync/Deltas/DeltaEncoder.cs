using Holdfast.Protection.Scanning;
using Holdfast.Vault.Blobs;

namespace Holdfast.Sync.Deltas;

/// <summary>Turns files into records, leaving out what the receiver has.</summary>
/// <param name="isLocal">Whether the receiver is in this process, and can copy from the open file.</param>
internal sealed class DeltaEncoder(
    BlockWriter writer,
    bool isLocal = false,
    CancellationToken cancellationToken = default
) : IDisposable
{
    public const long CheckInterval = 16 << 20;

    // A file up to this size can change without a new timestamp, so the bytes that were hashed must be the ones sent.
    public const long MaxRacySize = 1 << 20;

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
            var isWritten =
                signature is { HasChunks: true } ? WriteDelta(file, last, signature, Proceeds)
                : isLocal && size > MaxRacySize ? Share(file, last, Proceeds)
                : WriteData(file, last, Proceeds);
            if (!isWritten)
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

    // Each copy ends before this does, so that the caller's check for changes covers it.
    private bool Share(Descriptor file, long end, Func<bool> proceeds)
    {
        while (_digest.Length < end)
        {
            if (!proceeds())
                return false;
            var until = Math.Min(end, _digest.Length + CheckInterval);
            var range = new SharedRange(file, _digest.Length, until - _digest.Length);
            writer.WriteShared(range);
            if (!_digest.TryAppend(file, until, cancellationToken))
                return false;
            range.Consumed.Wait(cancellationToken);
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
