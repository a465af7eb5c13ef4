using Holdfast.Cluster.Syncs;
using Holdfast.Contracts.Helpers.Syncs;
using Holdfast.Sync.Locking;
using Holdfast.Sync.Sessions;

namespace Holdfast.Workers.Jobs;

/// <summary>Builds a worker's reports from the status of its sessions, which run one after another.</summary>
internal sealed class SessionReporter(string fingerprint, int port, TimeProvider time)
{
    private readonly Dictionary<string, DateTimeOffset> _behindSince = [];
    private readonly DateTimeOffset _started = time.GetUtcNow();

    /// <summary>Gets the part of a report that outlasts a session.</summary>
    public SessionReport Base { get; private set; } = new() { Fingerprint = fingerprint, Port = port };

    /// <summary>Carries the counts of a session that has ended into all later reports.</summary>
    public void Retire(SyncStatus status) => Base = WithCounts(status);

    /// <param name="decided">The ID of the hold that this session has confirmed or rejected.</param>
    public SessionReport Build(SyncStatus status, SessionConfig config, string? decided, LockCoordinator? locks)
    {
        List<EndpointProgress> endpoints = [.. status.Endpoints.Select(endpoint => ProgressOf(endpoint, config))];

        // The session only knows that an endpoint has not dialed in. The agent knows why.
        var absent = status.Hold is null ? endpoints.Find(endpoint => endpoint.Reason is not null) : null;
        var isSettled = status.Hold is null && (status.State == SyncState.Idle || decided == config.Held?.Id);
        return WithCounts(status) with
        {
            Phase = absent is null ? SessionMapping.PhaseOf(status.State) : SessionPhase.Waiting,
            Reason = absent is null ? status.WaitReason : $"endpoint {absent.Name}: {absent.Reason}",
            Endpoints = endpoints,
            FailedPaths = status.FailedPaths,
            Failures = [.. status.Failures.Select(SessionMapping.InfoOf), .. LockWarnings(status, config, locks)],
            Held = SessionMapping.HeldOf(status.Hold),
            Released = isSettled ? config.Held?.Id : null,
        };
    }

    private IEnumerable<SyncFailureInfo> LockWarnings(
        SyncStatus status,
        SessionConfig config,
        LockCoordinator? locks
    ) =>
        from peer in config.Peers
        where peer.LockProblem is not null || (status.State == SyncState.Idle && locks?.IsEnforcing(peer.Name) == false)
        select new SyncFailureInfo(
            ".",
            peer.Name,
            peer.LockProblem is null ? LockErrors.NotEnabled().Code : "sync.locking-unavailable",
            peer.LockProblem ?? $"{LockErrors.NotEnabled().Message} {LockErrors.NotEnabled().Hint}",
            _started,
            IsWarning: true
        );

    private SessionReport WithCounts(SyncStatus status) =>
        Base with
        {
            Counters = Base.Counters.Plus(SessionMapping.CountersOf(status)),
            Conflicts =
            [
                .. Base
                    .Conflicts.Concat(status.Conflicts.Select(SessionMapping.InfoOf))
                    .OrderByDescending(conflict => conflict.Time)
                    .Take(SyncStatus.MaxListed),
            ],
        };

    private EndpointProgress ProgressOf(EndpointStatus endpoint, SessionConfig config)
    {
        // Recomputing it would make every report differ, and each difference is written to the store.
        var since = time.GetUtcNow() - endpoint.Lag;
        if (_behindSince.TryGetValue(endpoint.Name, out var before) && (since - before).Duration().TotalSeconds < 1)
            since = before;
        _behindSince[endpoint.Name] = since;

        var peer = config.Peers.FirstOrDefault(peer => peer.Name == endpoint.Name);
        return new(
            endpoint.Name,
            endpoint.Connected,
            endpoint.Connected ? null : peer?.WaitReason ?? endpoint.WaitReason,
            endpoint.Files,
            endpoint.Backlog,
            endpoint.BacklogBytes,
            endpoint.Lag > TimeSpan.Zero ? since : null
        );
    }
}
