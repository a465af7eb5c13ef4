using Holdfast.Cluster.Jobs;
using Holdfast.Contracts;
using Holdfast.Contracts.Nodes;
using Holdfast.Management.Alerts;
using Holdfast.Management.Alerts.Sources;
using Holdfast.Management.Api;
using Holdfast.Management.Approvals;
using Holdfast.Management.Capacity;
using Holdfast.Management.Collecting;
using Holdfast.Management.Compliance;
using Holdfast.Management.Coverage;
using Holdfast.Management.Databases;
using Holdfast.Management.Feed;
using Holdfast.Management.Fleet;
using Holdfast.Management.History;
using Holdfast.Management.Jobs;
using Holdfast.Management.Link;
using Holdfast.Management.Machines;
using Holdfast.Management.People;
using Holdfast.Management.Policies;
using Holdfast.Management.Recoveries;
using Holdfast.Management.Reports;
using Holdfast.Management.Repository;
using Holdfast.Management.Settings;
using Holdfast.Management.Syncs;
using Holdfast.Management.Vaults;
using Microsoft.Extensions.Logging;

namespace Holdfast.Management.Hosting;

/// <summary>The parts of the service, put together: who knows whom, what is served, and what runs all the time.</summary>
internal sealed class ServiceParts : IAsyncDisposable
{
    private readonly ClusterFollower _follower;
    private readonly RepositoryDatabase _repository;
    private readonly Collector _collector;
    private readonly AlertService _alerts;
    private readonly SignInParts _signIn;
    private readonly WebhookSender _webhooks;
    private readonly ApprovalDesk _approvals;
    private readonly WorkDesk _work;
    private readonly RuleScheduler _scheduler;
    private readonly Heartbeat _heartbeat;
    private readonly FleetLink _fleet;
    private readonly CapacityWatch _capacity;
    private readonly PolicyDesk _policies;
    private readonly CoverageWatch _coverage;
    private readonly ReportWatch _reports;
    private readonly IReadOnlyList<Func<CancellationToken, Task>> _loops;

