using Holdfast.Cluster.Settings;
using Holdfast.Contracts.DisasterRecovery;
using Holdfast.Model.Points;

namespace Holdfast.DisasterRecovery.Volumes;

/// <summary>Adds the <see cref="ClosingSteps"/> to <c>recover volume</c>.</summary>
internal static class VolumeClosing
{
    public const string ForkStepId = "fork";

    /// <summary>The step that puts the data into service.</summary>
    public const string StartStepId = "start";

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
            Parameters = new Dictionary<string, string>(plan.Parameters.Append(ClosingSteps.ForkParameter(fork)))
            {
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
        if (ClosingSteps.ForkIn(plan) is not { } fork)
            return steps;
        var record = ClosingSteps.RecordForkWhile(plan.ClusterId, fork, isOutOfService);
        List<ScenarioStep> all = [.. steps];
        if (fork.Items.Count > 0)
            all.Insert(all.FindIndex(step => step.Id == StartStepId), record);

        // A VM's files are backed up even while it is stopped.
        if (plan.Parameters[BackupsKey].Split(',', StringSplitOptions.RemoveEmptyEntries) is [_, ..] jobs)
            all.Add(ClosingSteps.StartBackups(plan.ClusterId, jobs, VmOrder.Of(plan) is null ? role : null));
        return all;
    }
}
