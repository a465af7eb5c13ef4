using Holdfast.Contracts.History;
using Holdfast.Contracts.Nodes;
using Holdfast.Contracts.Policies;
using Holdfast.Contracts.Reports;
using Holdfast.Management.Capacity;
using Holdfast.Management.Coverage;
using Holdfast.Management.Fleet;
using Holdfast.Management.Link;
using Holdfast.Management.Repository.Tables;
using Holdfast.Management.Settings;

namespace Holdfast.Management.Reports;

/// <summary>Collects a report. A source that fails makes only its own section unknown.</summary>
/// <param name="historyStatus">Null until the cluster state is loaded.</param>
internal sealed class ReportBuilder(
    string cluster,
    AgentLink agent,
    OperationsTable runs,
    Func<HistoryStatus?> historyStatus,
    CoverageWatch coverage,
    FleetWatch fleet,
    FleetRunReader fleetRuns,
    CapacityWatch capacity,
    CapacityHistory sizes,
    SettingsDesk settings,
    TimeProvider time
) : IReportSource
{
    private static readonly TimeSpan SourceTimeout = TimeSpan.FromSeconds(20);

    // A gap without a problem is being copied.
    public bool IsSettled =>
        historyStatus() is { Available: true } history
        && history.Missing.All(gap => gap.Problem is not null)
        && coverage.Latest is not null
        && fleet.Latest is { Error: null }
        && capacity.IsSettled;

    public async Task<SummaryReport> BuildAsync(ReportPeriod period, CancellationToken cancellationToken)
    {
        var warnings = HistoryWarnings(period);
        var jobs = await TryAsync("Job runs are unknown", async stop =>
            ReportSections.Runs(await runs.SummarizeAsync(period.From, period.To, stop))
        );
        var present = await TryAsync("Unfinished runs are unknown", stop => agent.CallAsync(JobApi.List, stop));
        warnings.AddRange(ReportSections.UnfinishedJobs(present ?? [], time.GetUtcNow()));
        var names = DisplayNames.ByJob(present ?? []);
        jobs = jobs?.Select(job => job with { DisplayName = names.GetValueOrDefault(job.Name) }).ToList();

        var view = await fleet.GetAsync(inBackground: true, cancellationToken);
        var machines = await TryAsync("Fleet backups are unknown", stop => fleetRuns.ReadAsync(view, period, stop));
        if (machines?.Count(machine => machine.Truncated) is > 0 and var truncated)
            warnings.Add(
                $"Earlier runs of {Plural.Of(truncated, "fleet machine")} are unknown: "
                    + $"the fleet server has at most the last {ReportSections.FleetRunsKept} of each."
            );

        var covered = coverage.Latest ?? await TryAsync("Coverage is unknown", coverage.ReportAsync);
        warnings.AddRange(covered?.Warnings ?? []);
        var vaults = await TryAsync("Vault growth is unknown", stop =>
            sizes.WithGrowthAsync(capacity.Latest, period.From, period.To, stop)
        );
        return new(
            cluster,
            period.From,
            period.To,
            jobs,
            machines,
            covered is null ? null : ReportSections.Gaps(covered),
            covered is null ? null : ReportSections.Verification(covered, view),
            ReportSections.Vaults(vaults ?? capacity.Latest),
            [.. warnings.Select(warning => ReportSections.Sanitize(warning)).Distinct()]
        );

        async Task<T?> TryAsync<T>(string consequence, Func<CancellationToken, Task<T>> read)
            where T : class
        {
            using var timeout = new CancellationTokenSource(SourceTimeout, time);
            using var linked = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, cancellationToken);
            try
            {
                return await read(linked.Token);
            }
            catch (Exception error) when (!cancellationToken.IsCancellationRequested)
            {
                warnings.Add(
                    $"{consequence}. {(timeout.IsCancellationRequested ? "The query timed out." : error.Message)}"
                );
                return null;
            }
        }
    }

    private List<string> HistoryWarnings(ReportPeriod period)
    {
        List<string> warnings = historyStatus() is { } history
            ? [.. ReportSections.HistoryWarnings(history.Missing, period)]
            : ["Runs may be missing: the management service is still starting."];
        var days = settings.Current.History.Operations;
        if ((time.GetUtcNow() - period.From).Days > days)
            warnings.Add($"Runs may be missing: the history keeps them for only {Plural.Of(days, "day")}.");
        return warnings;
    }
}
