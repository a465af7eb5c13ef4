using Holdfast.Cluster.Roles;
using Holdfast.Contracts;
using Holdfast.Contracts.Client;
using Holdfast.Contracts.Nodes;
using Holdfast.DisasterRecovery.Storage;

namespace Holdfast.DisasterRecovery.Rewinds;

/// <summary>Stops and starts the services of a role, whose disks stay mounted for jobs. It is idempotent.</summary>
internal sealed class RoleServices(
    DisasterRecoveryContext context,
    ClusterRoles roles,
    string role,
    IReadOnlyList<string> services
)
{
    public IClusterClient Api => roles.Api;

    public JobRuns Jobs { get; } = new(context, roles, role);

    /// <summary>Leaves a running role alone. Of any other, it starts only the disks.</summary>
    public async Task MountAsync(CancellationToken stop)
    {
        if (
            (await Api.CallAsync(RoleApi.Get.At(role), stop)).Summary
            is not { State: "online", Desired: DesiredState.Online }
        )
            await StopAsync(stop);
    }

    public async Task StopAsync(CancellationToken stop)
    {
        await SetAsync(RoleApi.OfflineResource, stop);
        await AwaitAsync("offline", stop);
    }

    public async Task StartAsync(CancellationToken stop)
    {
        await SetAsync(RoleApi.OnlineResource, stop);
        await AwaitAsync("online", stop);
    }

    /// <summary>Sets the services to online without waiting, because they may be unable to start.</summary>
    public async Task ReleaseAsync(bool stopRole, CancellationToken stop)
    {
        if (stopRole)
            await roles.StopAsync([role], stop);
        await SetAsync(RoleApi.OnlineResource, stop);
    }

    /// <summary>Returns once the job is gone, so that its worker no longer writes.</summary>
    public async Task DeleteJobAsync(string job, CancellationToken stop)
    {
        await roles.CallIfPresentAsync(RoleApi.Delete.At(job), stop);
        await Retry.WhileAsync(
            context,
            Retry.OutageLimit,
            error => error.Code == "role.being-deleted",
            RequireGoneAsync,
            stop
        );

        async Task RequireGoneAsync()
        {
            if ((await Api.CallAsync(JobApi.List, stop)).Any(one => one.Name == job))
                throw new HoldfastException(
                    ErrorKind.Conflict,
                    "role.being-deleted",
                    $"Job {job} is still being deleted."
                );
        }
    }

    private async Task SetAsync(Contract<Done> state, CancellationToken stop)
    {
        foreach (var service in services)
            await Api.CallAsync(state.At(role, service), stop);
    }

    private async Task AwaitAsync(string state, CancellationToken stop)
    {
        await Api.CallAsync(RoleApi.Start.At(role), stop);
        await new RoleWatch(context, Api).UntilAsync(role, IsReached, stop);

        bool IsReached(RoleSummary summary) =>
            RoleWatch.Overruled(summary, DesiredState.Online) is { } stopped
                ? throw stopped
                : RoleWatch.RequireNotFailed(summary).State == "online"
                    && summary.Resources.Where(one => services.Contains(one.Name)).All(one => one.State == state);
    }
}
