using Holdfast.Cluster.Jobs;
using Holdfast.Cluster.Roles;
using Holdfast.Contracts;
using Holdfast.Contracts.DisasterRecovery;
using Holdfast.Contracts.Nodes;
using Holdfast.DisasterRecovery.Storage;

namespace Holdfast.DisasterRecovery.Rebuilds;

/// <summary><c>recover cluster --complete</c>: resumes the jobs that a restore left paused, such as pruning.</summary>
internal static class RebuildCompletion
{
    private const string JobsKey = "resume-jobs";

    public static ScenarioOption Option { get; } =
        new("complete", "Declare complete", "After a rebuild, resume pruning and all other paused jobs.", null);

    public static bool Owns(RecoveryPlan plan) => plan.Parameters.ContainsKey(JobsKey);

    public static RecoveryPlan Plan(ClusterStatus cluster, IReadOnlyList<JobInfo> jobs)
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

    public static ScenarioStep StepOf(RecoveryPlan plan)
    {
        var jobs = plan.Parameters[JobsKey].Split(',', StringSplitOptions.RemoveEmptyEntries);
        return new(
            "resume",
            $"Resume the paused jobs: {string.Join(", ", jobs.DefaultIfEmpty("none"))}",
            (context, stop) => ResumeAsync(context, plan.ClusterId, jobs, stop)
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
