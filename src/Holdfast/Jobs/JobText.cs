using System.Globalization;
using Holdfast.Cli.Logs;
using Holdfast.Cli.Output;
using Holdfast.Cluster.Jobs;
using Holdfast.Contracts.Formatting;
using Holdfast.Contracts.Helpers.Jobs;
using Holdfast.Contracts.Nodes;

namespace Holdfast.Cli.Jobs;

/// <summary>Jobs as people read them.</summary>
internal static class JobText
{
    private const int LongestCheckpoint = 100; // A worker's own words; all of them are in the JSON.

    public static void WriteList(IReadOnlyList<JobInfo> jobs, Report report)
    {
        if (jobs.Count == 0)
        {
            report.Line("No jobs yet. Define one with 'kind: Job': holdfast apply -f job.yaml");
            return;
        }

        string[] named = jobs.Any(job => job.DisplayName is not null) ? ["POLICY AND ITEM"] : [];
        var table = new TextTable(["JOB", "KIND", "STATE", "NODE", "NEXT", "LAST", .. named, "REASON"]);
        foreach (var job in jobs.OrderBy(job => job.DisplayName, StringComparer.Ordinal))
            table.Row([job.Name, job.Kind, StatusOf(job), Phrases.OrNothing(job.Owner), At(job.Next), job.Last is { } last ? Phrases.Word(last.Status) : Phrases.Nothing,
                .. named.Select(_ => Phrases.OrNothing(job.DisplayName)), job.Reason]);
        table.Write(report.Out, report.Palette, report.Width);
        foreach (var job in jobs) LastOutputText.Write(job.Name, job.Last, report.Out);
    }

    public static void WriteDetail(JobDetail detail, Report report, DateTimeOffset now)
    {
        var job = detail.Job;
        report.Line($"{report.Palette.Bold(job.DisplayName ?? job.Name)}  {report.Palette.State(StatusOf(job))}{(job.Owner is null ? "" : $" on {job.Owner}")}: {job.Reason}");
        report.Line($"Kind: {job.Kind}; schedule: {job.Schedule}; next run: {At(job.Next)}");
        if (job.Kind == "proof") report.Line(detail.Runs.FirstOrDefault(run => run.State == JobState.Completed) is { Ended: { } proved } proof ? $"Verified {Age(now - proved)} ago: {proof.Reason}" : report.Palette.Removed("No successful verification yet."));
        if (job.Present is { } present) report.Line($"Current run {present.Id}, attempt {present.Attempts}{(present.Resumed > 0 ? $", resumed {Phrases.Count(present.Resumed, "time", "times")}" : "")}");
        if (detail.Progress is { } progress) report.Line("  " + Spoken(progress));
        if (detail.Checkpoint is { } checkpoint) report.Line($"  checkpoint {(checkpoint.Length <= LongestCheckpoint ? checkpoint : checkpoint[..LongestCheckpoint] + "…")}");
        report.Line();
        WriteRuns(job.Name, detail.Runs, report);
        report.Line();
        report.Line(report.Palette.Bold("Declaration"));
        foreach (var line in detail.Declaration.TrimEnd().Split('\n')) report.Line("  " + line);
    }

    public static void WriteRuns(string job, IReadOnlyList<RunInfo> runs, Report report)
    {
        WriteRuns(runs, report);
        foreach (var run in runs) LastOutputText.Write(job, run, report.Out);
    }

    public static void WriteRuns(IReadOnlyList<RunInfo> runs, Report report)
    {
        if (runs.Count == 0)
        {
            report.Line("No runs yet.");
            return;
        }

        var table = new TextTable("RUN", "STATE", "NODE", "ATTEMPTS", "RESUMED", "DURATION", "REASON");
        foreach (var run in runs)
        {
            table.Row(
                run.Id, Phrases.Word(run.Status), Phrases.OrNothing(run.Node), run.Attempts.ToString(CultureInfo.InvariantCulture), run.Resumed.ToString(CultureInfo.InvariantCulture),
                Phrases.Milliseconds(run.DurationSeconds * 1000), run.Reason);
        }

        table.Write(report.Out, report.Palette, report.Width);
    }

