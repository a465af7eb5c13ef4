using Holdfast.Cluster.Jobs;
using Holdfast.Cluster.Roles;
using Holdfast.Configuration;
using Holdfast.Contracts.Jobs;

namespace Holdfast.Agent.Jobs;

/// <summary>Only a cluster that does not back up to a vault may apply its retention to other clusters. Pure.</summary>
internal static class PruneScope
{
    private static readonly string[] BackupKinds =
    [
        BackupJob.Kind.Name,
        DatabaseJob.Kind.Name,
        ImageJob.Kind.Name,
        ManifestJob.Kind.Name,
    ];

    /// <summary>Whether a resource is a prune job, and one of the roles backs up to its vault.</summary>
    public static bool HasBackupJob(ResourceSpec job, IEnumerable<RoleSpec> roles) =>
        KindOf(job) == PruneJob.Kind.Name
        && roles
            .SelectMany(role => role.Resources)
            .Any(other => BackupKinds.Contains(KindOf(other)) && VaultOf(other) == VaultOf(job));

    /// <summary>Warns of a declared prune job that may remove the snapshots of other clusters.</summary>
    public static IEnumerable<string> Warnings(RoleSpec role, IEnumerable<RoleSpec> roles) =>
        from job in role.Resources
        where KindOf(job) == PruneJob.Kind.Name && job.Text("policy") is null && job.Text("remove-after") is null
        where !HasBackupJob(job, roles)
        select $"No job of this cluster backs up to the vault of prune job {role.Name}. While the vault has no backup "
            + "of this cluster, the job's rules apply to the snapshots of all clusters.";

    private static string? KindOf(ResourceSpec job) => job.Type == JobRoles.ResourceType ? job.Text("run") : null;

    private static string? VaultOf(ResourceSpec job) => job.Text("vault")?.TrimEnd('/');
}
