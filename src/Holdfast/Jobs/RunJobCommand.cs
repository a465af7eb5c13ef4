using Holdfast.Cli.CommandLine;
using Holdfast.Cli.DryRuns;
using Holdfast.Cli.Logs;
using Holdfast.Cli.Output;
using Holdfast.Cluster;
using Holdfast.Cluster.Jobs;
using Holdfast.Contracts;
using Holdfast.Contracts.Formatting;
using Holdfast.Contracts.Jobs;
using Holdfast.Contracts.Nodes;
using Holdfast.Protection.Reporting;

namespace Holdfast.Cli.Jobs;

/// <summary><c>holdfast job run</c></summary>
internal static class RunJobCommand
{
    private static readonly TimeSpan LookPause = TimeSpan.FromMilliseconds(300);

    public static Verb Create()
    {
        var job = JobCommands.Job();
        var wait = Arguments.Wait();
        var timeout = Arguments.Timeout();
        var yes = Confirmation.Option();
        return new Verb("run", "Run a job now. A paused job, or one outside its window, waits.",
            "holdfast job run nightly", "holdfast job run nightly --wait --timeout 2h")
            { job, wait, timeout, yes }
            .Destructive((run, stop) => JobPreviews.RunAsync(run.Agent, run.Get(job), stop))
            .Does(async (run, cancellationToken) =>
            {
                var name = run.Get(job);
                if (run.Surroundings.CanAsk && (await run.Agent.CallAsync(JobApi.Get.At(name), cancellationToken)).Job.RerunOverwrites is { } target)
                    Confirmation.Ask(run, yes, $"Job {name} overwrites changes that were made in {NameText.ForPeople(target)} since its last run. Run it again?");
                var asked = run.Get(wait)
                    ? await run.Agent.RunFreshAsync(name, cancellationToken)
                    : await run.Agent.CallAsync(JobApi.Run.At(name), cancellationToken);
                if (asked.Warning is { } warning) run.Report.Warn(warning);
                if (run.Get(wait)) await UntilOverAsync(run, name, asked.Run, run.Get(timeout), cancellationToken);
                run.Report.Result(asked, answer => run.Report.Line(run.Get(wait) ? $"Job {name} completed run {answer.Run}." : answer.Message));
            });
    }

    public static Task UntilOverAsync(Invocation run, string job, string id, TimeSpan limit, CancellationToken stop) =>
        UntilOverAsync(run, job, id, limit, run.Surroundings.Time.GetTimestamp(), stop);

    public static async Task<RunInfo> UntilOverAsync(
        Invocation run, string job, string id, TimeSpan limit, long begun, CancellationToken cancellationToken)
    {
        RunInfo? seen = null;
        try
        {
            await WaitAsync(run, job, id, limit, begun, row => seen = row, cancellationToken);
            if (seen?.Figures.ContainsKey(BackupJob.KeptChangingFigure) == true)
                run.Report.Warn($"Job {job}: {seen.Reason.TrimEnd('.')}.");
            return seen!;
        }
        catch (HoldfastException) when (!run.Json)
        {
            LastOutputText.Write(job, seen, run.Surroundings.Error); // Only now has the progress display ended.
            throw;
        }
    }

    private static async Task WaitAsync(Invocation run, string job, string id, TimeSpan limit, long begun,
        Action<RunInfo> onSeen, CancellationToken cancellationToken)
    {
        var (time, last) = (run.Surroundings.Time, "no status received");
        await ProgressView.RunAsync(run.Report, $"Waiting for run {id}…", async say =>
        {
            while (time.GetElapsedTime(begun) < limit)
            {
                var detail = await run.Agent.CallAsync(JobApi.Get.At(job), cancellationToken);
                if (detail.Runs.FirstOrDefault(row => row.Id == id) is { } row)
                {
                    onSeen(row);
                    if (row is { Status: RunStatus.Incomplete, State: JobState.Completed })
                        throw new HoldfastException(ErrorKind.Conflict, "job.incomplete", $"Run {id} of job '{job}' is incomplete: {row.Reason.TrimEnd('.')}.", $"See what is missing with 'holdfast logs {job} --run {id}'.");
                    if (row.State == JobState.Completed && row.Figures.ContainsKey(RunFigures.PostCommandFailed))
                        throw new HoldfastException(ErrorKind.Conflict, "hook.failed",
                            $"Run {id} of job '{job}' ended: {row.Reason}.", "Check what the pre-command stopped.");
                    if (row.State == JobState.Completed) return;
                    if (row.State is JobState.Failed or JobState.Skipped or JobState.Missed)
                        throw new HoldfastException(ErrorKind.Conflict, "job.failed", $"Run {id} of job '{job}' {(row.Status == RunStatus.Incomplete ? "is incomplete" : Phrases.Word(row.Status))}: {row.Reason.TrimEnd('.')}.", $"See 'holdfast logs {job} --run {id}'.");
                }

                var news = $"{JobText.StatusOf(detail.Job)}: {detail.Job.Reason}";
                if (detail.Job.DisplayName is { } item) news = $"{item}: {news}";
                if (news != last) say(last = news);
                await Task.Delay(LookPause, time, cancellationToken);
            }

            throw new WaitTimeoutException($"Timed out after {Durations.Format(limit)}: {last}.", $"The run was not cancelled; see 'holdfast job show {job}'.");
        });
    }
}
