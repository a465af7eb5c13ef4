using System.CommandLine;
using Holdfast.Cli.CommandLine;
using Holdfast.Cli.DryRuns;
using Holdfast.Cli.Output;
using Holdfast.Cli.Policies;
using Holdfast.Contracts;
using Holdfast.Contracts.Client;
using Holdfast.Contracts.Nodes;

namespace Holdfast.Cli.Jobs;

/// <summary><c>holdfast job …</c></summary>
internal static class JobCommands
{
    public static VerbGroup Create() => new("job", "List, run and pause jobs.", "holdfast job list", "holdfast job run nightly --wait")
    {
        List(),
        Show(),
        RunJobCommand.Create(),
        Pause(),
        Act("resume", () => JobApi.Resume, "Resume a paused job.", "holdfast job resume nightly"),
        Act("cancel", () => JobApi.Cancel, "Cancel a job's current run and any queued manual runs.", "holdfast job cancel nightly", JobPreviews.CancelAsync),
        History(),
        Calendar(),
    };

    public static Argument<string> Job() => new("JOB") { Description = "The job." };

    private static Verb List() => new Verb("list", "List the jobs.", "holdfast job list", "holdfast job list --json")
        .Does((run, cancellationToken) => run.ShowAsync(JobApi.List.With("output", true), all => JobText.WriteList(all, run.Report), cancellationToken));

    private static Verb Show()
    {
        var job = Job();
        return new Verb("show", "Show a job's status, progress and configuration.", "holdfast job show nightly") { job }
            .Does((run, cancellationToken) => run.ShowAsync(JobApi.Get.At(run.Get(job)), detail => JobText.WriteDetail(detail, run.Report, run.Surroundings.Time.GetUtcNow()), cancellationToken));
    }

    private static Verb History()
    {
        var job = Job();
        return new Verb("history", "Show the runs of a job or policy, newest first.", "holdfast job history nightly") { job }
            .Does(async (run, cancellationToken) =>
            {
                try
                {
                    var detail = await run.Agent.CallAsync(JobApi.Get.At(run.Get(job)).With("output", true), cancellationToken);
                    run.Report.Result(detail.Runs, runs => JobText.WriteRuns(detail.Job.Name, runs, run.Report));
                }
                catch (HoldfastException error) when (error.Code == "job.not-found")
                {
                    var jobs = await run.Agent.CallAsync(JobApi.List, cancellationToken);
                    if (jobs.All(other => other.Policy != run.Get(job))) throw;
                    await PolicyRunCommands.ShowHistoryAsync(run, run.Get(job), null, cancellationToken);
                }
            });
    }

    private static Verb Calendar()
    {
        var job = Job();
        var from = Arguments.Text("--from", "Start of the period, such as 2026-11-21T02:00:00Z; the default is a day ago.", "TIME");
        var to = Arguments.Text("--to", "End of the period; the default is a week from now.", "TIME");
        var since = Arguments.Since();
        to.Aliases.Add("--until");
        return new Verb("calendar", "Show a job's past and upcoming runs.", "holdfast job calendar nightly", "holdfast job calendar nightly --from 2026-11-21 --to 2026-12-24") { job, from, to, since }
            .Does((run, cancellationToken) => run.ShowAsync(JobApi.GetCalendar.At(run.Get(job))
                .With("from", run.Get(from) ?? run.GetTime(since)?.ToString("O"))
                .With("to", run.Get(to)), calendar => JobText.WriteCalendar(calendar, run.Report), cancellationToken));
    }

    private static Verb Pause()
    {
        var job = Job();
        var reason = Arguments.Text("--reason", "A reason to show in status output.", "TEXT");
        return new Verb("pause", "Pause a job. When resumed, its current run continues from the last checkpoint. A restore that left a partly written file fails with restore.interrupted.", "holdfast job pause nightly --reason \"month-end close\"") { job, reason }
            .Does(async (run, cancellationToken) => run.Report.Done(await run.Agent.CallAsync(JobApi.Pause.At(run.Get(job)), new JobPauseRequest(run.Get(reason)), cancellationToken)));
    }

    private static Verb Act(string act, Func<Contract<Done>> contract, string description, string example, Func<NodeApiClient, string, CancellationToken, Task<string[]>>? preview = null)
    {
        var job = Job();
        var verb = new Verb(act, description, example) { job };
        if (preview is not null) verb.Destructive((run, stop) => preview(run.Agent, run.Get(job), stop));
        return verb.Does(async (run, cancellationToken) => run.Report.Done(await run.Agent.CallAsync(contract().At(run.Get(job)), cancellationToken)));
    }
}
