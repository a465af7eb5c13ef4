using Holdfast.Cluster.Jobs;
using Holdfast.Cluster.Settings;
using Holdfast.Contracts;
using Holdfast.Contracts.DisasterRecovery;
using Holdfast.Contracts.Nodes;

namespace Holdfast.DisasterRecovery;

/// <summary>The steps that the recoveries share which put data into service (ADR 168).</summary>
internal static class ClosingSteps
{
    /// <summary>It must run before the data is backed up again, or that backup would count as abandoned.</summary>
    public static ScenarioStep RecordFork(string clusterId, RecoveryFork fork) =>
        new("fork", "Record the recovered point, so that later recoveries continue from it", async (context, stop) =>
            await (await context.ConnectAsync(clusterId, stop)).CallAsync(DisasterRecoveryApi.RecordFork, fork, stop)
        );

    /// <param name="role">The role that has to run for these backups; null for none.</param>
    public static ScenarioStep StartBackups(string clusterId, IReadOnlyList<string> jobs, string? role = null) =>
        new("protect", $"Start the backups {string.Join(", ", jobs)}", (context, stop) =>
            StartBackupsAsync(context, clusterId, jobs, role, stop)
        );

    private static async Task StartBackupsAsync(
        DisasterRecoveryContext context,
        string clusterId,
        IReadOnlyList<string> names,
        string? role,
        CancellationToken token
    )
    {
        var cluster = await context.ConnectAsync(clusterId, token);
        if (role is not null && (await cluster.CallAsync(RoleApi.Get.At(role), token)).Summary.State != "online")
        {
            context.Warn($"No backup was started, because role {role} is not online.");
            return;
        }

        foreach (var job in (await cluster.CallAsync(JobApi.List, token)).Where(job => names.Contains(job.Name)))
        {
            if (job.Status is JobStatus.Paused or JobStatus.Disabled)
                context.Warn($"Job {job.Name} is paused or stopped, so the recovered data has no new backup.");
            else
                await StartAsync(job.Name);
        }

        // The data is in service, so a refusal must not leave the recovery unfinished.
        async Task StartAsync(string job)
        {
            try
            {
                await cluster.CallAsync(JobApi.Run.At(job), token);
            }
            catch (HoldfastException error) when (error.Kind != ErrorKind.Unavailable)
            {
                context.Warn($"Job {job} was not started: {error.Message}");
            }
        }
    }
}