    public ServiceParts(ManagementOptions options, IDeclarationSchema schema, AgentLink agent, Documents documents, string cluster, AgentClock time, ILoggerFactory loggers)
    {
        // Who may do what.
        PeopleDesk? desk = null;
        var settings = new SettingsDesk(documents, by => desk!.ApproversBeside(by));
        _signIn = new SignInParts(agent, documents, () => settings.Current, cluster, time, loggers);
        var people = desk = _signIn.People;
        var limits = new RateLimits(() => settings.Current.RequestsPerSecond, time);

        // What is, and what was.
        _follower = new ClusterFollower(time);
        _scheduler = new RuleScheduler(time);
        var feed = new FeedReader(
            agent, _follower, schema, time, _scheduler.Notify, loggers.CreateLogger<FeedReader>());
        var connection = new HistoryConnection(agent, documents, options, time, loggers.CreateLogger<RepositoryDatabase>());
        _repository = connection.Repository;
        Standing = new ServiceStanding(agent, options, _repository, time);
        var sights = new SightBook();
        var machines = new MachineWatch(agent, _follower, sights, time);
        var sightKeeper = new SightKeeper(
            sights, () => _follower.Status, _repository, loggers.CreateLogger<SightKeeper>());
        var certificates = new CertificateWatch(agent, _follower, time);
        var retention = new Retention(_repository, () => settings.Current.History, time, loggers.CreateLogger<Retention>());

        // What is protected.
        var vaults = new VaultDesk(agent, documents, _follower, _repository, time);
        var format = new FormatGuard(agent);
        var probes = new VaultWatch(agent, vaults, _follower, format, _scheduler.Notify, time);
        _fleet = new FleetLink(agent, _follower, documents, vaults, time);
        var policies = _policies = new PolicyDesk(agent, documents, _follower, machines, vaults, _fleet, format,
            schema);
        var policyJobs = new PolicyJobService(agent, policies, vaults, format, _fleet, _repository);
        var keeper = new PolicyKeeper(policies, policyJobs, _follower, format, loggers.CreateLogger<PolicyKeeper>());
        var expiry = new Histories.RetentionPreviews(agent, policies, vaults, probes, _follower, format, time);
        var unmanaged = new Histories.UnmanagedService(agent, policies, policyJobs, vaults, expiry);
        var catalogue = new CatalogueKeeper(vaults, _repository, time, loggers.CreateLogger<CatalogueKeeper>());
        _collector = new Collector(_repository, new AgentJournals(agent, _follower, time), policies.OriginOf, time,
            loggers.CreateLogger<Collector>());
        if (!connection.IsLocal) _collector.Pause(); // Until the history keeper has merged this node's file.

        var jobs = new JobDesk(agent, _follower);
        _work = new WorkDesk(vaults, jobs);
        var jobKeeper = new JobKeeper(agent, _follower, time, loggers.CreateLogger<JobKeeper>());

        // What somebody should know.
        var channelSecrets = new ChannelSecrets(agent, format, loggers.CreateLogger<ChannelSecrets>());
        var alertDesk = new AlertDesk(documents, channelSecrets, _follower, time);
        _webhooks = new WebhookSender(cluster, time);
        var sender = new ChannelSender(() => alertDesk.Channels, channelSecrets.OpenAsync, new MailSender(cluster, time), _webhooks, new CommandSender(new UserProcess(time).RunAsync, cluster, time), () => settings.Current.ConsoleAddress);
        var alertStore = new AlertStore(documents, _repository, row => _follower.Tell(StreamEvent.Of("alert", row, RestJson.Default.AlertRow)));
        var backfill = new StoreBackfill(agent, alertStore, _repository, policies.OriginOf);
        var history = new HistoryKeeper(agent, documents, connection, _follower, _collector, backfill, options, time, loggers.CreateLogger<HistoryKeeper>());
        AlertSettings AlertSettingsNow() => alertDesk.Settings with
        {
            StoresOutcomes = format.Known >= Contracts.Policies.PolicyJobKeys.SinceFormat,
            StoresPausedDelays = format.Known >= Contracts.Policies.PolicyJobKeys.SinceFormat,
            IsDeleted = subject => _follower.Status is { } status && AlertSubjects.IsDeleted(
                subject, status, policies.All.Select(one => one.Name), vaults.All.Select(one => one.Name),
                alertDesk.Channels.Select(one => one.Name)),
        };
        _alerts = new AlertService(alertStore, sender, AlertSettingsNow, time, loggers.CreateLogger<AlertService>());
        var recoveries = new RecoveryService(agent, vaults, jobs, _follower, format, RecoveryDirectories.Beside(options.StateDirectory));
        var recoveryWatch = new RecoveryWatch(
            agent, _alerts, vaults, _follower, time, loggers.CreateLogger<RecoveryWatch>());
        var syncWatch = Watch(new WatchedSyncs(agent, time));
        var databaseWatch = Watch(new WatchedDatabases(agent, time));
        var fleetWatch = new FleetWatch(_fleet, _follower, policies, _alerts, time, loggers.CreateLogger<FleetWatch>());
        var acceptances = new AcceptanceStore(documents);
        var presence = new PresenceStore(documents, vaults, format, time);
        var topology = new TopologyReader(agent, _follower, policies, machines, time);
        var coverage = _coverage = new CoverageWatch(agent, _follower, topology,
            new VaultLister(vaults, probes, presence, _repository, time), policies, vaults, fleetWatch, acceptances,
            presence, _repository, _alerts, format, time, loggers.CreateLogger<CoverageWatch>());
        var compliance = new ComplianceWatch(
            agent, policies, probes, coverage, _follower, _repository, time, loggers.CreateLogger<ComplianceWatch>());
        var alertWatch = new AlertWatch(agent, _alerts, _follower, compliance, policies, machines, certificates,
            _repository, history, vaults, probes, format, time, loggers.CreateLogger<AlertWatch>());
        _heartbeat = new Heartbeat(() => settings.Current, () => alertWatch.IsWatching, time,
            loggers.CreateLogger<Heartbeat>());

        // Vault capacity and reports.
        var sizes = new CapacityHistory(_repository.Samples, time);
        _capacity = new CapacityWatch(vaults, probes, fleetWatch, sizes, _alerts, time,
            loggers.CreateLogger<CapacityWatch>());
        var reportBuilder = new ReportBuilder(
            cluster, agent, _repository.Operations, () => _follower.Status is { } status ? history.Report(status) : null,
            coverage, fleetWatch, new FleetRunReader(agent), _capacity, sizes, settings, time);
        var reportStore = new ReportStore(documents, time);
        var mailer = new ReportMailer(new MailSender(cluster, time), () => alertDesk.Channels, channelSecrets.OpenAsync, () => settings.Current.ConsoleAddress);
        var scheduler = new ReportScheduler(reportStore, reportBuilder, mailer, time, loggers.CreateLogger<ReportScheduler>());
        _reports = new ReportWatch(reportStore, scheduler, mailer, _alerts, loggers.CreateLogger<ReportWatch>());

        // What needs a second person is one of the operations, carried out later.
        List<Operation> operations = [];
        var subjects = new ActSubjects(agent, policies, policyJobs, unmanaged, vaults, people, settings);
        _approvals = new ApprovalDesk(new ApprovalStore(documents), new ApprovalRun(() => operations, subjects.StampAsync, people.LevelOf).CarryOutAsync, subjects.StampAsync, time, loggers.CreateLogger<ApprovalDesk>());
        _approvals.Changed += () => _follower.Tell(new StreamEvent("approval", "{}"));
        var judge = new RequestJudge(new DeclarationJudge(agent, policies, vaults, schema), people, settings,
            new DisasterRecovery.JournalSurvey(agent, vaults, _follower, time).ListAsync);
        var gate = new ApprovalGate(_approvals, judge, () => settings.Current.SecondPerson);
        operations.AddRange((IEnumerable<Operation>)
        [
            .. _signIn.Operations,
            .. new OverviewOperations(agent, _follower, Standing, new EventStream(_follower, Standing, _repository, time), _alerts, alertWatch, compliance, coverage, fleetWatch, _approvals, history, time).All(),
            .. new AgentForwarder(agent).All(),
            RoleApi.ListResourceTypes.HandledBy((_, _) => Task.FromResult(schema.ResourceTypes)),
            .. new HistoryOperations(_repository, vaults.LocationOf, probes.IsUnreachableAt, agent, time).All(),
            .. new HistoryMoveOperations(agent, _follower, connection, history).All(),
            .. new MachineOperations(machines, _follower).All(),
            .. new VaultOperations(vaults, probes, _capacity,
                new SnapshotDesk(agent, vaults, presence, _repository, time, loggers.CreateLogger<SnapshotDesk>()),
                new RestoreDesk(agent, vaults, jobs, _follower, format), keeper).All(),
            .. new BackupCalendarOperations(policies, _repository, time).All(),
            .. new RecoveryOperations(recoveries, vaults).All(),
            .. new DisasterRecovery.DisasterRecoveryService(agent, vaults, jobs, format, new(agent, vaults, _follower, time), time).Operations(),
            .. new VaultWorkOperations(new KeyDesk(agent, vaults, format), _work, keeper).All(),
            .. new PolicyOperations(
                policies,
                new PolicyStatusService(
                    agent, policies, probes, _fleet, coverage, compliance, policyJobs, format),
                compliance,
                new PolicyRunner(agent, policies, policyJobs, format),
                new PolicyProbe(agent, policies, vaults, _follower, _capacity, time),
                expiry).All(),
            .. new RetentionOperations(policies, policyJobs, expiry, unmanaged, new(agent, policies, vaults, expiry),
                new(vaults, presence, time)).All(),
            .. new CoverageOperations(coverage, topology, acceptances, policies, vaults, settings, _repository, format,
                time).All(),
            .. new EditorOperations(agent, machines, format, time).All(),
            .. new AlertOperations(_alerts, alertDesk, _repository, format, _signIn.Audit).All(),
            .. new ReportOperations(reportBuilder, reportStore, mailer, format, time).All(),
            .. new SettingsOperations(settings, _repository, new DatabaseTest(time), format).All(),
            .. new Declarations.ConfigurationOperations(
                () => Operations!, agent, vaults, people, schema, new(policies, expiry, documents, schema)).All(),
            .. new ApprovalOperations(_approvals, () => settings.Current.SecondPerson, time).All(),
        ]);
        Operations = [.. operations.Select(gate.Guard).Select(operation => operation.Masked())];
        Routes = new ApiRoutes(people, _signIn.Tokens, _signIn.Audit, limits, new Idempotency(_repository),
            new ConnectionGuard(time), settings);
        Metrics = new MetricsText(_follower, _alerts, compliance, coverage, _repository, _collector, syncWatch, databaseWatch, fleetWatch, history, options,
            [
                new VaultMetrics(vaults, probes, _capacity).Write, _reports.WriteMetrics,
                text => JobMetrics.Write(text, _follower.View?.Jobs.Values ?? []),
                text => MetricsText.Family(text, "holdfast_management_agent_requests_total",
                    "Requests of the management service to its agent.", [("", agent.Requests)], "counter"),
            ]);

        // A change of a document, such as an alert rule or a policy, is an input of nearly everything.
        object Cluster() => (_follower.View, _follower.IsCurrent, documents.Version, time.Jumps);
        object History() => (_repository.State, _repository.Version);
        object Protection() => (Cluster(), sights.All, History());
        object Compiled() => (_follower.View?.Roles, _follower.IsCurrent, policies.Inputs);
        ListWatch<T> Watch<T>(IWatchedList<T> list) =>
            new(list, _follower, _alerts, loggers.CreateLogger(list.GetType()));

        Rule Polling(Func<CancellationToken, Task<TimeSpan>> runAsync, TimeSpan interval) =>
            new(runAsync, Cluster) { FirstDelay = interval, Rest = _ => interval };

        // At first, alerts wait until the history has been read and the vaults have been tried.
        Rule Alerting(Func<CancellationToken, Task<TimeSpan>> runAsync, Func<object> inputs) => new(runAsync, inputs)
        {
            FirstDelay = AlertWatch.Interval,
            Rest = took => took * 20 < AlertWatch.Interval ? took * 20 : AlertWatch.Interval,
        };
        Rules =
        [
            new(history.RunAsync, () => (Protection(), history.Retries)),
            new(machines.RunAsync, () => _follower.Status),
            new(certificates.RunAsync, () => _follower.Status),
            new(topology.RunAsync, () => _follower.Status),
            new(sightKeeper.RunAsync, () => (_follower.Status, sights.All, _repository.State)),
            new(probes.RunAsync, () => (_follower.View is null, vaults.All, vaults.Changed)),
            new(keeper.RunAsync, () => null) { FirstDelay = PolicyKeeper.FirstDelay },
            new(jobKeeper.RunAsync, () => (_follower.View?.Jobs, time.Jumps)),
            new(coverage.RunAsync, () => (Cluster(), History(), policies.Inputs, probes.Version,
                topology.InputsOf(sights.All), fleetWatch.Latest?.Exists))
            {
                Rest = coverage.RestAfter,
            },
            new(compliance.RunAsync, () => (Compiled(), _follower.Status, _follower.View?.Jobs, History(), time.Jumps))
            {
                Rest = ComplianceWatch.RestAfter,
            },
            new(compliance.SampleAsync, () => (compliance.HasReported, _repository.State)),
            Alerting(alertWatch.ObserveClusterAsync,
                () => (Cluster(), _repository.State, probes.Version, history.Version)),
            Alerting(stop => alertWatch.ObserveJobsAsync(alertDesk.Rules, stop),
                () => (Cluster(), sights.All, certificates.Version)),
            Alerting(alertWatch.ObserveUnconfirmedAsync, () => (Compiled(), documents.Version)),
            Alerting(stop => alertWatch.ObserveObjectivesAsync(alertDesk.Rules, stop),
                () => (compliance.Inputs, documents.Version, time.Jumps)),
            Polling(recoveryWatch.RunAsync, RecoveryWatch.Interval),
            Polling(syncWatch.RunAsync, ListWatch.Interval),
            Polling(databaseWatch.RunAsync, ListWatch.Interval),
            Polling(fleetWatch.RunAsync, FleetWatch.Interval) with { FirstDelay = TimeSpan.Zero },
            Polling(_reports.RunAsync, ReportWatch.Interval),
            Polling(_capacity.RunAsync, CapacityWatch.Tick) with
            {
                Inputs = () => (Protection(), probes.Version, fleetWatch.Latest?.Exists),
            },
            new(_heartbeat.RunAsync, () => (documents.Version, alertWatch.IsWatching)),
            new(_approvals.RunAsync, () => documents.Version),
            .. _signIn.Rules(_alerts),
        ];
        _loops =
        [
            feed.RunAsync, _repository.KeepAsync, _collector.RunAsync, retention.RunAsync, _alerts.RunAsync,
            catalogue.RunAsync, stop => _signIn.RunAsync(_alerts, stop), stop => _scheduler.RunAsync(Rules, stop),
        ];
    }

