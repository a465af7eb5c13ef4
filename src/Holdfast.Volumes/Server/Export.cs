using Holdfast.Linux.Fuse;
using Holdfast.Linux.Native;
using Holdfast.Volumes.Protocol;

namespace Holdfast.Volumes.Server;

/// <summary>The exported directory and the parts that work on it. It runs the requests that can block.</summary>
internal sealed class Export : IDisposable
{
    private readonly Orphans _orphans;
    private readonly MetadataChanges _metadata;
    private volatile string? _maintenanceNode;

    public Export(string directory, VolumeServerOptions options)
    {
        State = new(directory);
        try
        {
            Tree = new(State.Root, State.Key);
            Open = new(Tree);
            _orphans = new(State.Orphans, Tree, Open, options.Time);
            _metadata = new(State, Tree, Open, _orphans, options.BeforeRecord);
            Data = new(State, Open, options.BeforeRecord);
            Queries = new(Tree, Open, _orphans, _metadata);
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

    /// <exception cref="DiskFailedException">The request must not be answered.</exception>
    public Reply Execute(Session session, in Request request, ReadOnlySpan<byte> payload, out Payload result)
    {
        result = default;
        Reply reply;
        try
        {
            reply = Dispatch(session, request, payload, out result);
        }
        catch (FuseException error)
        {
            State.Probe();
            (reply, result) = (new() { Error = error.Number }, default);
        }

        // The kernel makes a file system read-only after an error.
        return reply.Error == Errno.ReadOnlyFileSystem ? throw new DiskFailedException("it is read-only") : reply;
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

    private Reply Dispatch(Session session, in Request request, ReadOnlySpan<byte> payload, out Payload result)
    {
        result = default;
        var seat = session.Seat;
        if (request.Has(RequestOptions.Replay))
            Data.Replay(request, payload);
        else if (request.Operation.IsChange())
            return Change(session, request, payload);
        else if (request.Operation == Operation.Sync)
            return new() { Sequence = Data.Sync(seat, request.File, request.Has(RequestOptions.DataOnly)) };
        else if (request.Operation == Operation.Checkpoint)
            Data.Checkpoint();
        else if (request.Operation == Operation.Open)
            _metadata.Open(seat, request.Handle, request.File);
        else if (request.Operation == Operation.Close)
            Close(seat, request);
        else
            return Query(seat, request, payload, out result);
        return default;
    }

    private Reply Query(Seat seat, in Request request, ReadOnlySpan<byte> payload, out Payload result)
    {
        var reply = Queries.Answer(request, payload, out result);
        if (request.Operation == Operation.Lookup && reply.Error == 0)
            _orphans.Lookups.Add(reply.File, seat.Number);
        return reply;
    }

    private void Close(Seat seat, in Request request)
    {
        Open.Remove(seat.Number, request.Handle);
        _metadata.RemoveIfUnused(request.File);
    }

    private Reply Change(Session session, in Request request, ReadOnlySpan<byte> payload)
    {
        var seat = session.Seat;
        var record = seat[request.Slot];
        var isRetry = record.RequestId == request.Id && record.State != ChangeState.None;
        if (!isRetry && Refuses(session, request.Operation))
            return new() { Error = Errno.Busy };
        if (!isRetry || record.State == ChangeState.Appending)
            record = request.Operation.ChangesData()
                ? Data.Apply(seat, request, payload)
                : _metadata.Apply(seat, request, payload);
        else if (request is { Operation: Operation.MakeNode, Handle: not 0 } && record.Error == 0)
            Open.Add(seat.Number, request.Handle, record.File);

        var reply = record.ToReply();
        var described = request.Operation == Operation.Truncate ? request.File : record.File;
        try
        {
            if (record.Error == 0 && described != default)
                reply.Attributes = Queries.Describe(described);
        }
        catch (FuseException)
        {
            // The change was made, and another node has deleted the file since.
            State.Probe();
            reply.Attributes = new() { Mode = record.Mode == 0 ? DirectoryCalls.RegularFile : record.Mode };
        }

        return reply;
    }
}
