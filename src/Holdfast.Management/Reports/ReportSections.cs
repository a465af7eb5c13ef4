using System.Diagnostics.CodeAnalysis;
using Holdfast.Cluster.Jobs;
using Holdfast.Configuration.Secrets;
using Holdfast.Contracts.Coverage;
using Holdfast.Contracts.Fleet;
using Holdfast.Contracts.Formatting;
using Holdfast.Contracts.History;
using Holdfast.Contracts.Nodes;
using Holdfast.Contracts.Policies;
using Holdfast.Contracts.Reports;
using Holdfast.Management.Fleet;
using Holdfast.Management.History;

namespace Holdfast.Management.Reports;

/// <summary>Turns observations into the rows of a report, the most urgent first. Pure.</summary>
internal static class ReportSections
{
    /// <summary>How many finished runs of a machine the fleet server keeps.</summary>
    public const int FleetRunsKept = 50;
    private const string FleetRestoreJob = "restore";
    private const int MaxTextLength = 500;

    /// <summary>Masks and shortens a message. Reports leave the cluster, so this applies to administrators too.</summary>
    [return: NotNullIfNotNull(nameof(text))]
    public static string? Sanitize(string? text)
    {
        if (text is null)
            return null;
        var masked = SecretText.Mask(text);
        var start = string.Concat(masked.EnumerateRunes().Take(MaxTextLength));
        return start.Length < masked.Length ? $"{start}…" : start;
    }

    public static IReadOnlyList<RunSummary> Runs(IEnumerable<RunSummary> summaries) =>
        [
            .. from runs in summaries
            orderby runs.Problems == 0, runs.Succeeded > 0, runs.Name
            select runs with
            {
                LastProblem = Sanitize(runs.LastProblem),
            },
        ];

    /// <summary>Only finished runs are counted, so a job that hangs or cannot start would leave a clean report.</summary>
    public static IEnumerable<string> UnfinishedJobs(IEnumerable<JobInfo> jobs, DateTimeOffset now) =>
        from job in jobs
        let problem = job switch
        {
            { Status: JobStatus.Blocked } => "is blocked",
            { Status: JobStatus.Retrying } => "is retrying",
            { Present.Due: var due } when now - due > TimeSpan.FromDays(1) =>
                $"has not finished the run that was due at {Phrases.Instant(due)}",
            _ => null,
        }
        where problem is not null
        select $"Job {DisplayNames.InSentence(job)} {problem}: {job.Reason}";

    public static RunSummary FleetRuns(FleetMachineDetail detail, ReportPeriod period)
    {
        if (detail.Machine.State == FleetMachineState.Damaged)
            return new(detail.Machine.Name, "backup", LastProblem: "Its records are damaged.", Truncated: true);

        var finished = detail.Runs.Where(run => run.Ended is not null).OrderBy(run => run.Ended).ToList();
        var isTruncated = finished.Count >= FleetRunsKept && finished[0].Ended >= period.From;
        return finished
            .Where(run => run.Job != FleetRestoreJob && run.Ended >= period.From && run.Ended < period.To)
            .Aggregate(new RunSummary(detail.Machine.Name, "backup", Truncated: isTruncated), (sum, run) =>
                sum.Add(StatusOf(run), run.Ended!.Value, $"{run.Job}: {run.Reason}")
            );
    }

    public static IReadOnlyList<ReportedGap> Gaps(CoverageReport coverage) =>
        [
            .. from item in coverage.Items
            from gap in item.Gaps
            orderby gap.Accepted is not null, item.Id
            select new ReportedGap(item.Id, gap.Kind, Sanitize(gap.Reason), gap.Accepted is not null),
        ];

    public static IReadOnlyList<ItemVerification> Verification(CoverageReport coverage, FleetView fleet)
    {
        var machines = fleet.Machines.ToDictionary(machine => machine.Name);
        return
        [
            .. from item in coverage.Items
            let result = item.Kind == FleetCoverage.Kind
                ? LastCheck(item, machines.GetValueOrDefault(item.Name))
                : LastTestRestore(item)
            orderby result.Status != ItemVerification.Failed, result.At, result.Item
            select result,
        ];
    }

    public static IReadOnlyList<VaultCapacity> Vaults(IEnumerable<VaultCapacity> vaults) =>
        [
            .. from vault in vaults
            orderby vault.SizeBytes is not null, vault.DaysUntilFull ?? long.MaxValue, vault.Name
            select vault with
            {
                Note = Sanitize(vault.Note),
            },
        ];

    /// <summary>Why the history may lack runs of a period.</summary>
    public static IEnumerable<string> HistoryWarnings(IEnumerable<HistoryGap> gaps, ReportPeriod period) =>
        from gap in gaps
        where !(gap.To < period.From || gap.From >= period.To)
        select $"Runs may be missing: {HistoryReport.Describe(gap)}. {gap.Problem}".TrimEnd();

    private static ItemVerification LastTestRestore(CoverageItem item) =>
        item.LastVerification is { } last
            ? new(item.Id, last.State == "completed" ? ItemVerification.Passed : ItemVerification.Failed, last.At)
            : new(item.Id, ItemVerification.Unverified, null);

    private static ItemVerification LastCheck(CoverageItem item, FleetMachine? machine) =>
        machine switch
        {
            null or { State: FleetMachineState.Damaged } => new(item.Id, ReportText.Unknown, null),
            { CheckFailed: true } => new(item.Id, ItemVerification.Failed, machine.LastCheck),
            { LastCheck: { } at } => new(item.Id, ItemVerification.Passed, at),
            _ => new(item.Id, ItemVerification.Unverified, null),
        };

    private static RunStatus StatusOf(FleetRun run) =>
        run.State switch
        {
            FleetRunState.Completed => RunStatus.Completed,
            FleetRunState.Incomplete => RunStatus.Incomplete,
            _ => RunStatus.Failed,
        };
}
