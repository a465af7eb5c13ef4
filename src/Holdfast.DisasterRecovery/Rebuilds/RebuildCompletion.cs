using Holdfast.Cluster.Jobs;
using Holdfast.Cluster.Roles;
using Holdfast.Contracts;
using Holdfast.Contracts.Client;
using Holdfast.Contracts.DisasterRecovery;
using Holdfast.Contracts.Fleet;
using Holdfast.Contracts.Nodes;
using Holdfast.DisasterRecovery.Storage;

namespace Holdfast.DisasterRecovery.Rebuilds;

/// <summary><c>recover cluster --complete</c>: resumes the jobs that a restore left paused, such as pruning.</summary>
internal static class RebuildCompletion
{
    private const string JobsKey = "resume-jobs";
    private const string FleetKey = "resume-fleet";

    public static ScenarioOption Option { get; } =
        new("complete", "Declare complete", "After a rebuild, resume pruning and all other paused jobs.", null);

    public static bool Owns(RecoveryPlan plan) => plan.Parameters.ContainsKey(JobsKey);

    public static async Task<RecoveryPlan> PlanAsync(IClusterClient cluster, CancellationToken cancellationToken)
    {
        var plan = Plan(
            await cluster.CallAsync(ClusterApi.Get, cancellationToken),
            await cluster.CallAsync(JobApi.List, cancellationToken)
        );
        try
        {
            return (await cluster.CallAsync(FleetApi.Get, cancellationToken)).Server?.RetentionPausedSince is null
                ? plan
                : plan with
                {
                    Parameters = new Dictionary<string, string>(plan.Parameters) { [FleetKey] = "true" },
                };
        }
        catch (HoldfastException error) when (error.Code == "fleet.server-unavailable")
        {
            const string Hint = "Once it runs, resume its retention with 'holdfast fleet complete-recovery'.";
            return plan with { Warnings = [.. plan.Warnings, $"{error.Message} {Hint}"] };
        }
    }

    private static RecoveryPlan Plan(ClusterStatus cluster, IReadOnlyList<JobInfo> jobs)
    {
        var paused = jobs.Where(job => job.Status is JobStatus.Paused or JobStatus.Disabled)
            .Select(job => job.Name)
            .Except(cluster.Syncs)
            .ToList();
        return new()
        {
            Scenario = ClusterScenario.Name,
            Title = "Complete the rebuild",
            Cluster = cluster.Name,
            ClusterId = cluster.Id,
            Blockers = cluster.Predecessors is null or [] ? ["This cluster was not restored from another one."] : [],
            Warnings =
            [
                "Retention applies again, and can remove the backups of anything that you have not restored.",
                .. from role in cluster.Roles
                where role.Desired == DesiredState.Offline && jobs.All(job => job.Name != role.Name)
                select $"Role {role.Name} is still stopped.",
                .. cluster.Syncs.Select(sync =>
                    $"Sync {sync} is not resumed. Check its endpoints, then run 'holdfast sync resume {sync}'."
                ),
            ],
            Parameters = new Dictionary<string, string> { [JobsKey] = string.Join(',', paused) },
        };
    }

    public static IEnumerable<ScenarioStep> StepsOf(RecoveryPlan plan)
    {
        var jobs = plan.Parameters[JobsKey].Split(',', StringSplitOptions.RemoveEmptyEntries);
        yield return new(
            "resume",
            $"Resume the paused jobs: {string.Join(", ", jobs.DefaultIfEmpty("none"))}",
            (context, stop) => ResumeAsync(context, plan.ClusterId, jobs, stop)
        );
        if (plan.Parameters.ContainsKey(FleetKey))
            yield return new("fleet", "Resume the fleet server's retention", async (context, stop) =>
                await (await context.ConnectAsync(plan.ClusterId, stop)).CallAsync(FleetApi.CompleteRecovery, stop)
            );
    }

    public static async Task ResumeAsync(
        DisasterRecoveryContext context,
        string clusterId,
        IEnumerable<string> jobs,
        CancellationToken cancellationToken
    )
    {
        var roles = await ClusterRoles.ConnectAsync(context, clusterId, cancellationToken);
        foreach (var job in jobs)
            await roles.CallIfPresentAsync(JobApi.Resume.At(job), cancellationToken);
    }
}
