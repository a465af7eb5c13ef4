using Holdfast.Cluster.Roles;
using Holdfast.Contracts.Policies;

namespace Holdfast.Management.Policies;

/// <summary>
/// A node of an earlier release applies one policy's rules to all backups of a database, and a prune job can run on any
/// node. So policies that share a database are at risk until the cluster has <see cref="PolicyJobKeys.SinceFormat"/>.
/// </summary>
internal static class SharedDatabases
{
    /// <summary>Returns one sentence for each database of a policy that another policy prunes in its vault.</summary>
    public static IEnumerable<string> FindWarnings(string policyId, IReadOnlyCollection<RoleSpec> roles)
    {
        var locations = roles
            .Where(role => PolicyPlan.PolicyIdOf(role) == policyId)
            .Select(PolicyJobKeys.VaultOf)
            .Distinct();
        return (
            from location in locations
            let claims = RetentionClaims.Of(roles.Where(role => PolicyJobKeys.VaultOf(role) == location), _ => true)
            from own in claims.Where(claim => claim.IsDatabase && claim.Policy == policyId)
            from other in claims
            where other.IsDatabase && other.IsActive && other.Host == own.Host && other.Policy != policyId
            select $"Policy {other.PolicyName} also prunes database {own.Host}. On a node of an earlier release, it "
                + "can remove this policy's backups. Pause its prune job, or finish the cluster's upgrade."
        ).Distinct();
    }
}
