using Holdfast.Cluster.Syncs;
using Holdfast.Contracts.Helpers.Syncs;
using Holdfast.Sync.Locking;
using Holdfast.Sync.Model;
using Holdfast.Sync.Remote;
using Holdfast.Sync.Sessions;
using SyncOperation = Holdfast.Contracts.Helpers.Syncs.SyncOperation;

namespace Holdfast.Workers.Jobs;

/// <summary>Runs a session as the agent configures it, and starts a new one when its epoch or spec changes.</summary>
internal sealed class SessionRunner(AgentConnection agent, Action<string> log, TimeProvider time)
{
    private static readonly TimeSpan ReportInterval = TimeSpan.FromMilliseconds(500);

    private volatile LockCoordinator? _locks;
    private BrakeDecision? _decided;
    private string? _loggedReason;

    /// <summary>Gets the last report of a scheduled run, once it has caught up or is held by the brake.</summary>
    public SessionReport? Outcome { get; private set; }

    public async Task RunAsync(CancellationToken stop)
    {
        await agent.Session.WaitAsync(_ => true, stop);
        using var listener = new EndpointListener(agent.Session, time);
        await TaskRace.RunAsync([listener.RunAsync, over => RunSessionsAsync(listener, over)], stop);
    }

    public SyncReply Handle(SyncRequest request)
    {
        switch (request.Operation)
        {
            case SyncOperation.ListLocks:
                return new() { Locks = LockRequests.List(_locks, request) };
            case SyncOperation.Unlock:
                LockRequests.Break(_locks, request);
                log($"the lock on {request.Path} was broken");
                return new();
            default:
                throw AgentConnection.Unsupported(request);
        }
    }

    private async Task RunSessionsAsync(EndpointListener listener, CancellationToken stop)
    {
        var reporter = new SessionReporter(listener.Fingerprint, listener.Port, time);
        agent.Link.Report(reporter.Base);
        while (Outcome is null)
        {
            var config = await agent.Session.WaitAsync(latest => latest.Epoch > 0, stop);
            try
            {
                await RunSessionAsync(config, listener, reporter, stop);
            }
            catch (HoldfastException error) when (config.Spec.IsMonitor || error.Code == SyncErrors.StaleEpochCode)
            {
                // If this node still owns the sync, its agent raises the epoch. If not, it stops this worker.
                Report(
                    reporter.Base with
                    {
                        Phase = SessionPhase.Waiting,
                        Reason = $"{error.Message} {error.Hint} [{error.Code}]",
                    }
                );
                await agent.Session.WaitAsync(
                    latest => IsSuperseded(config, latest) || !latest.Peers.SequenceEqual(config.Peers),
                    stop
                );
            }
        }
    }

    private async Task RunSessionAsync(
        SessionConfig config,
        EndpointListener listener,
        SessionReporter reporter,
        CancellationToken stop
    )
    {
        using var locks = config.Spec.Locking
            ? new LockCoordinator(config.Spec.Endpoints.Select(endpoint => endpoint.Name), time, log)
            : null;
        var options = SessionMapping.OptionsOf(config, ConnectAsync, time);
        var session = new SyncSession(options with { OnAction = Log, OnFailure = Log });
        (_locks, _decided) = (locks, null);
        try
        {
            await TaskRace.RunAsync(
                [
                    config.Spec.IsMonitor
                        ? session.WatchAsync
                        : async over => Outcome = Build(reporter, await session.CatchUpAsync(over)),
                    over => SuperviseAsync(session, reporter, over),
                    over => agent.Session.WaitAsync(latest => IsSuperseded(config, latest), over),
                ],
                stop
            );
        }
        finally
        {
            agent.Link.Report(Outcome ?? Build(reporter, session.Status));
            reporter.Retire(session.Status);
            _locks = null;
        }

        async Task<ISyncEndpoint> ConnectAsync(string name, CancellationToken cancellationToken)
        {
            var endpoint = await listener.ConnectAsync(name, cancellationToken);
            return locks?.Attach(name, endpoint, endpoint) ?? endpoint;
        }
    }

    /// <summary>Passes limits and decisions in, and reports out. Returns only when a scheduled run is held.</summary>
    private async Task SuperviseAsync(SyncSession session, SessionReporter reporter, CancellationToken stop)
    {
        var stall = new StallLimit(time);
        while (true)
        {
            var config = agent.Session.Value;
            if (session.BandwidthLimit != config.BytesPerSecond)
                session.BandwidthLimit = config.BytesPerSecond;

            // A decision counts once. The same files may be deleted again later, which gives the same ID.
            if (config.Decision is null)
                _decided = null;
            var status = session.Status;
            if (config.Decision is { } decision && decision != _decided && decision.Id == status.Hold?.Id)
                Decide(session, decision);

            var report = Build(reporter, status);
            Report(report);
            if (!config.Spec.IsMonitor && status.Hold is { } hold && hold.Id != _decided?.Id)
            {
                Outcome = report;
                return;
            }

            if (!config.Spec.IsMonitor)
                stall.Check(status, report);
            await Task.Delay(ReportInterval, time, stop);
        }
    }

    private static bool IsSuperseded(SessionConfig running, SessionConfig latest) =>
        latest.Epoch != running.Epoch || latest.Spec != running.Spec || latest.IsUpgrading != running.IsUpgrading;

    private void Decide(SyncSession session, BrakeDecision decision)
    {
        if (!(decision.Confirmed ? session.Confirm(decision.Id) : session.Reject(decision.Id)))
            return;
        _decided = decision;
        log($"the held changes {decision.Id} were {(decision.Confirmed ? "confirmed" : "rejected")}");
    }

    private SessionReport Build(SessionReporter reporter, SyncStatus status) =>
        reporter.Build(status, agent.Session.Value, _decided?.Id, _locks);

    private void Report(SessionReport report)
    {
        if (report.Reason is not null && report.Reason != _loggedReason)
            log($"waiting: {report.Reason}");
        _loggedReason = report.Reason;
        agent.Link.Report(report);
    }

    private void Log(SyncAction action)
    {
        if (action.Kind == SyncActionKind.Conflict)
            log($"conflict: {action.Endpoint}: {action.Path} was kept as {action.OtherPath}");
    }

    private void Log(SyncFailure failure)
    {
        var level = failure.IsWarning ? "warning" : "error";
        log($"{level}: {failure.Endpoint}: {failure.Path}: {failure.Message} [{failure.Code}]");
    }
}
