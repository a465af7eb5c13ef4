using System.Text.Json;
using Holdfast.Cluster.Settings;
using Holdfast.Contracts.DisasterRecovery;
using Holdfast.Contracts.Nodes;
using Holdfast.Model.Points;

namespace Holdfast.DisasterRecovery.Volumes;

/// <summary>Adds the <see cref="ClosingSteps"/> to <c>recover volume</c>.</summary>
internal static class VolumeClosing
{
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
        var jobs = facts.Disks.SelectMany(disk => disk.Volume.BackupJobs ?? []).Distinct();
        return plan with
        {
            Parameters = new Dictionary<string, string>(plan.Parameters)
            {
                [ForkKey] = JsonSerializer.Serialize(fork, ApiJson.Default.RecoveryFork),
                [BackupsKey] = string.Join(',', jobs),
            },
        };
    }

    public static IReadOnlyList<ScenarioStep> StepsOf(RecoveryPlan plan)
    {
        var volume = new VolumeSteps(plan);
        var steps = volume.All;
        if (!plan.Parameters.TryGetValue(ForkKey, out var json))
            return steps;
        var fork = JsonSerializer.Deserialize(json, ApiJson.Default.RecoveryFork)!;
        var record = ClosingSteps.RecordFork(plan.ClusterId, fork);
        List<ScenarioStep> all = [.. steps.SkipLast(1), record with { RunAsync = RecordAsync }, steps[^1]];
        if (plan.Parameters[BackupsKey].Split(',', StringSplitOptions.RemoveEmptyEntries) is [_, ..] jobs)
            all.Add(ClosingSteps.StartBackups(plan.ClusterId, jobs, plan.Parameters[VolumePlanner.RoleKey]));
        return all;

        // A recovery that is resumed after the role was released would abandon every backup since then.
        async Task RecordAsync(DisasterRecoveryContext context, CancellationToken token)
        {
            if (await volume.IsHeldAsync(context, token))
                await record.RunAsync(context, token);
            else
                context.Warn("The role was already released, so this recovery does not record its point.");
        }
    }
}
