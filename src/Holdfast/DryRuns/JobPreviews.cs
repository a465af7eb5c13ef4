using Holdfast.Cli.CommandLine;
using Holdfast.Contracts;
using Holdfast.Contracts.Client;
using Holdfast.Contracts.Formatting;
using Holdfast.Contracts.Nodes;
using Holdfast.Contracts.Policies;

namespace Holdfast.Cli.DryRuns;

/// <summary>Dry runs of the commands for jobs, schedulers, calendars and policies.</summary>
internal static class JobPreviews
{
    public static async Task<string[]> RunAsync(NodeApiClient agent, string name, CancellationToken stop)
    {
        var job = (await agent.CallAsync(JobApi.Get.At(name), stop)).Job;
        var effect = $"Would run {job.Kind} job {name} on {job.Owner ?? "the next eligible node"}.";
        return job.RerunOverwrites is { } target
            ? [effect, $"It would overwrite the changes made in {target} since its last run."]
            : [effect];
    }

    public static async Task<string[]> CancelAsync(NodeApiClient agent, string name, CancellationToken stop)
    {
        var job = (await agent.CallAsync(JobApi.Get.At(name), stop)).Job;
        return
        [
            job.Present is { } run
                ? $"Would cancel run {run.Id} of job {name} ({Phrases.Word(run.Status)}), and any queued manual runs."
                : $"Job {name} has no run in progress ({job.Reason.TrimEnd('.')}). Only queued manual runs would be cancelled.",
        ];
    }

    public static async Task<string[]> StopSchedulerAsync(NodeApiClient agent, string name, CancellationToken stop)
    {
        var node = NodePreviews.Find(await agent.CallAsync(ClusterApi.Get, stop), name);
        var jobs = (await agent.CallAsync(JobApi.List, stop)).Where(job => job.Owner == node.Name);
        return
        [
            $"Would stop the scheduler of {node.Name}.",
            .. DryRun.List("Jobs that would need another node", jobs.Select(job => job.Name)),
        ];
    }

    public static async Task<string[]> DeleteCalendarAsync(NodeApiClient agent, string name, CancellationToken stop)
    {
        var calendar = (await agent.CallAsync(JobApi.ListCalendars, stop)).FirstOrDefault(one => one.Name == name)
            ?? throw new HoldfastException(
                ErrorKind.NotFound,
                "calendar.not-found",
                $"There is no calendar {name}.",
                "See 'holdfast calendar list'."
            );
        if (calendar.Jobs.Count > 0)
            throw new HoldfastException(
                ErrorKind.Conflict,
                "calendar.in-use",
                $"Calendar {name} is in use by {string.Join(", ", calendar.Jobs)}.",
                "Remove it from those jobs first."
            );
        return [$"Would delete calendar {name}.", .. DryRun.List("Its days", calendar.Days)];
    }

    public static async Task<string[]> DeletePolicyAsync(NodeApiClient agent, string name, CancellationToken stop)
    {
        var policy = await agent.CallAsync(PolicyApi.Get.At(name), stop);
        var items = (await agent.CallAsync(PolicyApi.ListItems, stop)).Where(item => item.Policy == name);
        return
        [
            $"Would delete policy {name} and its jobs.",
            .. DryRun.List("It would no longer protect", items.Select(item => item.Name)),
            .. DryRun.List("Its snapshots would stay in", policy.Vaults),
        ];
    }
}