    /// <summary>Gets every request that is answered.</summary>
    public IReadOnlyList<Operation> Operations { get; }

    /// <summary>Gets what leads to them.</summary>
    public ApiRoutes Routes { get; }

    /// <summary>Gets the background work that the scheduler runs.</summary>
    public IReadOnlyList<Rule> Rules { get; }

    /// <summary>Gets the parts that the rules cannot run without.</summary>
    public (ClusterFollower Follower, RepositoryDatabase Repository, AlertService Alerts) Core =>
        (_follower, _repository, _alerts);

    /// <summary>Gets where the service is.</summary>
    public ServiceStanding Standing { get; }

    /// <summary>Gets the figures for Prometheus.</summary>
    public MetricsText Metrics { get; }

    /// <summary>Runs until cancelled. Whatever ends by itself is a reason to end: the next process begins anew, here or elsewhere.</summary>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        _follower.NodesChanged += _collector.Wake;
        _collector.Committed += collected => Tell(collected, cancellationToken);
        var ended = await Task.WhenAny(_loops.Select(loop => loop(cancellationToken)));
        if (cancellationToken.IsCancellationRequested) await _reports.DrainAsync();
        await ended;
    }

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        _approvals.Dispose();
        _heartbeat.Dispose();
        _policies.Dispose();
        _webhooks.Dispose();
        _fleet.Dispose();
        _signIn.Dispose();
        await _repository.DisposeAsync();
    }

    // What was collected is in the history now: whoever follows hears of it, and so do the alerts.
    private void Tell(Collected collected, CancellationToken cancellationToken)
    {
        foreach (var item in collected.Events)
        {
            _follower.Tell(StreamEvent.Of(StreamEvent.Kept, item, RestJson.Default.EventRow, _repository.Identity is { } database ? new StreamPosition(database, item.Id) : null));
            if (RoleEvents.Of(new ClusterEvent(item.At, 0, item.Node, item.Kind, item.Role, item.Resource, item.Epoch, item.Message, item.Because)) is { } happened) _ = _alerts.TellAsync(happened, cancellationToken);
            if (item is { Kind: "role.removed", Role: { } removed })
                _ = _alerts.TellAsync(new AlertInput.Deleted($"role:{removed}", item.At), cancellationToken);
        }

        foreach (var run in collected.Runs)
        {
            _follower.Tell(StreamEvent.Of("operation", run.Row, RestJson.Default.OperationRow));
            // An attempt that is retried may have failed for lack of space.
            if (run.Row is { Vault: { } vault } and ({ Ended: not null } or { Status: RunStatus.Retrying }))
                _capacity.MarkUsed(vault);
            if (run.Row.Ended is null) continue;
            _work.Tell(run.Row.Job);
            _coverage.MarkOutdated();
        }

        _scheduler.Notify();
    }
}
