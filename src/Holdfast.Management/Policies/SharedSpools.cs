using Holdfast.Cluster.Roles;
using Holdfast.Configuration;
using Holdfast.Contracts.Policies;

namespace Holdfast.Management.Policies;

/// <summary>
/// A log job empties its spool, so two that store one spool in different places each leave gaps in the WAL. Pure.
/// </summary>
internal static class SharedSpools
{
    /// <summary>Returns the policy's log jobs that would compete with another job.</summary>
    /// <param name="roles">All roles after the change.</param>
    public static IEnumerable<(RoleSpec Job, PolicyProblem Problem)> Find(
        CompiledPolicy policy,
        IReadOnlyCollection<RoleSpec> roles
    ) =>
        from job in policy.Jobs
        let spool = SpoolOf(job.Role)
        where spool is not null
        from other in roles
        where !other.Deleting && SpoolOf(other) == spool && IsBeside(job.Role, other)
        where TargetOf(other) != TargetOf(job.Role)
        select (
            job.Role,
            new PolicyProblem(
                "things",
                $"include the spool {spool}, which job {other.Name} already empties into another vault or under "
                    + "another database name. Each would get WAL with gaps. Use the same first vault and name, or "
                    + "remove 'spool' to take only base backups."
            )
        );

    /// <summary>Whether a job does not read its spool yet.</summary>
    public static bool IsNew(RoleSpec job, IEnumerable<RoleSpec> existing) =>
        !existing.Any(role => role.Name == job.Name && SpoolOf(role) == SpoolOf(job));

    private static string? SpoolOf(RoleSpec role) => PolicyJobKeys.JobOf(role)?.Text("spool")?.TrimEnd('/');

    private static (string? Vault, string? Database) TargetOf(RoleSpec role) =>
        (PolicyJobKeys.VaultOf(role)?.TrimEnd('/'), PolicyJobKeys.JobOf(role)!.Text("database"));

    // Several nodes or roles may each have their own spool at one path.
    private static bool IsBeside(RoleSpec job, RoleSpec other) =>
        job.Affinity.IsEmpty
            ? other.Affinity.IsEmpty && job.PossibleOwners.Intersect(other.PossibleOwners).Any()
            : job.Affinity.IntersectBy(other.Affinity.Select(one => one.Role), one => one.Role).Any();
}
