using System.Runtime.InteropServices;
using Holdfast.Linux.Fuse;
using Holdfast.Linux.Native;
using Holdfast.Volumes.Protocol;
using Link = Holdfast.Volumes.Protocol.FrameLink<Holdfast.Volumes.Protocol.Reply, Holdfast.Volumes.Protocol.Request>;

namespace Holdfast.Volumes.Client;

/// <summary>The unanswered calls of a session. It sends them again on each new connection.</summary>
/// <remarks>
/// A call is only withdrawn while there is no connection. The next one replaces the session's open files and locks on
/// the server, so a withdrawn call leaves nothing behind.
/// </remarks>
internal sealed class CallQueue(VolumeClientOptions options)
{
    public const int MaxUnsyncedBytes = 32 << 20;

    // It is longer than an automatic failover, which must not interrupt anything.
    private static readonly TimeSpan UnknownCallerPatience = TimeSpan.FromMinutes(1);

    private readonly Lock _lock = new();
    private readonly SessionState _state = new();
    private readonly Dictionary<ulong, Call> _sent = [];
    private readonly Dictionary<ulong, (FileId File, AttributeChanges? Attributes)> _replaying = [];
    private readonly HashSet<FileId> _failedReplays = [];
    private readonly Stack<byte> _freeSlots = new(Enumerable.Range(0, Request.Slots).Select(slot => (byte)slot));
    private Queue<Call> _waitingForSlot = [];
    private Link? _link;
    private ulong _lastId;
    private ulong _resumeId;
    private ulong _checkpointId;
    private long? _offlineSince = options.Time.GetTimestamp();
    private bool _isRefused;

    public TimeSpan OwnerTimeout { get; set; } = options.OwnerTimeout;

    public VolumeClientState State
    {
        get
        {
            lock (_lock)
            {
                return IsOnline ? VolumeClientState.Online
                    : IsUnavailable ? VolumeClientState.Unavailable
                    : VolumeClientState.Connecting;
            }
        }
    }

    /// <summary>Gets whether a server has accepted the session, even if it is still in its grace period.</summary>
    public bool IsConnected => Volatile.Read(ref _link) is not null;

    /// <summary>Gets the ID of the latest request.</summary>
    public ulong LastId => Volatile.Read(ref _lastId);

    private bool IsOnline => _offlineSince is null;

    private bool IsUnavailable => _isRefused || IsOfflineFor(OwnerTimeout);

    // An exiting program closes its files, and no signal ends that wait.
    private bool FailsCloses => IsUnavailable || IsOfflineFor(UnknownCallerPatience);

    public T WithState<T>(Func<SessionState, T> use)
    {
        lock (_lock)
            return use(_state);
    }

    public void WithState(Action<SessionState> use)
    {
        lock (_lock)
            use(_state);
    }

    /// <summary>Returns the reply, or one with EIO if there can be none.</summary>
    public Task<Reply> SubmitAsync(Call call)
    {
        lock (_lock)
        {
            if (!call.IsRelease && IsUnavailable)
            {
                call.Payload.Release();
                call.Fail(Errno.InputOutput);
                return call.Task;
            }

            if (call.IsSyncOnClose && FailsCloses)
                call.Fail(Errno.InputOutput);
            else if (call is { IsRelease: true, IsSyncOnClose: false } && !IsOnline)
                call.TrySetResult(default); // A program must be able to exit.
            if (call.Request.Operation.IsChange())
                _waitingForSlot.Enqueue(call);
            else
                Send(call);
            SendWaiting();
        }

        _link?.Flush();
        return call.Task;
    }

    /// <summary>Sends a request that concerns only the current connection, if there is one.</summary>
    public void Post(in Request request)
    {
        lock (_lock)
            _link?.Enqueue(request);
        _link?.Flush();
    }

    /// <summary>Tells the server of the files that were opened without it, ahead of every later request.</summary>
    public void RegisterOpenFiles()
    {
        lock (_lock)
        {
            foreach (var request in _state.TakeUnregistered())
                _link?.Enqueue(request);
        }
    }

    /// <summary>Tells whether a reply ends the restoration of the session.</summary>
    public bool IsResume(ulong id)
    {
        lock (_lock)
            return id == _resumeId;
    }

    /// <summary>Restores the session on a new connection: reclaims, replays, retries, and then the resume.</summary>
    public void Attach(Link link, in Welcome welcome)
    {
        lock (_lock)
        {
            _link = link;
            _state.Unsynced.AdvanceTo(welcome.Checkpoint);
            foreach (var (request, payload) in _state.Reclaims)
                link.Enqueue(request, payload);
            foreach (
                var (request, payload) in welcome.Admission == Admission.AcceptedForReplay
                    ? _state.Unsynced.Replays
                    : []
            )
            {
                _replaying[++_lastId] = (
                    request.File,
                    request.DefersAttributes ? Wire.Read<AttributeChanges>(payload.Span) : null
                );
                link.Enqueue(request with { Id = _lastId }, payload);
            }

            foreach (var call in _sent.Values.OrderBy(call => call.Request.Id))
                Transmit(call);
            ResumeAfterReplays();
            SendWaiting();
        }

        link.Flush();
    }

    /// <summary>Notes that the connection is gone, and no longer uses any payload.</summary>
    public void Detach()
    {
        Call[] releases;
        lock (_lock)
        {
            (_link, _offlineSince) = (null, _offlineSince ?? options.Time.GetTimestamp());
            _replaying.Clear();
            _failedReplays.Clear();
            releases = [.. _sent.Values.Where(call => call is { IsRelease: true, IsSyncOnClose: false })];
        }

        Array.ForEach(releases, call => call.TrySetResult(default));
        WithdrawExpired();
    }

