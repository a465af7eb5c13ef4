using System.Runtime.CompilerServices;
using Holdfast.Cluster.Jobs;
using Holdfast.Cluster.Planning;
using Holdfast.Cluster.Roles;
using Holdfast.Configuration;
using Holdfast.Contracts.Nodes;
using Holdfast.Contracts.Policies;

namespace Holdfast.Agent.Jobs;

/// <summary>Names a policy's job from its declaration, so that this works without the management service.</summary>
internal static class PolicyJobNames
{
    // Keyed by the immutable set of roles, so that describing every job reads the declarations only once.
    private static readonly ConditionalWeakTable<object, HashSet<string>> MultiVaultPolicies = [];

    public static JobInfo Annotate(JobInfo job, ResourceSpec resource, ClusterView view)
    {
        if (resource.Text("policy") is not { } policy)
            return job;
        var purpose = job.Kind switch
        {
            "database" when resource.Text("type") == "log" => "log backup",
            "proof" => "verification",
            var kind => PolicyNames.IsBackupKind(kind) ? null : kind,
        };
        var hasSeveral = MultiVaultPolicies.GetValue(view.Roles, _ => FindMultiVaultPolicies(view)).Contains(policy);
        var vault = hasSeveral && resource.Text("vault") is { } location ? VaultPlace.Split(location).Place : null;
        var item = resource.Text("thing");
        return job with
        {
            Policy = policy,
            Item = item,
            DisplayName = DisplayNames.OfJob(policy, item, purpose, vault),
        };
    }

    /// <summary>The policies that have jobs.</summary>
    public static IEnumerable<string> PoliciesOf(ClusterView view) =>
        view
            .Roles.Values.SelectMany(role => role.Value.Resources)
            .Where(resource => resource.Type == JobRoles.ResourceType)
            .Select(job => job.Text("policy"))
            .OfType<string>()
            .Distinct();

    private static HashSet<string> FindMultiVaultPolicies(ClusterView view) =>
        [
            .. from role in view.Roles.Values
            from resource in role.Value.Resources
            where resource.Type == JobRoles.ResourceType
            group resource.Text("vault") by resource.Text("policy") into vaults
            where vaults.Key is not null && vaults.Distinct().Count() > 1
            select vaults.Key,
        ];
}
