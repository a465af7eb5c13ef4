using System.CommandLine;
using Holdfast.Cli.CommandLine;
using Holdfast.Cli.Jobs;
using Holdfast.Cli.Output;
using Holdfast.Contracts;
using Holdfast.Contracts.Formatting;
using Holdfast.Contracts.History;
using Holdfast.Contracts.Nodes;
using Holdfast.Contracts.Policies;

namespace Holdfast.Cli.Policies;

/// <summary><c>holdfast policy run</c> and <c>holdfast policy history</c></summary>
internal static class PolicyRunCommands
{
    public static Verb Run()
    {
        var (name, wait, timeout) = (PolicyCommands.Name(), Arguments.Wait(), Arguments.Timeout(TimeSpan.FromDays(1)));
        var item = new Argument<string?>("ITEM")
        {
            Description = "Back up only this item, such as /srv/data or '/srv/data on a'.",
            Arity = ArgumentArity.ZeroOrOne,
        };
        string[] examples = ["holdfast policy run gold --wait", "holdfast policy run gold /srv/data"];
        return new Verb("run", "Back up a policy's items now.", examples) { name, item, wait, timeout }.Does(
            async (run, stop) =>
            {
                var call = PolicyApi.Run.At(run.Get(name)).With("item", run.Get(item));
                var queued = await run.Agent.CallAsync(call, stop);
                if (run.Get(wait) && queued.Runs.Any(one => one.HasBegun))
                    queued = await RefreshAsync(run, queued, stop);
                run.Report.Result(queued, _ => run.Report.Line(queued.Message));
                run.Report.WarnAll(queued.Warnings);
                foreach (var held in queued.Runs.Where(one => one.Warning is not null))
                    run.Report.Warn($"{held.DisplayName}: {held.Warning}");
                var started = queued.Runs.Where(one => one.Run is not null).ToList();
                var good = run.Get(wait) ? await WaitAsync(run, started, run.Get(timeout), stop) : started.Count;
                return (int)(queued.IsValid && good == queued.Runs.Count ? ExitCode.Ok : ExitCode.Conflict);
            }
        );
    }

    public static Verb History()
    {
        var (name, since) = (PolicyCommands.Name(), Arguments.Since());
        const string Summary = "Show the runs of a policy's jobs, newest first.";
        return new Verb("history", Summary, "holdfast policy history gold --since 7d") { name, since }.Does(
            (run, stop) => ShowHistoryAsync(run, run.Get(name), run.GetTime(since), stop)
        );
    }

    /// <summary>Whoever waits for a backup relies on it to include every change made so far.</summary>
    private static async Task<PolicyRunResult> RefreshAsync(
        Invocation run,
        PolicyRunResult queued,
        CancellationToken stop
    )
    {
        List<PolicyRun> runs = [];
        foreach (var one in queued.Runs)
        {
            var fresh = one.HasBegun ? await run.Agent.QueueRunAsync(one.Job, stop) : null;
            runs.Add(fresh is null ? one : one with { Run = fresh.Run, HasBegun = false });
        }

        return queued with
        {
            Message = $"{queued.Message} A new run follows each of those.",
            Runs = runs,
        };
    }

    public static async Task ShowHistoryAsync(Invocation run, string name, DateTimeOffset? from, CancellationToken stop)
    {
        var query = HistoryApi.ListRuns.With("policy", name).With("from", from?.ToString("O"));
        var page = await run.Agent.CallAsync(query.With("limit", from is null ? "50" : "500"), stop);
        if (!page.Items.Any())
            await run.Agent.CallAsync(PolicyApi.Get.At(name), stop); // A mistyped name is an error.
        var names = DisplayNames.ByJob(await run.Agent.CallAsync(JobApi.List, stop));
        var table = new TextTable("DUE", "STATE", "JOB", "REASON");
        foreach (var row in page.Items)
        {
            var job = names.GetValueOrDefault(row.Job, row.Job);
            table.Row(Phrases.Instant(row.Due), Phrases.Word(row.Status), job, row.Reason);
        }
        run.Report.Result(page, _ => table.Write(run.Report.Out, run.Report.Palette, run.Report.Width));
        if (page.Next is not null)
            run.Report.Warn("Older runs are not shown. --since shows up to 500, and the console shows all.");
    }

    /// <summary>Waits for every run, also after one has failed. Returns how many completed.</summary>
    private static async Task<int> WaitAsync(
        Invocation run,
        List<PolicyRun> runs,
        TimeSpan limit,
        CancellationToken stop
    )
    {
        var (begun, completed) = (run.Surroundings.Time.GetTimestamp(), 0);
        foreach (var one in runs)
        {
            try
            {
                var ended = await RunJobCommand.UntilOverAsync(run, one.Job, one.Run!, limit, begun, stop);
                run.Report.Line($"{one.DisplayName}: completed, {ended.Reason}");
                completed++;
            }
            catch (HoldfastException error) when (error.Code is "job.failed" or "job.incomplete" or "hook.failed")
            {
                run.Report.Line($"{one.DisplayName}: {(error.Code == "job.incomplete" ? "incomplete" : "failed")}");
                ErrorReport.Write(error, run.Surroundings.Error, run.Json);
            }
        }

        return completed;
    }
}
