using Holdfast.Linux.Native;
using Holdfast.Volumes.Protocol;

namespace Holdfast.Volumes.Client;

/// <summary>What a new server must be told: open files, locks and unsynced changes. It follows the replies.</summary>
internal sealed class SessionState
{
    private readonly Dictionary<ulong, OpenFile> _open = [];
    private readonly HashSet<ulong> _unregistered = [];
    private readonly HashSet<FileId> _unreportedLosses = [];
    private readonly LockTable _locks = new();

    public ReplayLog Unsynced { get; } = new();

    public MappableFiles Mappable { get; } = new();

    public NewFiles NewFiles { get; } = new();

    public IEnumerable<(Request Request, Payload Payload)> Reclaims =>
        _open
            .Select(open => (ReclaimOf(open.Key), default(Payload)))
            .Concat(_locks.All.Select(held => (new Request(Operation.ReclaimLock, held.File), Payload.Of(held.Lock))));

    public bool HasDeferredAttributes(FileId file) =>
        Unsynced.ContainsAttributes(file) || NewFiles.RefusedOf(file) is not [];

    public IEnumerable<FileLock> LocksOf(FileId file, FileLock owner) =>
        _locks.On(file).Where(held => held.HasOwnerOf(owner));

    /// <summary>
    /// Forgets that a process has locked through an open file, and tells whether it has locks on the file.
    /// </summary>
    public bool Flush(ulong handle, FileId file, FileLock owner)
    {
        _open.GetValueOrDefault(handle)?.LockOwners?.Remove(owner);
        return _locks.On(file).Count > 0 && LocksOf(file, owner).Any();
    }

    /// <summary>Notes an open file that the server does not know.</summary>
    public bool TryOpen(ulong handle, FileId file) =>
        _open.TryAdd(handle, new(file, LibC.ReadOnly)) && _unregistered.Add(handle);

    /// <summary>Returns the requests that tell the server of those files.</summary>
    public Request[] TakeUnregistered()
    {
        Request[] requests = [.. _unregistered.Select(ReclaimOf)];
        _unregistered.Clear();
        return requests;
    }

    /// <summary>Forgets an open file. Returns the locks that end with it, and whether the server knows it.</summary>
    public (FileLock[] Locks, bool IsRegistered) Close(ulong handle)
    {
        if (_open.Remove(handle, out var open) && open.Access == LibC.ReadWrite)
            Mappable.Close(open.File);
        return (
            open?.LockOwners is { } owners ? [.. owners.Where(owner => LocksOf(open.File, owner).Any())] : [],
            !_unregistered.Remove(handle)
        );
    }

    /// <summary>Takes over the payload of an answered request, and returns the reply for its caller.</summary>
    public Reply Apply(in Request request, Payload payload, Reply reply)
    {
        if (reply.Error == 0 && request.Operation.ChangesData())
        {
            Unsynced.Add(request, payload, reply);
            return reply;
        }

        switch (reply.Error == 0 ? request.Operation : default)
        {
            case Operation.Open:
                AddOpen(request, request.File);
                break;
            case Operation.MakeNode when request.Handle != 0:
                AddOpen(request, reply.File);
                NewFiles.Add(reply.File, request.Handle);
                break;
            case Operation.Read when request.Has(RequestOptions.Mappable):
                Mappable.NoteRead(request.File, request.Id);
                break;
            case Operation.Lock:
                AddLock(request, Wire.Read<FileLock>(payload.Span));
                break;
            case Operation.Unlock:
                _locks.Remove(request.File, Wire.Read<FileLock>(payload.Span));
                break;
            case Operation.Sync:
                Unsynced.Remove(request.File, reply.Sequence);
                NewFiles.NoteSync(request.File, reply.Sequence);
                reply.Error = HasLostWrites(request.Handle) ? Errno.InputOutput : 0;
                break;
        }

        payload.Release();
        return reply;
    }

    /// <summary>Makes every sync fail on each open file, or on the next one if there is none.</summary>
    /// <remarks>qemu repeats a flush that has failed, and its guest would never learn of the loss.</remarks>
    public void LoseWrites(FileId file)
    {
        _unreportedLosses.Add(file);
        foreach (var open in _open.Values.Where(open => open.File == file))
            open.HasLostWrites = true;
    }

    private void AddOpen(in Request request, FileId file)
    {
        _open[request.Handle] = new(file, request.Flags);
        if (request.Flags == LibC.ReadWrite)
            Mappable.Open(file);
    }

    private Request ReclaimOf(ulong handle)
    {
        var open = _open[handle];
        return new(Operation.ReclaimOpen, open.File)
        {
            Handle = handle,
            Flags = open.Access,
            Options = Mappable.IsClaimed(open.File) ? RequestOptions.Mappable : 0,
        };
    }

    private void AddLock(in Request request, FileLock granted)
    {
        _locks.Set(request.File, granted);
        if (_open.TryGetValue(request.Handle, out var open))
            (open.LockOwners ??= []).Add(FileLock.WholeFile(granted.Owner, granted.IsFlock));
    }

    private bool HasLostWrites(ulong handle)
    {
        if (!_open.TryGetValue(handle, out var open))
            return false;
        open.HasLostWrites |= _unreportedLosses.Remove(open.File);
        return open.HasLostWrites;
    }

    private sealed class OpenFile(FileId file, int access)
    {
        public FileId File => file;

        public int Access => access;

        public HashSet<FileLock>? LockOwners { get; set; }

        public bool HasLostWrites { get; set; }
    }
}
