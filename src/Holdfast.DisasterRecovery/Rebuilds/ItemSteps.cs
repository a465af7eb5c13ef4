using Holdfast.Cluster.Jobs;
using Holdfast.Contracts;
using Holdfast.Contracts.Logs;
using Holdfast.Contracts.Nodes;
using Holdfast.DisasterRecovery.Storage;

namespace Holdfast.DisasterRecovery.Rebuilds;

/// <summary>Runs the jobs of an <see cref="ItemOrder"/>, while its role has only its disks online.</summary>
internal sealed class ItemSteps(string clusterId, ItemOrder order)
{
    public IEnumerable<ScenarioStep> All()
    {
        if (order.Role is not null)
            yield return new($"{order.Role}/mount", $"Start only the disks of role {order.Role}", MountAsync);
        foreach (var job in order.Jobs)
        {
            yield return new(job.Name, job.Description, (context, stop) => RunAsync(context, job, stop));
            if (job.IsRemoved)
                yield return new($"{job.Name}/delete", $"Delete job {job.Name}", (context, stop) =>
                    DeleteAsync(context, [job], stop)
                );
        }

        if (order.Role is not null)
            yield return new($"{order.Role}/unmount", $"Stop role {order.Role} again", UnmountAsync);
    }

    public Task DeleteJobsAsync(DisasterRecoveryContext context, CancellationToken stop) =>
        DeleteAsync(context, order.Jobs, stop);

    private async Task DeleteAsync(
        DisasterRecoveryContext context,
        IEnumerable<DeclaredJob> jobs,
        CancellationToken stop
    )
    {
        var roles = await ClusterRoles.ConnectAsync(context, clusterId, stop);
        foreach (var job in jobs)
            await roles.CallIfPresentAsync(RoleApi.Delete.At(job.Name), stop);
    }

    private async Task MountAsync(DisasterRecoveryContext context, CancellationToken stop)
    {
        var roles = await ClusterRoles.ConnectAsync(context, clusterId, stop);
        foreach (var resource in order.Offline)
            await roles.Api.CallAsync(RoleApi.OfflineResource.At(order.Role!, resource), stop);
        await roles.StartAsync([order.Role!], stop);
    }

    private async Task UnmountAsync(DisasterRecoveryContext context, CancellationToken stop)
    {
        var roles = await ClusterRoles.ConnectAsync(context, clusterId, stop);
        await roles.StopAsync([order.Role!], stop);
        foreach (var resource in order.Offline)
            await roles.Api.CallAsync(RoleApi.OnlineResource.At(order.Role!, resource), stop);
    }

    // The job's ledger tells a resumed step whether the job has run.
    private async Task RunAsync(DisasterRecoveryContext context, DeclaredJob job, CancellationToken stop)
    {
        var roles = await ClusterRoles.ConnectAsync(context, clusterId, stop);
        await Retry.WhileAsync(
            context,
            Retry.OutageLimit,
            error => error.Code == "role.being-deleted",
            () => roles.ApplyAsync(job.Yaml, dryRun: false, stop),
            stop
        );
        var state = await ReadAsync();
        if (state.Status == JobStatus.Disabled)
        {
            context.Warn($"This step is skipped, because job {job.Name} is stopped.");
            return;
        }

        var run = (state.Last?.Status == RunStatus.Completed ? state.Last : state.Present)?.Id
            ?? (await roles.Api.CallAsync(JobApi.Run.At(job.Name), stop)).Run;
        for (var shown = state.Reason; state.Last?.Id != run; state = await ReadAsync())
        {
            if (state.Status == JobStatus.Disabled)
                throw new HoldfastException(
                    ErrorKind.Conflict,
                    "recover.blocked",
                    $"Job {job.Name} was stopped before it completed.",
                    $"Start it with 'holdfast role start {job.Name}' and run this command again. "
                        + "If the job stays stopped, the next run skips its data."
                );
            if (state.Reason != shown)
                context.Say($"  {job.Name}: {shown = state.Reason}");
            await Task.Delay(RoleWatch.Interval, context.Time, stop);
        }

        // The log has the restore's warnings.
        var log = await roles.Api.CallAsync(LogApi.OfJob.At(job.Name).With("run", run), stop);
        foreach (var line in log.Lines.Select(line => line.Text).Concat(log.Missing.Select(gap => gap.Reason)))
            context.Say($"  {line}");
        if (state.Last.Status != RunStatus.Completed)
            throw new HoldfastException(
                ErrorKind.Conflict,
                "recover.blocked",
                $"Job {job.Name} did not complete: {state.Last.Reason}",
                "If a file is in the way, move it away. "
                    + $"If you have restored this data yourself, skip the step with 'holdfast role stop {job.Name}'."
            );
        if (log.Lines.Count == 0)
            context.Say($"  {state.Last.Reason}");

        async Task<JobInfo> ReadAsync() => (await roles.Api.CallAsync(JobApi.Get.At(job.Name), stop)).Job;
    }
}
