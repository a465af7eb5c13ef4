using Holdfast.Agent.Declarations;
using Holdfast.Agent.Features;
using Holdfast.Agent.Leases;
using Holdfast.Agent.Operations;
using Holdfast.Agent.Peers;
using Holdfast.Agent.Scheduling;
using Holdfast.Agent.Status;
using Holdfast.Cluster.Calendars;
using Holdfast.Cluster.Roles;
using Holdfast.Cluster.Syncs;
using Holdfast.Cluster.Upgrades;
using Holdfast.Configuration;
using Holdfast.Contracts.Helpers.Syncs;
using Holdfast.Contracts.Syncs;
using Holdfast.Hosting;
using Holdfast.Leash.Protocol;
using Microsoft.AspNetCore.Http;

namespace Holdfast.Agent.Syncs;

/// <summary>Runs this node's sync workers, and serves the operations on the cluster's syncs.</summary>
internal sealed class SyncFeature : IAgentFeature
{
    private const int UsualLimit = 100;
    private const int MaxLimit = 1000;

    private readonly SyncContext _node;
    private readonly ClusterOperations _cluster;
    private readonly LocalWorkers _local;
    private readonly WorkerClient _workers;
    private readonly SyncTrials _trials;
    private readonly SyncPreflight _preflight;
    private readonly SyncOperations _syncs;

    public SyncFeature(
        NodeContext node,
        LeaseFeature leases,
        OperationsFeature operations,
        JobFeature jobs,
        StatusFeature status,
        PeerFeature peers
    )
    {
        _cluster = operations.Cluster;
        _node = new(
            node.Name,
            node.Registry,
            node.Feed,
            node.Leash,
            () => leases.Keeper.Standing,
            Jobs.JobFiles.Of(node.Options),
            jobs.Desk.Leaving,
            node.LogDirectory,
            node.Journal,
            node.Time
        );
        _local = new(_node);
        _workers = new(_local, node.Feed, _cluster, peers.ClientFor);
        _trials = new(_node, _cluster, _workers);
        _preflight = new(_trials, node.Time);
        operations.Declaring.CheckSyncs = _preflight.CheckChangesAsync;
        _syncs = new(_node, _cluster, jobs.Operations, status.Report, _workers);
        jobs.Desk.StopOtherWorkers = _local.MakeRoomAsync;
    }

    public Task AdoptAsync(LeashState held, CancellationToken cancellationToken)
    {
        _local.Adopt(held.Units, held.Incarnation);
        return Task.CompletedTask;
    }

    public void AddLoops(NodeLoops loops)
    {
        loops.Add("sync workers", _local.RunAsync);
        loops.Add("sync records", token => RecordCleanup.RunAsync(_node, _trials, token));
    }

    public void OnLeashEvent(LeashEvent happened)
    {
        if (happened is LeashEvent.UnitExited exited)
            _local.OnExit(exited);
    }

    public void MapEndpoints(NodeRoutes routes)
    {
        _workers.MapEndpoints(routes);
        routes.Map(SyncApi.List, _ => _syncs.List());
        routes.Map(SyncApi.Get, http => _syncs.Get(Find(http)));
        routes.Map(SyncApi.Delete, http => _syncs.DeleteAsync(Find(http), http.RequestAborted));
        routes.Map(SyncApi.Run, http => _syncs.RunAsync(Find(http), http.RequestAborted));
        routes.Map(SyncApi.Pause, (http, pause) => _syncs.PauseAsync(Find(http), pause.Reason, http.RequestAborted));
        routes.Map(SyncApi.Resume, http => _syncs.ResumeAsync(Find(http), http.RequestAborted));
        routes.Map(SyncApi.Confirm, (http, held) => DecideAsync(http, held, confirmed: true));
        routes.Map(SyncApi.Reject, (http, held) => DecideAsync(http, held, confirmed: false));
        routes.Map(SyncApi.Test, http => TestAsync(http, Saved(http)));
        routes.Map(SyncApi.Preview, http => PreviewAsync(http, Saved(http)));
        routes.Map(SyncApi.TestDeclaration, (http, yaml) => TestAsync(http, Unsaved(yaml)));
        routes.Map(SyncApi.PreviewDeclaration, (http, yaml) => PreviewAsync(http, Unsaved(yaml)));
        routes.Map(SyncApi.ListConflicts, http => ListConflicts(Find(http)));
        routes.Map(SyncApi.ListLocks, http => ListLocksAsync(http));
        routes.Map(SyncApi.Unlock, (http, request) => UnlockAsync(http, request));
        routes.Map(SyncApi.ListVersions, http => ListVersionsAsync(http));
        routes.Map(SyncApi.Undo, (http, request) => UndoAsync(http, request));
    }

    private static HoldfastException Invalid(string problem, string hint = "Nothing was changed.") =>
        new(ErrorKind.Invalid, "request.invalid", problem, hint);

