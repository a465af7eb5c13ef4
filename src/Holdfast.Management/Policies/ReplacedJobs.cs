using Holdfast.Cluster.Jobs;
using Holdfast.Cluster.Roles;
using Holdfast.Configuration;

namespace Holdfast.Management.Policies;

/// <summary>Finds the backup jobs of a role's disks that another job of the policy has replaced. Pure.</summary>
internal static class ReplacedJobs
{
    public static IEnumerable<(string Job, string Warning)> Of(
        CompiledPolicy compiled,
        IEnumerable<RoleSpec> existing
    ) =>
        from role in existing
        where !role.Deleting && PolicyPlan.PolicyOf(role) == compiled.Policy && Text(role, "run") == "backup"
        let name = role.Name.Value
        let disks = RoleBackups.DisksOf(PolicyPlan.ThingOf(role))
        where disks.Length > 0 && compiled.Jobs.All(job => job.Name != name)
        let successor = compiled.Jobs.FirstOrDefault(job =>
            job.Purpose == "backup"
            && Text(job.Role, "vault") == Text(role, "vault")
            && RoleBackups.DisksOf(job.Thing).Intersect(disks).Any()
        )
        where successor is not null
        select (
            name,
            $"are now backed up by job {successor.Name} instead of {name}, whose snapshots stay in vault "
                + $"{successor.Vault} and are no longer pruned. List them with 'holdfast snapshots --host {name}', "
                + "and remove them with 'holdfast forget ID' when you no longer need them."
        );

    private static string? Text(RoleSpec role, string key) =>
        role.Resources.FirstOrDefault(resource => resource.Type == JobRoles.ResourceType)?.Text(key);
}
