using System.Collections.Immutable;
using Holdfast.Cluster.Roles;
using Holdfast.Contracts.Nodes;
using Holdfast.Contracts.Policies;
using Holdfast.Model.Items;

namespace Holdfast.Management.Policies;

/// <summary>Plans what applying some policies together changes. Pure.</summary>
/// <param name="stored">All present policies.</param>
/// <param name="canHeal">Whether every node can run the check jobs of this release.</param>
/// <param name="canFollow">Whether the cluster has <see cref="PolicyJobKeys.SinceFormat"/>.</param>
internal sealed class PolicyPlanner(
    ImmutableArray<Policy> stored,
    IReadOnlyCollection<PolicyVault> vaults,
    PolicyInventory inventory,
    IDeclarationSchema schema,
    bool canHeal,
    bool canFollow
)
{
    public PolicyBatch Plan(ImmutableArray<Policy> declared, ItemHistories histories, IReadOnlyList<RoleSpec> roles)
    {
        var policies = declared.Select(policy => PolicyIdentities.Resolve(policy, stored)).ToImmutableArray();
        List<CompiledPolicy> all = [];
        foreach (var (index, policy) in policies.Index())
        {
            var compiled = Compile(policy, histories);
            if (PolicyIdentities.FindConflict(declared[index], stored, policies[..index]) is { } conflict)
                compiled = new(policy.Name, [conflict], [], [], []);
            var next = canFollow ? JobReconciliation.ContinueRoles(histories, compiled, roles, false) : histories;
            all.Add(next == histories ? compiled : Compile(policy, next));
            histories = next;
        }

        var previews = PolicyPlan.PreviewAll(all, roles);
        if (!canFollow)
        {
            var after = all.SelectMany(one => one.Jobs, (_, job) => job.Role)
                .UnionBy(roles, role => role.Name)
                .ToList();
            previews = previews.Zip(all, (preview, policy) => WarnOfSharing(preview, policy.Id, after));
        }

        return new(policies, [.. previews], "")
        {
            Compiled = [.. all],
            Histories = histories,
            HasDigests = canFollow,
        };
    }

    private static PolicyPreview WarnOfSharing(PolicyPreview preview, string policy, List<RoleSpec> roles) =>
        preview with
        {
            Warnings =
            [
                .. preview.Warnings,
                .. SharedDatabases.FindWarnings(policy, roles).Select(text => new PolicyProblem("things", text)),
            ],
        };

    private CompiledPolicy Compile(Policy policy, ItemHistories histories) =>
        PolicyCompiler.Compile(policy, vaults, inventory, schema, canHeal, histories);
}