    internal static T Require<T>(T? part) =>
        part
        ?? throw new HoldfastException(
            ErrorKind.Unavailable,
            "sync.request-failed",
            "The sync worker returned no result."
        );

    private static SyncConflictList ListConflicts(SyncInstance sync) =>
        new(sync.Stored.Value?.Totals().Conflicts ?? 0, sync.Stored.Value?.Report.Conflicts ?? []);

    private SyncInstance Find(HttpContext http) => _syncs.Find(NodeApi.Part(http, "sync"));

    private RoleSpec Saved(HttpContext http)
    {
        var sync = Find(http);
        return sync.View.Roles[sync.Name].Value;
    }

    private RoleSpec Unsaved(string yaml)
    {
        var view = _cluster.Situation().View;
        var declared = DeclarationReader.Read(yaml, "declaration", [.. view.Nodes.Keys]);
        declared.ThrowIfInvalid();
        if (declared.Roles.Where(role => role.Sync is not null).ToList() is not [var sync])
            throw Invalid("The configuration must contain exactly one kind: Sync document.");
        RecordFormat.Require(sync, _cluster.Format, $"Sync {sync.Name}");
        return RelationsWith(sync).Validate(sync).ToList() is { Count: > 0 } problems
            ? throw DeclarationErrors.Of(problems)
            : SyncMemberships.Assign(view.Roles.GetValueOrDefault(sync.Name).Value, sync, _cluster.Format);
    }

    private Task<string> DecideAsync(HttpContext http, SyncDecisionRequest request, bool confirmed) =>
        _syncs.DecideAsync(NodeApi.Part(http, "sync"), new(request.Id, confirmed), http.RequestAborted);

    private SyncRelations RelationsWith(RoleSpec sync)
    {
        var view = _cluster.Situation().View;
        var roles = view.Roles.ToDictionary(role => role.Key, role => role.Value.Value);
        roles[sync.Name] = sync;
        return new(view, roles);
    }

    private Task<SyncTestResult> TestAsync(HttpContext http, RoleSpec sync) =>
        _preflight.TestAsync(sync, RelationsWith(sync), http.RequestAborted);

    private async Task<SyncPreview> PreviewAsync(HttpContext http, RoleSpec sync) =>
        Require((await _trials.RunAsync(sync, SyncOperation.Preview, http.RequestAborted)).Preview);

    private async Task<SyncLockList> ListLocksAsync(HttpContext http)
    {
        var sync = Find(http);
        var request = new SyncRequest(SyncOperation.ListLocks, Limit: http.Limit(UsualLimit, MaxLimit));
        return sync.Spec.Locking
            ? Require((await _syncs.AskSessionAsync(sync, request, http.RequestAborted)).Locks)
            : new(0, []);
    }

    private async Task<string> UnlockAsync(HttpContext http, SyncUnlockRequest request)
    {
        var sync = Find(http);
        if (string.IsNullOrEmpty(request.Path))
            throw Invalid("path: is missing.");
        await _syncs.AskSessionAsync(sync, new(SyncOperation.Unlock, request.Path), http.RequestAborted);
        return _syncs.Announce("sync.unlocked", sync, $"The lock on {request.Path} in sync {sync.Name} was broken.");
    }

    private async Task<SyncVersionList> ListVersionsAsync(HttpContext http)
    {
        DateTimeOffset? since =
            http.Query("since") is not { } text ? null
            : TimeInput.TryParse(text, TimeZoneInfo.Utc, _node.Time, out var at, out var problem) ? at
            : throw Invalid($"since: {problem}.", TimeInput.Hint);
        var request = new SyncRequest(
            SyncOperation.ListVersions,
            http.Query("path"),
            since,
            http.Limit(UsualLimit, MaxLimit)
        );
        return Require(
            (await _syncs.AskEndpointAsync(Find(http), http.Query("endpoint"), request, http.RequestAborted)).Versions
        );
    }

    private async Task<SyncUndoResult> UndoAsync(HttpContext http, SyncUndoRequest undo)
    {
        var sync = Find(http);
        if (string.IsNullOrEmpty(undo.Path) && undo.Since is null)
            throw Invalid("Give path, since or both, to choose the versions to restore.");
        var request = new SyncRequest(SyncOperation.Undo, undo.Path, undo.Since, MaxLimit, undo.DryRun);
        var result = Require((await _syncs.AskEndpointAsync(sync, undo.Endpoint, request, http.RequestAborted)).Undo);
        if (!undo.DryRun)
            _syncs.Announce(
                "sync.undone",
                sync,
                $"Files restored at {undo.Endpoint} of sync {sync.Name}: {result.Total}."
                    + (result.Failed > 0 ? $" Not restored: {result.Failed}." : "")
            );
        return result;
    }
}
