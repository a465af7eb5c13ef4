using System.Collections.Immutable;
using Holdfast.Cluster.Roles;
using Holdfast.Contracts.Nodes;
using Holdfast.Contracts.Policies;
using Holdfast.Management.Histories;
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

        var batch = new PolicyBatch(policies, [.. PolicyPlan.PreviewAll(all, roles)], "")
        {
            Compiled = [.. all],
            Histories = histories,
            HasDigests = canFollow,
        };
        var after = ClaimChanges.After(batch, roles).ToList();
        return batch with
        {
            Previews =
            [
                .. batch.Previews.Select((one, index) => Review(one, policies[index], all[index], roles, after)),
            ],
        };
    }

    /// <summary>Adds what follows from the jobs and roles that exist already.</summary>
    private PolicyPreview Review(
        PolicyPreview preview,
        Policy declared,
        CompiledPolicy policy,
        IReadOnlyList<RoleSpec> before,
        List<RoleSpec> after
    )
    {
        var updated = preview.Jobs.Where(job => job.Action == "update").Select(job => job.Name).ToHashSet();
        var edited =
            from role in before
            where updated.Contains(role.Name.Value) && JobDigest.IsEdited(role)
            select new PolicyProblem(
                "",
                $"Job {role.Name} was edited by hand. Applying its policy discards that edit."
            );
        var shared = canFollow ? [] : SharedDatabases.FindWarnings(policy.Id, after);

        // A set-up that a release accepted can still be applied, so that it can be corrected.
        var spools = SharedSpools
            .Find(policy, after)
            .ToLookup(one => SharedSpools.IsNew(one.Job, before), one => one.Problem);
        var changed = preview.Jobs.Where(job => job.Action is "create" or "update").Select(job => job.Name);
        var refused = PolicyCompiler.CheckValues(declared, policy.Jobs.IntersectBy(changed, job => job.Name), schema);
        return preview with
        {
            Problems = [.. preview.Problems, .. spools[true], .. refused.Distinct()],
            Warnings =
            [
                .. preview.Warnings,
                .. spools[false],
                .. edited,
                .. PolicyBoot.FindUnbootedVms(declared, policy.Things, before),
                .. shared.Select(text => new PolicyProblem("things", text)),
            ],
        };
    }

    private CompiledPolicy Compile(Policy policy, ItemHistories histories) =>
        PolicyCompiler.Compile(policy, vaults, inventory, schema, canHeal, histories);
}
