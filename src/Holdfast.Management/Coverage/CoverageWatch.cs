using Holdfast.Cluster.Calendars;
using Holdfast.Cluster.Jobs;
using Holdfast.Contracts;
using Holdfast.Contracts.Coverage;
using Holdfast.Contracts.Jobs;
using Holdfast.Contracts.Nodes;
using Holdfast.Management.Alerts;
using Holdfast.Management.Compliance;
using Holdfast.Management.Feed;
using Holdfast.Management.Fleet;
using Holdfast.Management.Hosting;
using Holdfast.Management.Link;
using Holdfast.Management.Policies;
using Holdfast.Management.Recoveries;
using Holdfast.Management.Repository;
using Holdfast.Management.Vaults;
using Holdfast.Model.Verdicts;
using Microsoft.Extensions.Logging;

namespace Holdfast.Management.Coverage;

/// <summary>Evaluates coverage on request, and regularly for the overview, metrics and alerts.</summary>
internal sealed partial class CoverageWatch(
    AgentLink agent,
    ClusterFollower follower,
    TopologyReader topologies,
    VaultLister lister,
    PolicyDesk policies,
    VaultDesk vaults,
    FleetWatch fleet,
    AcceptanceStore acceptances,
    PresenceStore presence,
    RepositoryDatabase repository,
    AlertService alerts,
    FormatGuard format,
    TimeProvider time,
    ILogger<CoverageWatch> logger
)
{
    /// <summary>Up to this many snapshots in all, a request lists every vault first.</summary>
    private const int SmallCatalog = 5000;
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(15);
    private static readonly TimeSpan RetryInterval = TimeSpan.FromSeconds(3);

    private readonly SeriesCache _series = new(repository, time);
    private readonly GapBackups _gapBackups = new(agent, time, logger);

    // A listing outlives the request that began it.
    private CancellationToken _stopping;
    private string? _lastError;
    private volatile bool _isOutdated;
    private long? _published;

    /// <summary>Gets the last report; null before the first, and while coverage cannot be evaluated.</summary>
    public CoverageReport? Latest => Result?.Report;

    /// <summary>Gets that report with what it found for each policy.</summary>
    public CoverageResult? Result { get; private set; }

    /// <summary>Brings the next evaluation forward, because a run has ended.</summary>
    public void MarkOutdated() => _isOutdated = true;

    /// <summary>How long a change has to wait after an evaluation that took some time.</summary>
    public TimeSpan RestAfter(TimeSpan took) =>
        took * (_isOutdated ? 4 : 20) is var rest && rest < Interval ? rest : Interval;

    public async Task<TimeSpan> RunAsync(CancellationToken cancellationToken)
    {
        (_stopping, _isOutdated) = (cancellationToken, false);
        try
        {
            // While changes keep coming, looking ahead would be wasted.
            var isBusy = _published is { } last && time.GetElapsedTime(last) < Interval;
            var evaluation = await PublishAsync(cancellationToken);
            var pause =
                Latest is null ? RetryInterval
                : isBusy ? Interval
                : PauseAfter(evaluation);
            (_lastError, _published) = (null, time.GetTimestamp());
            return pause;
        }
        catch (Exception error) when (!cancellationToken.IsCancellationRequested)
        {
            // Whatever it was, a report must not end the service.
            Result = null;
            if (_lastError != error.Message)
                Log.NotEvaluated(logger, error.Message);
            _lastError = error.Message;
            return RetryInterval;
        }
    }

    /// <summary>Evaluates coverage for a user.</summary>
    /// <exception cref="HoldfastException">Code <c>repository.down</c>, or what the agent says.</exception>
    public async Task<CoverageReport> ReportAsync(CancellationToken cancellationToken) =>
        (await EvaluateAsync(inBackground: false, cancellationToken)).Result.Report;

    /// <summary>Evaluates coverage for a user, and describes one item with its restore points.</summary>
    /// <returns>Null if there is no such item.</returns>
    public async Task<ItemDetail?> DescribeAsync(string id, DateTimeOffset? before, CancellationToken cancellationToken)
    {
        var (input, result, _, _) = await EvaluateAsync(inBackground: false, cancellationToken);
        if (CoverageRules.Find(input, result.Report, id) is not { } item)
            return null;
        Dictionary<string, ILookup<string, DateTimeOffset>> logs = [];
        foreach (var name in item.Data?.BackupNames ?? [])
            logs[name] = await repository.Snapshots.ListLogTimesAsync(name, cancellationToken);
        return CoverageRules.Describe(input, id, item, logs, before);
    }

    // The fleet's machines and a vault that is due change the verdicts without a change in the view.
    private TimeSpan PauseAfter(Evaluation evaluation)
    {
        var listing = evaluation.Sources.Select(lister.TimeUntilDue).Append(Rule.Refresh).Min();
        if (listing <= Interval || fleet.Latest is not { Exists: false } || evaluation.Result.DueBackups.Count > 0)
            return Interval;
        var pause = CoverageDeadline.Pause(evaluation.Input, evaluation.Result, Interval);
        return pause < listing ? pause : listing;
    }

    private async Task<Evaluation> PublishAsync(CancellationToken cancellationToken)
    {
        var accepted = acceptances.All;
        var evaluation = await EvaluateAsync(inBackground: true, cancellationToken);
        var (result, report) = (evaluation.Result, evaluation.Result.Report);
        if (!evaluation.IsSettled)
            return evaluation; // After a failover, alerts stay as they are until every vault was tried.

        var open = alerts
            .State.Alerts.Values.Where(alert => alert.Holds && alert.Source == CoverageSignals.Source)
            .Select(alert => alert.Signal.Subject)
            .ToHashSet();
        var hasOwnTrigger =
            report.Summary.OpenGaps == 0 || await format.IsReachedAsync(cancellationToken, CoverageSignals.SinceFormat);
        var signals = CoverageSignals.Of(report, open, hasOwnTrigger).AddRange(FleetCoverage.Signals(report, open));
        var observed = new AlertInput.Observed(CoverageSignals.Source, signals)
        {
            OutcomeOf = signal => CoverageSignals.OutcomeOf(signal, report, result.AcceptedLosses),
        };
        await alerts.TellAsync(observed, cancellationToken);
        await acceptances.RemoveClosedAsync(report, accepted, cancellationToken);
        await _gapBackups.StartAsync(result.DueBackups, cancellationToken);
        await presence.RemoveUnusedAsync(cancellationToken);
        return evaluation;
    }

    private async Task<Evaluation> EvaluateAsync(bool inBackground, CancellationToken cancellationToken)
    {
        var isSmall =
            (await repository.Vaults.ListAsync(cancellationToken)).Sum(vault => vault.Snapshots) <= SmallCatalog;
        var topology = await topologies.ReadAsync(inBackground, cancellationToken);
        var jobs = await JobsAsync(topology, inBackground, cancellationToken);
        var machines = await fleet.GetAsync(inBackground, cancellationToken);
        var calendars = await CalendarsAsync(cancellationToken);
        var sources = VaultSource.Of(vaults.All, jobs);
        await WaitForListingsAsync(
            sources.Where(source =>
                inBackground ? lister.IsDue(source) && !lister.IsListing(source) : isSmall || !lister.WasTried(source)
            ),
            cancellationToken
        );

        var evaluation = await JudgeAsync();
        var result = evaluation.Result;

        // A gap may have been closed by a run that is not listed yet.
        var urgent = UrgentVaults(result.Report, jobs);
        urgent.UnionWith(
            from copy in result.Copies
            where !Verdict.IsWithin(copy.Value.Rpo, copy.Value.Point, time.GetUtcNow())
            select VaultState.Normalize(vaults.LocationOf(copy.Key.Vault))
        );
        if (
            sources
                .Where(source =>
                    urgent.Contains(VaultState.Normalize(source.Location))
                    && lister.IsBehind(source)
                    && !lister.IsListing(source)
                )
                .ToList() is
            { Count: > 0 } behind
        )
        {
            await WaitForListingsAsync(behind, cancellationToken);
            evaluation = await JudgeAsync();
        }

        if (evaluation.IsSettled)
            Result = evaluation.Result;
        return evaluation;

        async Task<Evaluation> JudgeAsync()
        {
            var settled = sources.All(lister.WasTried);
            var states = sources.Select(lister.StateOf).ToList();
            var resolved = await topologies.ResolveAsync(topology, states, cancellationToken);
            var series = await _series.ReadAsync(cancellationToken);
            var input = new CoverageInput(resolved, jobs, states, series, time.GetUtcNow())
            {
                IsPrivileged = Environment.IsPrivilegedProcess,
                Policies = policies.All,
                PolicyItems =
                [
                    .. policies.All.SelectMany(one => policies.Compile(one).Things, (policy, item) => (policy, item)),
                ],
                Calendars = calendars,
                Acceptances = acceptances.All,
                Predecessors = (topology.Cluster.Predecessors ?? []).ToDictionary(one => one.Id, one => one.Until),
            };
            var found = CoverageRules.Evaluate(input);
            found = found with { Report = FleetCoverage.Extend(found.Report, machines, input) };
            return new(input, found, settled, [.. sources]);
        }
    }

    /// <summary>The vaults in which a new snapshot would close an open gap.</summary>
    private static HashSet<string> UrgentVaults(CoverageReport report, List<VaultJobFacts> jobs)
    {
        var names = (
            from item in report.Items
            where
                item.Gaps.Any(gap =>
                    gap.Accepted is null
                    && (
                        gap.Kind != CoverageGap.NoOffNodeCopy
                        || item.Jobs.Count > item.Copies.Count(copy => !copy.Stale)
                    )
                )
            from job in item.Jobs
            select job
        ).ToHashSet();
        return
        [
            .. jobs.Where(job => names.Contains(job.Name) && job.Info?.Last?.State == JobState.Completed)
                .Select(job => job.Vault),
        ];
    }

    private async Task WaitForListingsAsync(IEnumerable<VaultSource> sources, CancellationToken cancellationToken)
    {
        try
        {
            await Task.WhenAll(sources.Select(source => lister.ListAsync(source, _stopping)))
                .WaitAsync(VaultLister.Patience, time, cancellationToken);
        }
        catch (TimeoutException)
        {
            // The listing continues. The report shows the vault as unconfirmed.
        }
    }

    private async Task<CalendarBook> CalendarsAsync(CancellationToken cancellationToken) =>
        new(
            (await agent.CallAsync(JobApi.ListCalendars, cancellationToken)).ToDictionary(
                calendar => calendar.Name,
                calendar => new NamedCalendar
                {
                    Name = calendar.Name,
                    Days = [.. calendar.Days],
                    Except = [.. calendar.Except],
                }
            )
        );

    private async Task<List<VaultJobFacts>> JobsAsync(
        ClusterTopology topology,
        bool inBackground,
        CancellationToken cancellationToken
    )
    {
        var followed = inBackground ? follower.RequireCurrent().Jobs : null;
        var all = followed?.Values.Select(one => one.Job) ?? await agent.CallAsync(JobApi.List, cancellationToken);
        var infos = all.DistinctBy(job => job.Name).ToDictionary(job => job.Name);
        List<VaultJobFacts> jobs = [];
        foreach (var job in VaultJobFacts.Of(topology))
        {
            var info = infos.GetValueOrDefault(job.Name);
            var verdict =
                job.Options is CheckJob
                    ? await LastRunAsync(info, run => run.Figures.ContainsKey(CheckJob.ErrorsFigure))
                    : null;
            jobs.Add(
                job with
                {
                    Info = info,
                    WalSaved = job.LogOf is not null ? await WalSavedAsync(job, info) : null,
                    LastTest =
                        job.Options is ProofJob
                            ? await LastRunAsync(info, run => run.State is JobState.Completed or JobState.Failed)
                            : null,
                    FailedCheck = verdict?.Figures[CheckJob.ErrorsFigure] > 0 ? verdict : null,
                }
            );
        }

        return jobs;

        // A run that was behind may know less than an earlier one did.
        async Task<DateTimeOffset?> WalSavedAsync(VaultJobFacts job, JobInfo? info) =>
            info?.Last is not { } last ? null
            : job.SavedBy(last) is { } saved && saved == last.Started ? saved
            : (await RunsAsync(job.Name)).Max(job.SavedBy);

        async Task<RunInfo?> LastRunAsync(JobInfo? job, Func<RunInfo, bool> matches) =>
            job?.Last is not { } last ? null
            : matches(last) ? last
            : (await RunsAsync(job.Name)).FirstOrDefault(matches);

        async Task<IReadOnlyList<RunInfo>> RunsAsync(string job) =>
            followed?[job].Runs ?? (await agent.CallAsync(JobApi.Get.At(job), cancellationToken)).Runs;
    }

    private sealed record Evaluation(
        CoverageInput Input,
        CoverageResult Result,
        bool IsSettled,
        List<VaultSource> Sources
    );

    private static partial class Log // Event ids 6440-6459: coverage.
    {
        [LoggerMessage(6440, LogLevel.Warning, "Cannot evaluate coverage: {Reason}")]
        public static partial void NotEvaluated(ILogger logger, string reason);
    }
}
