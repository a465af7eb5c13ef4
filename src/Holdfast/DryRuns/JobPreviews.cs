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
        if (job.Kind == "prune")
            return [effect, .. await ListExpiringAsync(agent, name, stop)];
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
            .. DryRun.List("Its snapshots would stay in", [.. policy.AllVaults]),
            .. await ExpiringWithoutAsync(agent, name, stop),
        ];
    }

    /// <summary>
    /// Says what other policies expire once a policy no longer keeps it, or that this could not be counted.
    /// </summary>
    public static async Task<IReadOnlyList<string>> ExpiringWithoutAsync(
        NodeApiClient agent,
        string name,
        CancellationToken stop
    )
    {
        try
        {
            var preview = await agent.CallAsync(PolicyApi.PreviewDeletion.At(name), stop);
            return [.. preview.Warnings.Select(warning => warning.Message)];
        }
        catch (HoldfastException older) when (older.Kind == ErrorKind.NotFound && older.Code != "policy.not-found")
        {
            return []; // The management service runs on a node that has not been upgraded yet.
        }
    }

    private static async Task<string[]> ListExpiringAsync(NodeApiClient agent, string name, CancellationToken stop)
    {
        try
        {
            var report = await agent.CallAsync(RetentionApi.ListExpiring.At(name), stop);
            var unlisted = report.RestorePoints - report.Expiring.Count;
            return
            [
                Management.Histories.RetentionText.Expiry(report),
                .. report.Expiring.Select(one => $"  {one.Id[..8]}  {Phrases.Instant(one.Time)}  {one.Host}"),
                .. unlisted > 0 ? [$"  and {unlisted} older ones"] : (string[])[],
            ];
        }
        catch (HoldfastException error)
        {
            return [$"The snapshots that it would forget could not be listed: {error.Message}"];
        }
    }
}
