using System.Collections.Immutable;
using Holdfast.Cluster.Roles;
using Holdfast.Contracts.Helpers.Jobs;
using Holdfast.Contracts.Policies;
using Holdfast.Model.Points;
using Holdfast.Vault.Snapshots;

namespace Holdfast.Workers.Jobs;

/// <summary>Makes the rules of a command or a declared job spare what the policies keep. Pure.</summary>
internal static class PolicyGuard
{
    /// <summary>Returns a function that names the policy that keeps a point, or returns null.</summary>
    /// <param name="all">All snapshots of the vault, the oldest first.</param>
    public static Func<RestorePoint, string?>? For(
        PolicyClaims? policies,
        IReadOnlyList<Snapshot> all,
        DateTimeOffset now,
        TimeZoneInfo zone
    )
    {
        if (policies?.Claims.Any(claim => claim.Policy is not null) != true)
            return null;
        WorkerAssignment context = new()
        {
            Job = "",
            Run = "",
            Due = now,
            Attempt = 1,
            Epoch = "",
            Node = "",
            Cluster = policies.Cluster,
            Predecessors = policies.Predecessors,
            Forks = policies.Forks,
            HasBackupJob = true,
            Properties = ImmutableSortedDictionary<string, PropertyValue>.Empty,
        };
        return new VaultRetention(all, context, now, zone).PlannerFor(policies.Claims).WhyKeptByPolicy;
    }
}