    public Call? Find(ulong id)
    {
        lock (_lock)
            return _sent.GetValueOrDefault(id);
    }

    public void Complete(Reply reply)
    {
        Call? call;
        lock (_lock)
        {
            _state.Unsynced.AdvanceTo(reply.Checkpoint);
            if (_sent.TryGetValue(reply.Id, out call))
            {
                Remove(call);
                reply = _state.Apply(call.Request, call.Payload, reply);
            }
            else if (_replaying.Remove(reply.Id, out var replay))
            {
                CompleteReplay(replay.File, replay.Attributes, reply.Error);
            }
            else if (reply.Id == _resumeId)
            {
                _offlineSince = null;
            }

            SendWaiting();
        }

        call?.TrySetResult(reply);
    }

    /// <summary>Fails the calls that have waited too long, or whose callers were killed.</summary>
    /// <returns>False if the connection must be dropped first.</returns>
    public bool WithdrawExpired()
    {
        FailOverdueCloses();
        List<(Call Call, int Error)> expired;
        lock (_lock)
        {
            if (IsOnline)
                return true;
            expired =
            [
                .. _sent
                    .Values.Concat(_waitingForSlot)
                    .Select(call => (call, ErrorOf(call)))
                    .Where(pair => pair.Item2 != 0),
            ];
            if (expired.Count == 0 || _link is not null)
                return expired.Count == 0;
            Withdraw([.. expired.Select(pair => pair.Call)]);
        }

        expired.ForEach(pair => pair.Call.Fail(pair.Error));
        return true;
    }

    /// <summary>
    /// Ends the session while there is no connection. Every call fails from now on: other nodes may hold its locks, and
    /// a lock can protect any file.
    /// </summary>
    /// <returns>The number of files with writes that may be lost.</returns>
    public int LoseSession()
    {
        HashSet<Call> calls;
        int files;
        lock (_lock)
        {
            (calls, files, _isRefused) = ([.. _sent.Values, .. _waitingForSlot], _state.Unsynced.Files.Count, true);
            _offlineSince ??= options.Time.GetTimestamp();
            Withdraw(calls);
            _state.Unsynced.RemoveAll(long.MaxValue);
        }

        foreach (var call in calls)
            call.Fail(Errno.InputOutput);
        return files;
    }

    // They stay queued, so the next server still syncs their files.
    private void FailOverdueCloses()
    {
        Call[] overdue;
        lock (_lock)
            overdue = FailsCloses ? [.. _sent.Values.Concat(_waitingForSlot).Where(call => call.IsSyncOnClose)] : [];
        Array.ForEach(overdue, call => call.Fail(Errno.InputOutput));
    }

    private bool IsOfflineFor(TimeSpan time) =>
        _offlineSince is { } since && options.Time.GetElapsedTime(since) >= time;

    private int ErrorOf(Call call)
    {
        if (call.IsRelease)
            return 0;
        if (IsUnavailable)
            return Errno.InputOutput;
        if (!call.Caller.Interrupted.IsCancellationRequested)
            return 0;

        // Programs do not expect EINTR from a file. For one in another PID namespace, the signal may have been fatal.
        var isKilled =
            call.Caller.Process == 0
                ? IsOfflineFor(UnknownCallerPatience) && !(call.WasSent && call.Request.Operation.IsChange())
                : FuseCaller.IsKilled(call.Caller.Process);
        return isKilled ? Errno.Interrupted : 0;
    }

    private void Withdraw(HashSet<Call> calls)
    {
        _waitingForSlot = new(_waitingForSlot.Where(call => !calls.Contains(call)));
        foreach (var call in calls)
        {
            Remove(call);
            call.Payload.Release();
        }
    }

    private void Remove(Call call)
    {
        if (_sent.Remove(call.Request.Id) && call.Request.Operation.IsChange())
            _freeSlots.Push(call.Request.Slot);
    }

    private void CompleteReplay(FileId file, AttributeChanges? attributes, int error)
    {
        if (error == Errno.NotSupported && attributes is { } refused)
        {
            _state.NewFiles.AddRefused(file, refused);
        }
        else if (error is not (0 or Errno.Stale) && _failedReplays.Add(file)) // ESTALE: the file was deleted.
        {
            _state.LoseWrites(file);
            options.Log(
                $"Unsynced writes to a file were lost: {Marshal.GetPInvokeErrorMessage(error)}. fsync fails until it is reopened."
            );
        }

        ResumeAfterReplays();
    }

    // After the resume, a checkpoint covers the replays. The client must know by then which of them failed.
    private void ResumeAfterReplays()
    {
        if (_replaying.Count == 0)
            _link?.Enqueue(
                new(Operation.Resume)
                {
                    Id = _resumeId = ++_lastId,
                    Options = RequestOptions.Delegate | RequestOptions.AllRecalls,
                }
            );
    }

    private void SendWaiting()
    {
        var unsynced = _state.Unsynced.Bytes;
        while (_freeSlots.Count > 0 && unsynced < MaxUnsyncedBytes && _waitingForSlot.TryDequeue(out var call))
        {
            call.Request = call.Request with { Slot = _freeSlots.Pop() };
            Send(call);
        }

        if (IsOnline && unsynced >= MaxUnsyncedBytes / 2 && !_sent.ContainsKey(_checkpointId))
        {
            Send(new(new(Operation.Checkpoint)));
            _checkpointId = _lastId;
        }
    }

    private void Send(Call call)
    {
        call.Request = call.Request with { Id = ++_lastId };
        _sent[_lastId] = call;
        Transmit(call);
    }

    private void Transmit(Call call)
    {
        _link?.Enqueue(call.Request, call.Payload.Borrow());
        call.WasSent |= _link is not null;
    }
}
