using System.Text.Json;
using Holdfast.Cluster.Jobs;
using Holdfast.Cluster.Settings;
using Holdfast.Contracts;
using Holdfast.Contracts.DisasterRecovery;
using Holdfast.Contracts.Formatting;
using Holdfast.Contracts.Nodes;

namespace Holdfast.DisasterRecovery;

/// <summary>The steps that the recoveries share which put data into service (ADR 168).</summary>
internal static class ClosingSteps
{
    private const string ForkKey = "fork";

    /// <summary>It must run before the data is backed up again, or that backup would count as abandoned.</summary>
    public static ScenarioStep RecordFork(string clusterId, RecoveryFork fork) =>
        new("fork", "Record the recovered point, so that later recoveries continue from it", (context, stop) =>
            RecordForkAsync(context, clusterId, fork, stop)
        );

    /// <summary>A recovery that is resumed after its role has run would abandon every backup since then.</summary>
    public static ScenarioStep RecordForkWhile(
        string clusterId,
        RecoveryFork fork,
        Func<DisasterRecoveryContext, CancellationToken, Task<bool>> isStopped
    ) =>
        RecordFork(clusterId, fork) with
        {
            RunAsync = async (context, stop) =>
            {
                if (await isStopped(context, stop))
                    await RecordForkAsync(context, clusterId, fork, stop);
                else
                    context.Warn(
                        "No fork is recorded, because the role may have run while this recovery was interrupted. "
                            + "Back up the role now. Until then, another recovery may choose a rejected snapshot from "
                            + $"after {Phrases.Instant(fork.Point)}."
                    );
            },
        };

    /// <summary>Stores a fork in a plan, for <see cref="ForkIn"/>.</summary>
    public static KeyValuePair<string, string> ForkParameter(RecoveryFork fork) =>
        new(ForkKey, JsonSerializer.Serialize(fork, ApiJson.Default.RecoveryFork));

    public static RecoveryFork? ForkIn(RecoveryPlan plan) =>
        plan.Parameters.TryGetValue(ForkKey, out var json)
            ? JsonSerializer.Deserialize(json, ApiJson.Default.RecoveryFork)
            : null;

    /// <param name="role">The role that has to run for these backups; null for none.</param>
    public static ScenarioStep StartBackups(string clusterId, IReadOnlyList<string> jobs, string? role = null) =>
        new("protect", $"Start the backups {string.Join(", ", jobs)}", (context, stop) =>
            StartBackupsAsync(context, clusterId, jobs, role, stop)
        );

    private static async Task RecordForkAsync(
        DisasterRecoveryContext context,
        string clusterId,
        RecoveryFork fork,
        CancellationToken token
    )
    {
        var cluster = await context.ConnectAsync(clusterId, token);
        if ((await cluster.CallAsync(DisasterRecoveryApi.RecordFork, fork, token)).Dropped is { } dropped)
            context.Warn(
                $"The cluster keeps {RecoveryFork.MostKept} forks, so it drops the one of "
                    + $"{Phrases.Instant(dropped.At)}. If that recovery's data has had no backup since, a later "
                    + "recovery may choose a snapshot that it rejected."
            );
    }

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
                await cluster.RunFreshAsync(job, token);
            }
            catch (HoldfastException error) when (error.Kind != ErrorKind.Unavailable)
            {
                context.Warn($"Job {job} was not started: {error.Message}");
            }
        }
    }
}
