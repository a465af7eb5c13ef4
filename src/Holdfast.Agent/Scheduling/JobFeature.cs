using Holdfast.Agent.Access;
using Holdfast.Agent.Features;
using Holdfast.Agent.Jobs;
using Holdfast.Agent.LogQueries;
using Holdfast.Agent.Operations;
using Holdfast.Agent.Peers;
using Holdfast.Agent.Vaults;
using Holdfast.Cluster.Calendars;
using Holdfast.Cluster.Jobs;
using Holdfast.Cluster.Naming;
using Holdfast.Configuration;
using Holdfast.Contracts.Nodes;
using Holdfast.Contracts.Policies;
using Holdfast.Leash.Protocol;
using Holdfast.Store.Registry;
using Microsoft.AspNetCore.Http;
using static Holdfast.Hosting.NodeApi;

namespace Holdfast.Agent.Scheduling;

/// <summary>Runs this node's jobs, and manages the jobs, schedulers and calendars of the cluster.</summary>
internal sealed class JobFeature : IAgentFeature
{
    private readonly NodeContext _node;
    private readonly ClusterOperations _operations;
    private readonly JobSpool _spool;
    private readonly FailureOutput _failures;

    public JobFeature(
        NodeContext node,
        OperationsFeature operations,
        VaultFeature vaults,
        LogFeature logs,
        PeerFeature peers,
        Func<RoleName, CancellationToken, Task<BackupFreeze>> beginFreeze
    )
    {
        (_node, _operations, _failures) = (node, operations.Cluster, logs.Failures);
        var ledgers = new JobRegistry(node.Registry);
        var files = JobFiles.Of(node.Options);
        _spool = new JobSpool(files.Spool, ledgers, node.Journal, node.Time);
        Desk = new JobDesk(
            new JobDeskContext(
                ledgers,
                node.Feed,
                node.Leash,
                _spool,
                files,
                node.LogDirectory,
                Environment.ProcessPath!,
                node.Journal,
                node.Time,
                vaults.Logins.FindAsync
            )
            {
                ClockDoubt = () => node.Time.Doubt,
                KeepsTrash = () => node.Time.Gap is not null,
                BeginFreeze = beginFreeze,
            }
        );
        Operations = new JobOperations(node.Local, _operations, peers.Client, Desk, node.Journal, node.Time);
    }

    public JobDesk Desk { get; }

    public JobOperations Operations { get; }

    public void AddLoops(NodeLoops loops) => loops.Add("job result delivery", _spool.RunAsync);

    public void OnLeashEvent(LeashEvent happened)
    {
        if (happened is LeashEvent.UnitExited exited)
            Desk.OnExit(exited);
        else if (happened is LeashEvent.Expired)
            Desk.OnExpired();
    }

    public void MapEndpoints(NodeRoutes routes)
    {
        var (local, journal, time) = (_node.Local, _node.Journal, _node.Time);
        var jobs = Operations;
        routes.Map(JobApi.List, http => _failures.AddAsync(jobs.List(), http));
        routes.Map(JobApi.Get, async http =>
            await _failures.AddAsync(await jobs.ShowAsync(Job(http), Caller.Of(http), http.RequestAborted), http)
        );
        routes.Map(RetentionApi.GetClaims, http =>
            RetentionScope.PoliciesIn(_operations.Situation().View, http.Query("vault") ?? "") with
            {
                KeepsTrash = (time.Doubt ?? time.Gap) is not null,
            }
        );
        routes.Map(JobApi.GetCalendar, http => jobs.Calendar(Job(http), Time(http, "from"), Time(http, "to")));
        routes.Map(JobApi.Run, http =>
            jobs.RunAsync(
                Job(http),
                Caller.Of(http),
                Booleans.Parse(http.Query(FreshRuns.Parameter)) is true,
                http.RequestAborted
            )
        );
        routes.Map(JobApi.Pause, (http, pause) =>
            jobs.WantAsync(
                Job(http),
                ledger => ledger.Keep(new JobHold(time.GetUtcNow(), pause.Reason)),
                "is paused",
                http.RequestAborted
            )
        );
        routes.Map(JobApi.Resume, http =>
            jobs.WantAsync(Job(http), ledger => ledger.Keep(null), "is resumed", http.RequestAborted)
        );
        routes.Map(JobApi.Cancel, http =>
            jobs.WantAsync(
                Job(http),
                ledger => ledger.Cancel(),
                "is cancelling its current and queued runs",
                http.RequestAborted
            )
        );
        routes.MapPeer(
            "GET /v1/peer/jobs/{job}/progress",
            () => PeerJson.Default.ProgressAnswer,
            http => Task.FromResult(new ProgressAnswer(Desk.ProgressOf(Job(http))))
        );

        var schedulers = new SchedulerOperations(local, _operations, jobs, journal, time);
        routes.Map(JobApi.ListSchedulers, _ => schedulers.List());
        routes.Map(JobApi.StartScheduler, http => schedulers.StartAsync(http.Node(), http.RequestAborted));
        routes.Map(JobApi.StopScheduler, (http, stop) =>
            schedulers.StopAsync(http.Node(), stop.Reason, http.RequestAborted)
        );

        var calendars = new CalendarOperations(local, _operations, journal);
        routes.Map(JobApi.ListCalendars, _ => calendars.List());
        routes.Map(JobApi.DeleteCalendar, http => calendars.DeleteAsync(Part(http, "calendar"), http.RequestAborted));
    }

    private static RoleName Job(HttpContext http) => new(Part(http, "job"));

    private DateTimeOffset? Time(HttpContext http, string name) =>
        http.Query(name) is not { } text ? null
        : TimeInput.TryParse(text, TimeZoneInfo.Utc, _node.Time, out var at, out var problem) ? at
        : throw new HoldfastException(ErrorKind.Invalid, "request.invalid", $"{name}: {problem}.", TimeInput.Hint);
}
