using System.Collections.Immutable;
using Holdfast.Volumes.Protocol;

namespace Holdfast.Volumes.Server;

/// <summary>Admits and ends sessions, one at a time, and ends the grace period when none is awaited.</summary>
#pragma warning disable CA1001 // Late callers still take their turn, and the semaphore has no wait handle.
internal sealed class SessionManager
#pragma warning restore CA1001
{
    private readonly SemaphoreSlim _turn = new(1);
    private readonly TaskCompletionSource _reclaimed = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly TaskCompletionSource _recovered = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly TaskCompletionSource<Exception> _failed = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly string _directory;
    private readonly Export _export;
    private readonly WorkerPool _workers;
    private readonly VolumeServerOptions _options;
    private HashSet<VolumeMember> _members;
    private volatile ImmutableList<Session> _sessions = [];
    private volatile bool _isClosed;

    public SessionManager(string directory, Export export, WorkerPool workers, VolumeServerOptions options)
    {
        (_directory, _export, _workers, _options, _members) = (
            directory,
            export,
            workers,
            options,
            [.. options.Members]
        );
        foreach (var seat in export.State.Seats.Where(seat => !seat.IsFree))
        {
            if (_members.Where(seat.IsHeldBy).ToArray() is [var member])
                _sessions = _sessions.Add(new(seat, member) { IsAwaited = true });
            else
                seat.Free();
        }

        FenceRevision = options.FenceRevision;
        CheckReclaimed();
    }

    /// <inheritdoc cref="VolumeServerOptions.FenceRevision"/>
    public long FenceRevision { get; private set; }

    /// <summary>Gets a task that completes when the grace period is over.</summary>
    public Task Recovered => _recovered.Task;

    public Task<Exception> Failed => _failed.Task;

    public IReadOnlyList<Session> All => _sessions;

    /// <summary>Waits for the stored sessions, ends those that do not return, and then lets requests run.</summary>
    public async Task RecoverAsync(CancellationToken stopping)
    {
        if (!await _reclaimed.Task.CompletesWhileRunningAsync(_options.ReclaimTimeout, _options.Time, stopping))
        {
            var reason = $"it did not reconnect within {_options.ReclaimTimeout.TotalSeconds:0.#} s";
            await InTurnAsync(() => RemoveAsync(session => session.IsAwaited, reason));
        }

        // From here on, no change of an earlier epoch is replayed.
        await InTurnAsync(async () =>
        {
            await _workers.RunAsync(_export.Data.Checkpoint);
            _recovered.SetResult();
        });
    }

    /// <summary>
    /// Answers a hello. An accepted session has no other connection, and no request that is still running.
    /// </summary>
    public async Task<(Welcome Welcome, ServerConnection? Connection)?> AdmitAsync(
        Hello hello,
        VolumeMember member,
        Stream stream
    )
    {
        (Welcome, ServerConnection?)? answer = null;
        await InTurnAsync(async () =>
        {
            var (admission, session) = await FindOrCreateAsync(hello, member);
            var state = _export.State;
            if (session is not null)
            {
                await session.DisconnectAsync();
                if (session.IsAwaited)
                {
                    session.Seat.ForgetAfter(state.Checkpoint);
                    admission = Admission.AcceptedForReplay;
                }

                session.Connection = new(session, stream, _export, this, _workers);
                if (_isClosed)
                    session.Connection.Abort();
            }

            answer = (new(admission, state.Epoch, state.Checkpoint), session?.Connection);
        });
        return answer;
    }

    public void MarkResumed(Session session)
    {
        session.IsAwaited = false;
        CheckReclaimed();
    }

    public Task SetMembersAsync(HashSet<VolumeMember> members, long fenceRevision) =>
        InTurnAsync(async () =>
        {
            _members = members;
            await RemoveAsync(session => !members.Contains(session.Member), "its lease ended");
            FenceRevision = fenceRevision;
        });

    /// <summary>Clients learn of delegations when they reconnect.</summary>
    public Task EnableFormat3Async() =>
        InTurnAsync(() =>
        {
            if (_export.HasFormat3)
                return Task.CompletedTask;
            _export.EnableFormat3();
            return Task.WhenAll(_sessions.Select(session => session.DisconnectAsync()));
        });

    public Task SetMaintenanceAsync(string? node) =>
        InTurnAsync(() =>
        {
            // The other nodes reconnect, and their retries are refused.
            var isRestricted = node is not null && node != _export.MaintenanceNode;
            _export.MaintenanceNode = node;
            return Task.WhenAll(
                _sessions
                    .Where(session => isRestricted && session.Member.Node != node)
                    .Select(session => session.DisconnectAsync())
            );
        });

    public async Task EndAsync(Session ended, string reason)
    {
        await Task.Yield(); // The caller is one of the session's requests.
        await InTurnAsync(() => RemoveAsync(session => session == ended, reason));
    }

    public void Report(Session session, Exception error) =>
        _options.Log($"{session.Member.Node} sent an invalid request: {error.Message}");

    /// <summary>Stops serving at once. The clients keep their requests for the next server.</summary>
    public void Fail(Exception error)
    {
        _export.State.Health.Fail(error.Message);
        _isClosed = true;
        _sessions.ForEach(session => session.Connection?.Abort());
        var failure = error is DiskFailedException ? ServerErrors.DiskFailed(_directory, error.Message) : error;
        if (_failed.TrySetResult(failure))
            _options.Log(error is DiskFailedException ? failure.Message : $"The server failed: {error}");
    }

    /// <summary>
    /// Closes every connection, and waits until no request is running. The sessions remain on the disk.
    /// </summary>
    public async Task CloseAsync()
    {
        _isClosed = true;
        await _turn.WaitAsync();
        await Task.WhenAll(_sessions.Select(session => session.DisconnectAsync()));
        _turn.Release();
    }

    private async Task<(Admission, Session?)> FindOrCreateAsync(Hello hello, VolumeMember member)
    {
        if (!_members.Contains(member))
            return (Admission.NotMember, null);
        if (_sessions.Find(session => session.Seat.Session == hello.Session && session.Member == member) is { } known)
            return (Admission.Accepted, known);
        if (
            hello.IsResuming != 0
            || hello.Session == Guid.Empty
            || _sessions.Exists(session => session.Seat.Session == hello.Session)
        )
            return (
                _sessions.Exists(session => session.Member.Node == member.Node)
                    ? Admission.Replaced
                    : Admission.SessionEnded,
                null
            );

        await RemoveAsync(session => session.Member.Node == member.Node, "it mounted the volume again");
        if (_export.State.Seats.FirstOrDefault(seat => seat.IsFree) is not { } seat)
            return (Admission.TooManyClients, null);
        await _workers.RunAsync(() => seat.Assign(hello.Session, member));
        var created = new Session(seat, member);
        _sessions = _sessions.Add(created);
        return (Admission.Accepted, created);
    }

    /// <summary>Ends sessions. Their locks are released only when they can neither write nor reclaim them.</summary>
    private async Task RemoveAsync(Predicate<Session> condition, string reason)
    {
        var removed = _sessions.FindAll(condition);
        await Task.WhenAll(removed.Select(session => session.DisconnectAsync()));
        foreach (var session in removed)
        {
            await _workers.RunAsync(session.Seat.Free);
            _sessions = _sessions.Remove(session);
            _export.Locks.Replace(session.Seat.Number, []);
            _export.Open.Replace(session.Seat.Number, ImmutableDictionary<ulong, Request>.Empty);
            _export.Mappings.RemoveAll(session);
            _export.Delegations.Detach(session.Seat.Number);
            _options.Log($"The session of {session.Member.Node} was ended because {reason}.");
        }

        CheckReclaimed();
    }

    private void CheckReclaimed()
    {
        Interlocked.MemoryBarrier(); // Of two sessions that resume at once, one must see both.
        if (!_sessions.Exists(session => session.IsAwaited))
            _reclaimed.TrySetResult();
    }

    private async Task InTurnAsync(Func<Task> work)
    {
        await _turn.WaitAsync();
        try
        {
            if (!_isClosed)
                await work();
        }
        catch (Exception error)
        {
            Fail(error);
        }
        finally
        {
            _turn.Release();
        }
    }
}
