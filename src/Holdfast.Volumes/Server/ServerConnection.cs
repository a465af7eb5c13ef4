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
    private const int MaxInlineRead = 128 << 10;

    private readonly FrameLink<Request, Reply> _link = new(stream);
    private readonly Lock _lock = new();
    private readonly TaskCompletionSource _drained = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly Dictionary<ulong, FileId> _reclaimedFiles = [];
    private readonly List<(FileId, FileLock)> _reclaimedLocks = [];
    private List<(Request Request, Payload Payload)>? _deferred = [];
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
                    await workers.RunAsync(() => Run(request, payload));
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
    }

    private static FileLock ValidLock(FileLock wanted) =>
        wanted.Start >= 0 && wanted.Start <= wanted.End
            ? wanted
            : throw new InvalidDataException("A lock has no valid range.");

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
                Send(request.Id, default, default);
            else if (request.Operation == Operation.ReclaimOpen && !_hasResumed)
                _reclaimedFiles[request.Handle] = request.File;
            else if (request.Operation == Operation.ReclaimLock && !_hasResumed)
                _reclaimedLocks.Add((request.File, LockOf(payload)));
            else if (request.Operation == Operation.Resume && !_hasResumed)
                Resume(request.Id);
            else if (Interlocked.Add(ref _backlogBytes, payload.Length + RequestOverheadBytes) > MaxBacklogBytes)
                throw new InvalidDataException("Too many requests are unanswered.");
            else if (_deferred is not null)
                _deferred.Add((request, payload));
            else
                Start(request, payload);
        }

        _link.Flush();
    }

    private void Resume(ulong id)
    {
        _hasResumed = true;
        export.Open.Replace(session.Seat.Number, _reclaimedFiles);
        export.Locks.Replace(session.Seat.Number, _reclaimedLocks);
        _reclaimedFiles.Clear();
        _reclaimedLocks.Clear();
        sessions.MarkResumed(session);
        _ = StartDeferredAsync(id);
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
                Send(resumeId, default, default);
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
        if (TryAnswerAtOnce(request, payload))
        {
            Interlocked.Add(ref _backlogBytes, -size);
            return;
        }

        Interlocked.Increment(ref _users);
        var work = () =>
        {
            Run(request, payload);
            Interlocked.Add(ref _backlogBytes, -size);
            Leave();
        };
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
        var wanted = ValidLock(Wire.Read<FileLock>(payload.Span)) with { Seat = session.Seat.Number };
        payload.Release();
        return wanted;
    }

    private void Run(in Request request, Payload payload)
    {
        try
        {
            if (!_isClosed)
                SendNow(request.Id, export.Execute(session, request, payload.Span, out var result), result);
        }
        catch (InvalidDataException error)
        {
            sessions.Report(session, error);
            SendNow(request.Id, new() { Error = Errno.InvalidArgument }, default);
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
