using System.Globalization;
using Holdfast.Agent.Declarations;
using Holdfast.Agent.Resources.Processes;
using Holdfast.Agent.Status;
using Holdfast.Cluster.Jobs;
using Holdfast.Cluster.Planning;
using Holdfast.Cluster.Syncs;
using Holdfast.Configuration;
using Holdfast.Contracts.Nodes;
using Holdfast.Contracts.Syncs;

namespace Holdfast.Agent.Syncs;

/// <summary>Describes a sync from the store's records alone, so that no node has to answer.</summary>
internal static class SyncDescriptions
{
    public static SyncInfo Describe(SyncInstance sync, JobInfo job, FrozenRoles frozen, DateTimeOffset now)
    {
        SessionRecord? stored = sync.Stored.Value;
        var isActive = SyncInstance.FindActive(sync.View, sync.Id) is not null;
        var endpoints = sync.Spec.Endpoints.Select(one => Describe(sync, one, isActive, frozen, now)).ToList();
        var hold = sync.View.Ledgers.GetValueOrDefault(sync.Name).Value?.Hold;
        var (state, reason, since) =
            !isActive || job.State == JobState.Paused ? (SyncCondition.Paused, job.Reason, hold?.At)
            : stored?.Report.Held is { } held ? StateOf(held, stored.Decision)
            : sync.LiveSession is { } session ? StateOf(session, endpoints)
            : StateBetweenSessions(sync, job, endpoints);
        return new()
        {
            Name = sync.Id,
            Rule = SyncWriter.Format(sync.Spec.Mode),
            Schedule = sync.Spec.IsMonitor ? "monitor" : job.Schedule,
            State = state,
            Reason = reason,
            Since = since,
            Node = job.Owner,
            Epoch = stored?.Epoch.ToString(CultureInfo.InvariantCulture),
            IsPaused = hold is not null,
            Locking = sync.Spec.Locking,
            NextRun = sync.Spec.IsMonitor ? null : job.Next,
            LastRun = job.Last,
            LagSeconds = endpoints.Max(endpoint => endpoint.LagSeconds),
            Backlog = endpoints.Sum(endpoint => endpoint.Backlog),
            BacklogBytes = endpoints.Sum(endpoint => endpoint.BacklogBytes),
            Totals = stored?.Totals() ?? new(),
            LastConflict = stored?.Report.Conflicts is [var latest, ..] ? latest.Time : null,
            FailedPaths = stored?.Report.FailedPaths ?? 0,
            Failures = [.. CycleWarning(sync, now), .. stored?.Report.Failures ?? []],
            Held = stored?.Report.Held,
            Endpoints = endpoints,
        };
    }

    private static IEnumerable<SyncFailureInfo> CycleWarning(SyncInstance sync, DateTimeOffset now) =>
        new SyncCycles(sync.View.Syncs()).Find(sync.View.Roles[sync.Name].Value) is { } cycle
            ? [new(".", cycle[0].To.Name, "sync.cycle", SyncCycles.Describe(cycle), now, IsWarning: true)]
            : [];

    private static (SyncCondition, string, DateTimeOffset?) StateOf(HeldChange held, BrakeDecision? decision) =>
        decision switch
        {
            null => (SyncCondition.Held, held.Message, held.Since),
            { Confirmed: true } => (SyncCondition.Waiting, "the confirmed changes have not been applied yet", null),
            _ => (SyncCondition.Held, $"{held.Message} The rejection has not taken effect.", held.Since),
        };

    private static (SyncCondition, string, DateTimeOffset?) StateOf(SessionRecord session, List<SyncEndpointInfo> all)
    {
        var report = session.Report;
        if (report.Phase is SessionPhase.Connecting or SessionPhase.Waiting or SessionPhase.Held)
            return (
                SyncCondition.Waiting,
                Missing(all) ?? report.Reason ?? "connecting to the endpoints",
                session.Since
            );

        // The store knows that an endpoint is gone before the session's next report does.
        if (Missing(all) is { } missing)
            return (SyncCondition.Waiting, missing, null);
        return report.Phase switch
        {
            SessionPhase.Scanning => (SyncCondition.Scanning, "scanning for changes", null),
            SessionPhase.Syncing => (SyncCondition.Syncing, "transferring changes", null),
            _ when report.FailedPaths > 0 => (
                SyncCondition.Idle,
                $"{report.FailedPaths} {(report.FailedPaths == 1 ? "path" : "paths")} cannot be synced",
                null
            ),
            _ => (SyncCondition.Idle, "up to date", null),
        };
    }

    private static (SyncCondition, string, DateTimeOffset?) StateBetweenSessions(
        SyncInstance sync,
        JobInfo job,
        List<SyncEndpointInfo> endpoints
    ) =>
        job switch
        {
            { Owner: null } => (SyncCondition.Waiting, job.Reason, null),
            { State: JobState.Running or JobState.Resuming } => (
                SyncCondition.Waiting,
                $"the session is starting on {job.Owner}",
                null
            ),
            { Present: null, Last: { State: JobState.Failed } last } => (SyncCondition.Failed, last.Reason, last.Ended),
            _ when sync.Spec.IsMonitor || job.Present is not null => (SyncCondition.Waiting, job.Reason, null),
            _ => (
                SyncCondition.Idle,
                Missing(endpoints) is { } missing ? $"{job.Reason}; {missing}" : job.Reason,
                null
            ),
        };

    private static string? Missing(List<SyncEndpointInfo> endpoints) =>
        endpoints.Where(one => !one.Available).Select(one => $"endpoint {one.Name}: {one.Reason}").FirstOrDefault();

    private static SyncEndpointInfo Describe(
        SyncInstance sync,
        SyncEndpointSpec endpoint,
        bool isActive,
        FrozenRoles frozen,
        DateTimeOffset now
    )
    {
        var location = sync.Locate(endpoint);
        // A worker whose I/O waits stays connected, and finds no changes.
        if (location is { MayRun: true, Node: { } at } && frozen.WhyFrozen(endpoint.Path, at) is { } why)
            location = location with { Worker = null, Reason = why };
        var progress = sync.Stored.Value?.Report.Endpoints.FirstOrDefault(known => known.Name == endpoint.Name);
        var isAvailable = isActive && location.Worker?.Fingerprint is not null;
        var isLive = sync.LiveSession is not null;
        var isConnected = isAvailable && isLive && progress is { Connected: true };
        return new()
        {
            Name = endpoint.Name,
            Kind =
                endpoint.Node is not { } node ? "role"
                : sync.View.IsClient(node) ? "client"
                : "node",
            Path = endpoint.Path,
            Role = endpoint.Role?.Value,
            Node = location.Node?.Value,
            User = endpoint.User ?? sync.Spec.User ?? RunAs.DefaultUser,
            IsSource = sync.Spec.Mode != SyncMode.MultiWay && endpoint == sync.Spec.Endpoints[0],
            Available = isAvailable,
            Connected = isConnected,
            Reason =
                !isActive ? "the sync is disabled"
                : isConnected ? progress!.Reason
                : location.Reason ?? (isLive ? progress?.Reason : null),
            Files = progress?.Files ?? 0,
            LagSeconds = progress?.BehindSince is { } since
                ? Math.Max(0, Math.Round((now - since).TotalSeconds, 1))
                : 0,
            Backlog = progress?.Backlog ?? 0,
            BacklogBytes = progress?.BacklogBytes ?? 0,
            Detection = location.Worker?.Detection,
        };
    }
}
