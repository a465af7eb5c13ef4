using Holdfast.Linux.Native;
using Holdfast.Volumes.Protocol;
using Holdfast.Volumes.Transport;

namespace Holdfast.Volumes.Server;

/// <summary>
/// Receives the requests of one session, and runs them once it has resumed and the grace period is over.
/// </summary>
/// <remarks>Locking requests and replays run in their order. The others run concurrently.</remarks>
internal sealed class ServerConnection(
    Session session,
    Stream stream,
    Export export,
    SessionManager sessions,
    WorkerPool workers
) : IAsyncDisposable
{
    private const int MaxBacklogBytes = 64 << 20;
    private const int RequestOverheadBytes = 256;
    private const int MaxBatchedWrite = 64 << 10;
    private const int MaxInlineRead = 128 << 10;

    private readonly FrameLink<Request, Reply> _link = new(stream);
    private readonly Lock _lock = new();
    private readonly TaskCompletionSource _drained = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly CancellationTokenSource _closed = new();
    private readonly Dictionary<ulong, Request> _reclaimedFiles = [];
    private readonly List<(FileId, FileLock)> _reclaimedLocks = [];
    private List<(Request Request, Payload Payload)>? _deferred = [];
    private WriteBatches? _writes;
    private int _users = 1; // Running requests, plus one until the receiving loop ends.
    private long _backlogBytes;
    private bool _hasResumed;
    private volatile bool _isClosed;

    public bool IsClosed => _isClosed;

    /// <summary>Serves until the connection ends.</summary>
    public async Task RunAsync(Welcome welcome, CancellationToken stopping)
    {
        try
        {
            await Handshake.SendAsync(stream, welcome, stopping);
            while (!_isClosed)
            {
                var (request, length) = await _link.ReceiveAsync();
                if (SocketPoller.TakeKept() is { } previous)
                    workers.Post(previous); // This thread has more to receive.
                request = request with { File = OrRoot(request.File), Other = OrRoot(request.Other) };
                var payload = Payload.Rent(length);
                await _link.ReceivePayloadAsync(payload.Memory);
                if (IsRecovery(request))
                    await RunInOrderAsync(request, payload);
                else
                    Receive(request, payload);
            }
        }
        finally
        {
            Abort();
            Leave();
        }
    }

    /// <summary>Drops the queued requests, and waits for the running ones.</summary>
    public async Task CloseAsync()
    {
        Abort();
        await _link.DisposeAsync();
        await _drained.Task;
    }

    public async ValueTask DisposeAsync() => await CloseAsync();

    public void Abort()
    {
        lock (_lock)
            _isClosed = true;
        _link.Abort();
        _ = _closed.CancelAsync();
    }

    private FileId OrRoot(FileId file) => file == default ? export.Tree.Root : file;

    /// <summary>
    /// Tells whether a request repairs what a crash may have lost, which precedes every other change.
    /// </summary>
    private bool IsRecovery(in Request request)
    {
        if (request.Slot >= Request.Slots)
            throw new InvalidDataException($"There is no slot {request.Slot}.");
        if (request.Has(RequestOptions.Replay))
        {
            return session.IsAwaited && request.Operation.ChangesData()
                ? true
                : throw new InvalidDataException("A replay is only valid in the grace period.");
        }

        return session.IsAwaited
            && request.Operation == Operation.Write
            && session.Seat[request.Slot] is { State: ChangeState.Appending } record
            && record.RequestId == request.Id;
    }

    private void Receive(in Request request, Payload payload)
    {
        lock (_lock)
        {
            if (_isClosed)
                return;
            if (request.Operation == Operation.Ping)
                Send(request.Id, new() { Sequence = sessions.FenceRevision }, default);
            else if (request.Operation == Operation.ReclaimOpen && !_hasResumed)
                _reclaimedFiles[request.Handle] = request;
            else if (request.Operation == Operation.ReclaimOpen)
                export.Open.Add(session.Seat.Number, request.Handle, request.File, request.Flags);
            else if (request.Operation is >= Operation.ReturnDelegations and <= Operation.RecallDone)
                ReceiveAboutDelegations(request);
            else if (request.Operation == Operation.ReclaimLock && !_hasResumed)
                _reclaimedLocks.Add((request.File, LockOf(payload)));
            else if (request.Operation == Operation.Resume && !_hasResumed)
                Resume(request);
            else if (Interlocked.Add(ref _backlogBytes, payload.Length + RequestOverheadBytes) > MaxBacklogBytes)
                throw new InvalidDataException("Too many requests are unanswered.");
            else if (_deferred is not null)
                _deferred.Add((request, payload));
            else
                Start(request, payload);
        }
    }

    // Before the resume, the session's open files are not registered. Its recalls are sent again then.
    private void ReceiveAboutDelegations(in Request request)
    {
        if (!_hasResumed)
            return;
        if (request.Operation == Operation.ReturnDelegations)
            export.Delegations.ReturnAll(session.Seat.Number);
        else if (request.Operation == Operation.CachesDropped)
            export.Delegations.CachesDropped(session.Seat.Number);
        else
            export.Delegations.Complete(session.Seat.Number, request.Offset, isKept: request.Flags != 0);
    }

    private void SendRecall(Recall recall) =>
        SendNow(
            Recall.ReplyId,
            recall.ToReply() with
            {
                File = export.Tree.ForClient(recall.File),
            },
            recall.ToPayload()
        );

    private void Resume(in Request request)
    {
        _hasResumed = true;
        session.ResumeId = request.Id;
        export.Open.Replace(session.Seat.Number, _reclaimedFiles);
        export.Locks.Replace(session.Seat.Number, _reclaimedLocks);
        if (request.Has(RequestOptions.Delegate) && export.HasFormat3)
            export.Delegations.Attach(session.Seat.Number, SendRecall, request.Has(RequestOptions.AllRecalls));
        foreach (var reclaim in _reclaimedFiles.Values.Where(reclaim => reclaim.Has(RequestOptions.Mappable)))
            export.Mappings.Add(session, reclaim.File);
        _reclaimedFiles.Clear();
        _reclaimedLocks.Clear();
        sessions.MarkResumed(session);
        _ = StartDeferredAsync(request.Id);
    }

    private async Task StartDeferredAsync(ulong resumeId)
    {
        await sessions.Recovered;
        try
        {
            lock (_lock)
            {
                if (_isClosed)
                    return;
                Send(resumeId, new() { Count = export.Delegations.IsAttached(session.Seat.Number) ? 1 : 0 }, default);
                foreach (var (request, payload) in _deferred!)
                    Start(request, payload);
                _deferred = null;
            }

            _link.Flush();
        }
        catch (InvalidDataException error)
        {
            sessions.Report(session, error);
            Abort();
        }
    }

    private void Start(Request request, Payload payload)
    {
        var size = payload.Length + RequestOverheadBytes;
        if (request.Operation == Operation.Read && request.Has(RequestOptions.Delegate))
            export.Delegations.Add(session.Seat.Number, request.File, isOfPages: true);
        if (TryAnswerAtOnce(request, payload))
        {
            Interlocked.Add(ref _backlogBytes, -size);
            return;
        }

        Interlocked.Increment(ref _users);
        var isBatched = request.Operation == Operation.Write && payload.Length <= MaxBatchedWrite;
        Action work = () => _ = RunAndLeaveAsync();
        if (isBatched)
            (_writes ??= new(StartBlocking, _link.Flush)).Add(request.File, work);
        else
            StartBlocking(work);

        async Task RunAndLeaveAsync()
        {
            var answering = AnswerAsync(request, payload);
            var isInBatch = isBatched && answering.IsCompleted;
            await answering;
            if (!isInBatch)
                _link.Flush();
            Interlocked.Add(ref _backlogBytes, -size);
            Leave();
        }
    }

    private void StartBlocking(Action work)
    {
        if (!SocketPoller.TryKeep(work))
            workers.Post(work);
    }

    private bool TryAnswerAtOnce(in Request request, Payload payload)
    {
        var id = request.Id;
        if (request.Operation == Operation.Goodbye)
            _ = sessions.EndAsync(session, "it unmounted the volume");
        else if (!request.Operation.IsChange() && export.Refuses(session, request.Operation))
            Send(id, new() { Error = Errno.Busy }, default);
        else if (export.MayAwaitMapping(session, request))
            return false;
        else if (request.Operation.IsLocking())
            export.Locks.Handle(request.Operation, request.File, LockOf(payload), (reply, held) =>
                SendNow(id, reply, held)
            );
        else if (
            request is { Operation: Operation.Read, Length: <= MaxInlineRead }
            && export.Queries.TryReadCached(request, out var data)
        )
            Send(id, default, data);
        else
            return false;
        return true;
    }

    private FileLock LockOf(Payload payload)
    {
        var wanted = FileLock.Read(payload.Span, session.Seat.Number);
        payload.Release();
        return wanted;
    }

    private async Task RunInOrderAsync(Request request, Payload payload)
    {
        await workers.SwitchTo();
        if (request.Has(RequestOptions.Replay))
        {
            await AnswerAsync(request, payload);
        }
        else
        {
            // An interrupted append is answered only when the other sessions can be told of the new size.
            await AnswerAsync(request, payload.Borrow(), sendsReply: false);
            Receive(request, payload);
        }

        _link.Flush();
    }

    /// <summary>Runs a request and queues its reply.</summary>
    private async ValueTask AnswerAsync(Request request, Payload payload, bool sendsReply = true)
    {
        try
        {
            if (
                !_isClosed
                && await export.ExecuteAsync(session, request, payload, _closed.Token) is var answer
                && sendsReply
            )
                Send(request.Id, answer.Reply, answer.Result);
        }
        catch (OperationCanceledException) when (_isClosed)
        {
            // It was waiting for a recall.
        }
        catch (InvalidDataException error)
        {
            sessions.Report(session, error);
            Send(request.Id, new() { Error = Errno.InvalidArgument }, default);
        }
        catch (Exception error)
        {
            // A change may lack its record. Only the recovery of the next server can resolve that.
            sessions.Fail(error);
        }

        payload.Release();
    }

    private void Send(ulong id, Reply reply, Payload payload) =>
        _link.Enqueue(reply with { Id = id, Checkpoint = export.State.Checkpoint }, payload);

    private void SendNow(ulong id, Reply reply, Payload payload)
    {
        Send(id, reply, payload);
        _link.Flush();
    }

    private void Leave()
    {
        if (Interlocked.Decrement(ref _users) == 0)
            _drained.SetResult();
    }
}
