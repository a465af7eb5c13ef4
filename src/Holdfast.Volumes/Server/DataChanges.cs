using System.Collections.Concurrent;
using Holdfast.Linux.Fuse;
using Holdfast.Linux.Native;
using Holdfast.Volumes.Protocol;
using static Holdfast.Linux.Fuse.BackingHandle;

namespace Holdfast.Volumes.Server;

/// <summary>
/// Writes, truncations, allocations and the attributes of new files. They are answered from the page cache, and
/// replayed after a crash.
/// </summary>
/// <remarks>
/// Between two checkpoints only one session changes or syncs a file. A replay therefore never overwrites another node's
/// data, and needs no order between the clients.
/// </remarks>
internal sealed class DataChanges(VolumeState state, OpenFiles open, Action beforeRecord)
{
    private const int SequenceBitsPerEpoch = 40;
    private const int AllocateModes = LibC.KeepSize | LibC.PunchHole | 0x10; // The last is FALLOC_FL_ZERO_RANGE.

    private readonly Lock _lock = new();
    private readonly Lock _checkpointLock = new();
    private readonly FileLocks _fileLocks = new();
    private readonly FileLocks _syncLocks = new();
    private readonly Dictionary<FileId, (Guid Session, long Sequence)> _writers = [];

    // The files that only their creator has seen, each with its latest deferred change of attributes, or 0.
    private readonly ConcurrentDictionary<FileId, (Guid Session, long Sequence)> _newFiles = [];
    private long _sequence = (long)state.Epoch << SequenceBitsPerEpoch;

    public ChangeRecord Apply(Seat seat, in Request request, ReadOnlySpan<byte> data)
    {
        using var lease = open.Use(request.File, write: true);
        lock (_fileLocks[request.File])
        {
            if (request.DefersAttributes && !TryBeginDeferring(seat, request.File))
                throw new FuseException(Errno.NotSupported);
            TakeOver(seat, request.File);
            var record = new ChangeRecord(
                request.Id,
                Offset: request.Offset,
                IsAppend: request.Has(RequestOptions.Append)
            );
            if (record.IsAppend)
                record = record with { Offset = ReserveEnd(seat, request, lease.File) };
            try
            {
                record = record with { Count = Change(lease.File, request with { Offset = record.Offset }, data) };
                if (record.Count < data.Length)
                    state.Probe(); // A failing disk also cuts a write short. The next server must get all of it.
            }
            catch (FuseException error)
            {
                state.Probe();
                record = record with { Error = error.Number };
            }

            state.Health.Require(beforeRecord);

            // A checkpoint that covers this number also finds the record.
            lock (_lock)
            {
                record = record with { Sequence = ++_sequence };
                _writers[request.File] = (seat.Session, record.Sequence);
                if (request.DefersAttributes)
                    _newFiles[request.File] = (seat.Session, record.Sequence);
                seat.Remember(request.Slot, record);
            }

            return record;
        }
    }

    /// <summary>Lets a file's creator defer changes of its attributes, at most until the next checkpoint.</summary>
    public void AddNewFile(Seat creator, FileId file) => _newFiles.TryAdd(file, (creator.Session, 0));

    /// <summary>Ends that, unless the creator could still replay such a change.</summary>
    public void RemoveNewFile(FileId file, long syncedThrough)
    {
        if (_newFiles.TryGetValue(file, out var last) && last.Sequence <= syncedThrough)
            _newFiles.TryRemove(new(file, last));
    }

    /// <summary>
    /// Precedes a session's use of a file. Attributes that another one has deferred become durable, so a power cut
    /// cannot take back what this session sees, and no replay can undo what it changes.
    /// </summary>
    public void Reveal(Seat seat, FileId file)
    {
        if (!_newFiles.TryGetValue(file, out var last) || last.Session == seat.Session)
            return;
        lock (_fileLocks[file])
        {
            CheckpointThrough(_newFiles.GetValueOrDefault(file).Sequence);
            _newFiles.TryRemove(file, out _);
        }
    }

    /// <summary>Repeats a change that an earlier server answered. It keeps its old sequence number.</summary>
    public void Replay(in Request request, ReadOnlySpan<byte> data)
    {
        using var lease = open.Use(request.File, write: true);
        if (Change(lease.File, request, data) < data.Length)
            throw new FuseException(Errno.NoSpace);
    }

    /// <summary>Makes a file durable, and returns the last sequence number that this covers.</summary>
    public long Sync(Seat seat, FileId file, bool dataOnly)
    {
        using var lease = open.Use(file, write: false);
        long covered;
        lock (_fileLocks[file])
        {
            TakeOver(seat, file);
            covered = Volatile.Read(ref _sequence);
            dataOnly &= _newFiles.GetValueOrDefault(file).Sequence == 0;
        }

        // Of two concurrent syncs, only one would be told of a failure.
        lock (_syncLocks[file])
            state.Health.Require(() => lease.File.Sync(dataOnly));
        return covered;
    }

    /// <summary>Makes every answered change durable, so that the clients can drop their copies.</summary>
    public void Checkpoint() => CheckpointThrough(Volatile.Read(ref _sequence));

    /// <summary>Fixes the offset of an append. It is in the journal before the file's new size can be.</summary>
    private static long ReserveEnd(Seat seat, in Request request, BackingHandle file)
    {
        if (seat[request.Slot] is { State: ChangeState.Appending } earlier && earlier.RequestId == request.Id)
            return earlier.Offset;
        var end = (long)file.Stat().Size;
        seat.Save(request.Slot, new(request.Id, Offset: end, State: ChangeState.Appending, IsAppend: true));
        return end;
    }

    private static int Change(BackingHandle file, in Request request, ReadOnlySpan<byte> data)
    {
        if (request.DefersAttributes)
        {
            Wire.Read<AttributeChanges>(data).ApplyTo(file);
            return data.Length;
        }

        if (request.Has(RequestOptions.ClearSetId))
            file.ClearSetId();
        if (request.Operation == Operation.Write)
            return file.Write(data, request.Offset);
        if (request.Operation == Operation.Truncate)
            Check(LibC.ftruncate(file.Number, request.Length));
        else if ((request.Flags & ~AllocateModes) == 0) // The other modes move data, so they cannot be replayed.
            Check(LibC.fallocate(file.Number, request.Flags, request.Offset, request.Length));
        else
            throw new FuseException(Errno.NotSupported);
        return 0;
    }

    // Until the change has its sequence number, no checkpoint or close may remove the file's entry.
    private bool TryBeginDeferring(Seat seat, FileId file) =>
        _newFiles.TryGetValue(file, out var last)
        && last.Session == seat.Session
        && _newFiles.TryUpdate(file, (seat.Session, long.MaxValue), last);

    private void TakeOver(Seat seat, FileId file)
    {
        (Guid Session, long Sequence) last;
        lock (_lock)
            last = _writers.GetValueOrDefault(file);
        if (last.Session != seat.Session && last.Sequence > state.Checkpoint)
            CheckpointThrough(last.Sequence);
    }

    private void CheckpointThrough(long needed)
    {
        lock (_checkpointLock)
        {
            if (needed <= state.Checkpoint)
                return;
            long sequence;
            lock (_lock)
                sequence = _sequence;
            state.WriteCheckpoint(sequence);
            foreach (var file in _newFiles.Keys)
                RemoveNewFile(file, sequence);
            lock (_lock)
            {
                foreach (var (file, last) in _writers)
                {
                    if (last.Sequence <= sequence)
                        _writers.Remove(file);
                }
            }
        }
    }
}
