using Holdfast.Cluster.Roles;
using Holdfast.Contracts;
using Holdfast.Contracts.Databases;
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

    /// <summary>The steps that ask the servers of these roles where their recovery has ended.</summary>
    public IEnumerable<ScenarioStep> AfterStartOf(IEnumerable<string> roles) =>
        from job in order.Jobs
        where job.Point is not null && roles.Contains(job.ServerRole)
        select new ScenarioStep($"{job.Name}/check", job.Point!.CheckDescription(), (context, stop) =>
            CheckServerAsync(context, job, stop)
        );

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
        {
            await roles.CallIfPresentAsync(RoleApi.Delete.At(job.Name), stop);
            if (job.Point is not null)
                await roles.CallIfPresentAsync(RoleApi.Delete.At(PlannedPoint.CheckNameOf(job)), stop);
        }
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

    private async Task RunAsync(DisasterRecoveryContext context, DeclaredJob job, CancellationToken stop)
    {
        var jobs = new JobRuns(context, await ClusterRoles.ConnectAsync(context, clusterId, stop), role: null);
        var hint =
            $"If a file is in the way, move it away. A stopped job is skipped: use 'holdfast role stop {job.Name}' if "
            + $"you have restored this data yourself, and otherwise 'holdfast role start {job.Name}'.";
        if (await jobs.RunOnceAsync(job, hint, stop) is not { } run)
            context.Warn($"This step is skipped, because job {job.Name} is stopped.");
        else if (job.Point is { } planned && ReachedPoint.Of(run.Figures) is { } reached)
            context.Say($"  {planned.Require(reached)}");
        else if (job.Point is not null)
            context.Warn($"Job {job.Name} did not report the point that it reached, so that is not checked.");
    }

    // The role may be only the disk of a server that something else starts.
    private async Task CheckServerAsync(DisasterRecoveryContext context, DeclaredJob restore, CancellationToken stop)
    {
        var roles = await ClusterRoles.ConnectAsync(context, clusterId, stop);
        var jobs = new JobRuns(context, roles, restore.ServerRole);
        var role = await roles.Api.CallAsync(RoleApi.Get.At(restore.ServerRole!), stop);
        if (role.Summary.Desired == DesiredState.Online && await jobs.FindPointAsync(restore, stop) is { } reached)
            await jobs.RunAndDeleteAsync(restore.Point!.CheckJob(restore, reached, mayStayStopped: true), stop);
        else
            context.Warn($"The server of {restore.Point!.Directory} is not checked: its role or restore did not run.");
    }
}
