using Holdfast.Linux.Fuse;
using Holdfast.Linux.Native;
using Holdfast.Volumes.Protocol;

namespace Holdfast.Volumes.Server;

/// <summary>The exported directory and the parts that work on it. It runs the requests that can block.</summary>
internal sealed class Export : IDisposable
{
    private readonly Orphans _orphans;
    private readonly MetadataChanges _metadata;
    private readonly ChangeRunner _changes;
    private volatile string? _maintenanceNode;

    public Export(string directory, VolumeServerOptions options, WorkerPool workers)
    {
        State = new(directory);
        try
        {
            Tree = new(State.Root, State.Key);
            Open = new(Tree);
            _orphans = new(State.Orphans, Tree, Open, options.Time);
            _metadata = new(State, Tree, Open, _orphans, options.BeforeRecord);
            Data = new(State, Open, options.BeforeRecord);
            Delegations = new(State.Epoch, options.PauseAfterRecall, options.Time);
            Queries = new(Tree, Open, _orphans, _metadata, Data, Delegations);
            Mappings = new(Delegations, Open, workers, options.Time, (holder, file) =>
                options.Log(
                    $"A program on {holder.Member.Node} has mapped the file with inode number "
                        + $"{Queries.Describe(file, null).Attributes.Inode} into memory. Other nodes cannot write or "
                        + "lock it until it is closed there. Run the programs that use it on one node."
                )
            );
            _changes = new(this, _metadata, _orphans.Lookups, workers);
            if (options.HasFormat3)
                EnableFormat3();
            MaintenanceNode = options.MaintenanceNode;
            _metadata.Recover();
        }
        catch
        {
            State.Dispose();
            throw;
        }
    }

    public VolumeState State { get; }

    public ExportedTree Tree { get; }

    public OpenFiles Open { get; }

    public DataChanges Data { get; }

    public Queries Queries { get; }

    public Delegations Delegations { get; }

    public MappingClaims Mappings { get; }

    public bool HasFormat3 { get; private set; }

    public LockService Locks { get; } = new();

    public string? MaintenanceNode
    {
        get => _maintenanceNode;
        set => _maintenanceNode = value;
    }

    /// <summary>Tells whether maintenance mode refuses a request. A node may always save its data and let go.</summary>
    public bool Refuses(Session session, Operation operation) =>
        MaintenanceNode is { } node
        && node != session.Member.Node
        && operation is not (Operation.Sync or Operation.Checkpoint or Operation.Close or Operation.Unlock);

    /// <summary>Turns on what a server before record format 3 could not take over: delegations and lanes.</summary>
    public void EnableFormat3() => HasFormat3 = _metadata.UsesAllLanes = true;

    /// <summary>Tells whether a request that is no change may have to recall a mapping claim first.</summary>
    public bool MayAwaitMapping(Session session, in Request request) =>
        request switch
        {
            { Operation: Operation.Read } => request.Has(RequestOptions.Mappable),
            { Operation: Operation.Lock or Operation.TestLock }
            or { Operation: Operation.Open, Flags: LibC.ReadWrite } => Mappings.IsClaimedByOther(session, request.File),
            _ => false,
        };

    /// <summary>Runs a request on the calling thread. Only one that waits for a recall leaves it.</summary>
    /// <exception cref="DiskFailedException">The request must not be answered.</exception>
    public async ValueTask<(Reply Reply, Payload Result)> ExecuteAsync(
        Session session,
        Request request,
        Payload payload,
        CancellationToken closed
    )
    {
        Reply reply;
        Payload result;
        try
        {
            Data.Reveal(session.Seat, request.File);
            if (MayAwaitMapping(session, request))
                await AwaitMappingAsync(session, request, closed);
            if (request.Operation.IsChange() && !request.Has(RequestOptions.Replay))
                (reply, result) = await _changes.RunAsync(session, request, payload, closed);
            else
                reply = Dispatch(session, request, payload.Span, out result);
        }
        catch (FuseException error)
        {
            State.Probe();
            (reply, result) = (new() { Error = error.Number }, default);
        }

        // The kernel makes a file system read-only after an error.
        return reply.Error == Errno.ReadOnlyFileSystem
            ? throw new DiskFailedException("it is read-only")
            : (reply, result);
    }

    /// <summary>Deletes the deleted files that nobody has open. Every session must have reclaimed its files.</summary>
    public void RemoveUnusedOrphans()
    {
        foreach (var orphan in _orphans.All)
            _metadata.RemoveIfUnused(orphan);
    }

    public void Dispose()
    {
        Open.Dispose();
        State.Dispose();
    }

    /// <summary>
    /// A refused read of a page ends its program with SIGBUS, so the open and the locks that precede it fail too.
    /// SQLite would also take a lock as proof that its index in shared memory is current.
    /// </summary>
    private async ValueTask AwaitMappingAsync(Session session, Request request, CancellationToken closed)
    {
        if (request.Operation == Operation.Read)
            await Mappings.ClaimAsync(session, request.File, closed);
        else if (await Mappings.IsWrittenByOtherAsync(session, request.File, closed))
            throw new FuseException(request.Operation == Operation.Lock ? Errno.WouldBlock : Errno.Busy);
    }

    private Reply Dispatch(Session session, in Request request, ReadOnlySpan<byte> payload, out Payload result)
    {
        result = default;
        var seat = session.Seat;
        if (request.Has(RequestOptions.Replay))
            Data.Replay(request, payload);
        else if (request.Operation == Operation.Sync)
            return new() { Sequence = Data.Sync(seat, request.File, request.Has(RequestOptions.DataOnly)) };
        else if (request.Operation == Operation.Checkpoint)
            Data.Checkpoint();
        else if (request.Operation == Operation.Open)
            return new() { Offset = _metadata.Open(seat, request) };
        else if (request.Operation == Operation.Close)
            Close(session, request);
        else if (request.Operation is Operation.Lock or Operation.TestLock)
            return Lock(seat, request, payload, out result);
        else
            return Query(seat, request, payload, out result);
        return default;
    }

    private Reply Query(Seat seat, in Request request, ReadOnlySpan<byte> payload, out Payload result)
    {
        var reply = Queries.Answer(seat, request, payload, out result);
        if (request.Operation == Operation.Lookup && reply.Error == 0)
            _orphans.Lookups.Add(reply.File, seat.Number);
        return reply;
    }

    private Reply Lock(Seat seat, in Request request, ReadOnlySpan<byte> payload, out Payload result)
    {
        (Reply Reply, Payload Held) answer = default;
        Locks.Handle(request.Operation, request.File, FileLock.Read(payload, seat.Number), (reply, held) =>
            answer = (reply, held)
        );
        result = answer.Held;
        return answer.Reply;
    }

    private void Close(Session session, in Request request)
    {
        Open.Remove(session.Seat.Number, request.Handle);
        Mappings.RemoveIfClosed(session, request.File);
        Data.RemoveNewFile(request.File, syncedThrough: request.Offset);
        _metadata.RemoveIfUnused(request.File);
    }
}
