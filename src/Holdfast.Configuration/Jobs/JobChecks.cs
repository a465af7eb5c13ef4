using Holdfast.Cluster.Jobs;
using Holdfast.Cluster.Roles;

namespace Holdfast.Configuration.Jobs;

/// <summary>The checks of a job that <c>apply</c> and <c>config check</c> share. Stored jobs load without them.</summary>
public static class JobChecks
{
    /// <summary>What the job's worker would refuse.</summary>
    public static IEnumerable<SpecProblem> Problems(RoleSpec role, JobJudge judge) =>
        from resource in role.Resources
        where resource.Type == JobRoles.ResourceType
        let properties = role.Sync is { } sync
            ? resource.Properties.SetItem("exclude", PropertyValue.Of(sync.Exclude))
            : resource.Properties
        from problem in judge(resource.Text("run") ?? "", properties)
        select new SpecProblem(ResourceProperties.PathOf(role, resource, problem.Property), problem.Message);

    /// <summary>30 February is only a warning, because it is also a common way to disable a cron job.</summary>
    public static IEnumerable<SpecProblem> Warnings(RoleSpec role)
    {
        if (
            JobReading.Find(role) is ({ Schedule: JobSchedule.Cron { Expression: { IsEverDue: false } cron } }, var job)
        )
            yield return new(
                ResourceProperties.PathOf(role, job, "schedule"),
                $"'{cron}' matches no date, so the job never runs on schedule. Correct the date, or use on-demand."
            );
    }
}
