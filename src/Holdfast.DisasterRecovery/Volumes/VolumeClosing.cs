using System.Text.Json;
using Holdfast.Cluster.Settings;
using Holdfast.Contracts.DisasterRecovery;
using Holdfast.Contracts.Nodes;
using Holdfast.Model.Points;

namespace Holdfast.DisasterRecovery.Volumes;

/// <summary>Adds the <see cref="ClosingSteps"/> to <c>recover volume</c>.</summary>
internal static class VolumeClosing
{
    public const string ForkStepId = "fork";

    /// <summary>The step that puts the data into service.</summary>
    public const string StartStepId = "start";

    private const string ForkKey = "fork";
    private const string BackupsKey = "backups";

    public static RecoveryPlan AddTo(RecoveryPlan plan, RoleFacts facts)
    {
        if (plan.Blockers.Count > 0 || facts.First.Cluster.RecordFormat < RecoveryFork.SinceFormat)
            return plan;
        var fork = new RecoveryFork(
            [.. facts.Disks.Select(disk => ForkHistory.KeyOfVolume(disk.Volume.Id))],
            plan.Snapshots.Max(snapshot => snapshot.Time)
        );
        return AddTo(plan, fork, facts.Disks.SelectMany(disk => disk.Volume.BackupJobs ?? []));
    }

    public static RecoveryPlan AddTo(RecoveryPlan plan, RecoveryFork fork, IEnumerable<string> jobs) =>
        plan with
        {
            Parameters = new Dictionary<string, string>(plan.Parameters)
            {
                [ForkKey] = JsonSerializer.Serialize(fork, ApiJson.Default.RecoveryFork),
                [BackupsKey] = string.Join(',', jobs.Distinct()),
            },
        };

    public static IReadOnlyList<ScenarioStep> StepsOf(RecoveryPlan plan)
    {
        if (VmOrder.Of(plan) is { } vm)
            return new VmSteps(plan, vm).All;
        var volume = new VolumeSteps(plan);
        return Around(plan, volume.All, plan.Parameters[VolumePlanner.RoleKey], volume.IsHeldAsync);
    }

    /// <param name="isOutOfService">Whether the role has not run on the recovered data yet.</param>
    public static IReadOnlyList<ScenarioStep> Around(
        RecoveryPlan plan,
        IReadOnlyList<ScenarioStep> steps,
        string role,
        Func<DisasterRecoveryContext, CancellationToken, Task<bool>> isOutOfService
    )
    {
        if (!plan.Parameters.TryGetValue(ForkKey, out var json))
            return steps;
        var fork = JsonSerializer.Deserialize(json, ApiJson.Default.RecoveryFork)!;
        var record = ClosingSteps.RecordFork(plan.ClusterId, fork);
        List<ScenarioStep> all = [.. steps];
        if (fork.Items.Count > 0)
            all.Insert(all.FindIndex(step => step.Id == StartStepId), record with { RunAsync = RecordAsync });

        // A VM's files are backed up even while it is stopped.
        if (plan.Parameters[BackupsKey].Split(',', StringSplitOptions.RemoveEmptyEntries) is [_, ..] jobs)
            all.Add(ClosingSteps.StartBackups(plan.ClusterId, jobs, VmOrder.Of(plan) is null ? role : null));
        return all;

        // A recovery that is resumed after the role has returned to service would abandon every backup since then.
        async Task RecordAsync(DisasterRecoveryContext context, CancellationToken token)
        {
            if (await isOutOfService(context, token))
                await record.RunAsync(context, token);
            else
                context.Warn(
                    $"Role {role} was released or started before this recovery finished, so the snapshots that the "
                        + "recovery rejected are not marked as abandoned. A later recovery could select one of them. "
                        + "Make sure that a new backup completes, and check the snapshot's time in later plans."
                );
        }
    }
}
