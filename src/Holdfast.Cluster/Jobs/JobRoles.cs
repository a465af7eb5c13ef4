using Holdfast.Cluster.Roles;

namespace Holdfast.Cluster.Jobs;

/// <summary>Which roles are jobs (ADR 38).</summary>
public static class JobRoles
{
    /// <summary>The type of the resource that a job is.</summary>
    public const string ResourceType = "job";

    /// <summary>Whether a role is a job and nothing else: then the schedulers of nodes decide whether it may be there.</summary>
    public static bool IsJobOnly(this RoleSpec role) => role.Resources is [{ Type: ResourceType }];

    /// <summary>The failback of a job or sync that sets none: it returns to its preferred node between runs.</summary>
    public static Failback DefaultFailback(RoleSpec role) => role.PreferredOwners.IsEmpty ? Failback.Never : new(FailbackPolicy.WhenIdle);
}