    public static void WriteCalendar(JobCalendar calendar, Report report)
    {
        if (calendar.Runs.Count == 0)
        {
            report.Line($"No runs are scheduled from {At(calendar.From)} to {At(calendar.To)}.");
            return;
        }

        var table = new TextTable("DUE", "STARTS", "STATE", "NODE", "REASON");
        foreach (var run in calendar.Runs) table.Row(At(run.Due), At(run.Begins), StatusOf(run), Phrases.OrNothing(run.Node), run.Reason);
        table.Write(report.Out, report.Palette, report.Width);
    }

    public static void WriteSchedulers(IReadOnlyList<SchedulerInfo> schedulers, Report report)
    {
        var table = new TextTable("NODE", "SCHEDULER", "JOB", "STATE", "NEXT", "REASON");
        foreach (var scheduler in schedulers)
        {
            var state = scheduler.Reason is { } why ? $"{scheduler.State}: {why}" : scheduler.State;
            if (scheduler.Jobs.Count == 0) table.Row(Phrases.OrNothing(scheduler.Node), state, Phrases.Nothing, Phrases.Nothing, Phrases.Nothing, Phrases.Nothing);
            foreach (var job in scheduler.Jobs) table.Row(Phrases.OrNothing(scheduler.Node), state, job.Name, StatusOf(job), At(job.Next), job.Reason);
        }

        table.Write(report.Out, report.Palette, report.Width);
    }

    public static void WriteCalendars(IReadOnlyList<CalendarInfo> calendars, Report report)
    {
        if (calendars.Count == 0)
        {
            report.Line("No calendars yet. Define one with 'kind: Calendar': holdfast apply -f calendar.yaml");
            return;
        }

        var table = new TextTable("CALENDAR", "DAYS", "EXCEPT", "JOBS");
        foreach (var calendar in calendars) table.Row(calendar.Name, Listed(calendar.Days), Listed(calendar.Except), Listed(calendar.Jobs));
        table.Write(report.Out, report.Palette, report.Width);
    }

    public static string StatusOf(JobInfo job) => job.Status is { } status ? Phrases.Word(status) : Phrases.Word(job.State);

    /// <summary>The role of a job is online whenever it has a node, which says nothing about its runs.</summary>
    public static RoleSummary AsRole(RoleSummary role, JobInfo? job) => job switch
    {
        null => role,
        { Present: null, Last: { Status: RunStatus.Failed or RunStatus.Missed or RunStatus.Incomplete } last } =>
            role with { State = Phrases.Word(last.Status), Reason = $"{job.DisplayName ?? "job"}: {last.Reason}" },
        _ => role with { State = StatusOf(job), Reason = $"{job.DisplayName ?? "job"}: {job.Reason}" },
    };

    private static string StatusOf(CalendarRun run) =>
        run.Status is { } status ? Phrases.Word(status) : run is { Past: false, State: JobState.Waiting } ? Phrases.Word(JobStatus.Scheduled) : Phrases.Word(run.State);

    private static string Listed(IReadOnlyList<string> items) => items.Count == 0 ? Phrases.Nothing : string.Join(", ", items);

    private static string Spoken(WorkerMessage.Progress progress) => string.Join(", ", new[]
    {
        progress.Total is { } total ? string.Create(CultureInfo.InvariantCulture, $"{Bytes(progress.Done)} of {Bytes(total)}") : $"{Bytes(progress.Done)} done",
        progress.BytesPerSecond is { } rate ? $"{Bytes((long)rate)}/s" : null,
        progress.SecondsLeft is { } left ? $"{Phrases.Milliseconds(left * 1000)} left" : null,
        progress.Path,
    }.OfType<string>());

    private static string Bytes(long bytes) => bytes < 1024 ? $"{bytes} B"
        : bytes < 1 << 20 ? string.Create(CultureInfo.InvariantCulture, $"{bytes / 1024.0:0.0} KiB")
        : bytes < 1 << 30 ? string.Create(CultureInfo.InvariantCulture, $"{bytes / 1048576.0:0.0} MiB") : string.Create(CultureInfo.InvariantCulture, $"{bytes / 1073741824.0:0.0} GiB");

    private static string Age(TimeSpan age) => age < TimeSpan.FromHours(1) ? Phrases.Count((int)age.TotalMinutes, "minute", "minutes")
        : age < TimeSpan.FromDays(2) ? Phrases.Count((int)age.TotalHours, "hour", "hours") : Phrases.Count((int)age.TotalDays, "day", "days");

    private static string At(DateTimeOffset? at) => at is { } instant ? Phrases.Instant(instant) : Phrases.Nothing;
}
