using System.Buffers.Binary;
using Holdfast.Linux.Native;
using Holdfast.Protection.Scanning;
using Holdfast.Sync.Model;
using Holdfast.Vault.Blobs;

namespace Holdfast.Sync.Deltas;

/// <summary>Builds one file after another from their records.</summary>
/// <remarks>
/// A file that arrives whole gets the sender's hash, because every transport protects its data. One that reuses local
/// bytes is hashed again, because those may have changed since the signature.
/// </remarks>
internal sealed class DeltaDecoder(BlockReader reader, CancellationToken cancellationToken) : IDisposable
{
    /// <summary>The most that a power cut can take from a partial file.</summary>
    public const long SyncInterval = 32 << 20;

    private const long WriteBackInterval = 4 << 20;
    private const uint StartWriteBack = 2;

    private readonly ContentDigest _digest = new();
    private readonly PooledBuffer _buffer = new(256 << 10);
    private ContentRecord _record;
    private Action<long>? _beforeWrite;
    private long _length;
    private long _unsynced;
    private bool _isVerified;

    /// <summary>Reads one file. Returns its hash, or null if it must be sent again.</summary>
    /// <param name="openBasis">Opens the receiver's current file, if there is one. The caller disposes it.</param>
    /// <param name="beforeWrite">Gets the length of each write, and may refuse it.</param>
    /// <param name="isResumed">Whether the output may hold the data of an earlier transfer.</param>
    public BlobId? Decode(
        Descriptor output,
        long size,
        Func<Descriptor?> openBasis,
        Action<long> beforeWrite,
        bool isResumed
    )
    {
        if (_digest.Length > 0)
            _digest.Finish();
        var endsInHole = false;
        (_length, _unsynced, _isVerified, _beforeWrite) = (0, 0, false, beforeWrite);
        for (_record = reader.Read(); !_record.EndsFile; _record = reader.Read())
        {
            if (_record.Length > size - _length)
                throw SyncErrors.InvalidData("a file is longer than its entry says");
            if (isResumed && _record.Kind != RecordKind.Keep)
            {
                FileExtents.SetLength(output, _length);
                isResumed = false;
            }

            endsInHole = _record.Kind is RecordKind.Hole or RecordKind.Keep;
            if (!Apply(output, openBasis))
                return null;
        }

        if (_record.Kind != RecordKind.End || _length != size)
            return null;
        if (endsInHole || isResumed)
            FileExtents.SetLength(output, size);
        var hash = new BlobId(_record.Payload.Span);
        return !_isVerified || _digest.Finish() == hash ? hash : null;
    }

    /// <summary>Skips what is left of the file, whether or not it was decoded. Returns its last record.</summary>
    public ContentRecord FinishFile()
    {
        while (!_record.EndsFile)
            _record = reader.Read();
        var last = _record;
        _record = default;
        return last;
    }

    public void Dispose()
    {
        _digest.Dispose();
        _buffer.Dispose();
    }

    private bool Apply(Descriptor output, Func<Descriptor?> openBasis)
    {
        if (_record.Kind is RecordKind.Keep or RecordKind.Copy && !_isVerified)
        {
            if (!_digest.TryAppend(output, _length, cancellationToken))
                return false;
            _isVerified = true;
        }

        switch (_record.Kind)
        {
            case RecordKind.Data:
                Write(output, _record.Payload.Span);
                return true;
            case RecordKind.Hole:
                // Fails at once for a size that the file system cannot hold.
                FileExtents.SetLength(output, _length += _record.Length);
                if (_isVerified)
                    _digest.AppendZeros(_record.Length);
                return true;
            case RecordKind.Shared:
                if (!reader.Shared!.TryCopyTo(output, _beforeWrite!))
                    return false;
                Advance(output, _record.Length);
                return !_isVerified || _digest.TryAppend(output, _length, cancellationToken);
            case RecordKind.Keep:
                return _digest.TryAppend(output, _length += _record.Length, cancellationToken);
            default:
                var offset = BinaryPrimitives.ReadInt64LittleEndian(_record.Payload.Span);
                return offset >= 0 && openBasis() is { } basis && Reuse(basis, offset, output);
        }
    }

    private bool Reuse(Descriptor basis, long offset, Descriptor output)
    {
        for (long done = 0; done < _record.Length; done += _buffer.Bytes.Length)
        {
            var data = _buffer.Bytes.AsSpan(0, (int)Math.Min(_buffer.Bytes.Length, _record.Length - done));
            if (!FileExtents.TryRead(basis, data, offset + done))
                return false;
            Write(output, data);
        }

        return true;
    }

    private void Write(Descriptor output, ReadOnlySpan<byte> data)
    {
        _beforeWrite!(data.Length);
        output.Write(data, _length);
        if (_isVerified)
            _digest.Append(data);
        Advance(output, data.Length);

        // Only transferred bytes count: local ones are cheap to copy again.
        if (_record.Kind != RecordKind.Data || (_unsynced += data.Length) < SyncInterval)
            return;
        _unsynced = 0;
        if (LibC.fdatasync(output.Number) != 0)
            throw LinuxError.Last("fdatasync");
    }

    private void Advance(Descriptor output, long written)
    {
        var passesInterval = _length / WriteBackInterval != (_length + written) / WriteBackInterval;
        _length += written;
        if (passesInterval)
            _ = LibC.sync_file_range(output.Number, 0, _length / WriteBackInterval * WriteBackInterval, StartWriteBack);
    }
}
