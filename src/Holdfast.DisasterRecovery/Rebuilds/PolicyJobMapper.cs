using Holdfast.Cluster.Jobs;
using Holdfast.Cluster.Roles;
using Holdfast.Configuration;
using Holdfast.Contracts.Policies;
using Holdfast.Model.Items;

namespace Holdfast.DisasterRecovery.Rebuilds;

/// <summary>
/// Gives a policy's jobs their items' keys on a node that has a new name. The jobs keep their names, so their snapshots
/// stay in one history, and the policy does not create others that would back up and prune during the rebuild. Pure.
/// </summary>
internal sealed class PolicyJobMapper(RebuildMapping mapping)
{
    /// <returns>Null for a job whose node has no replacement, and any other role unchanged.</returns>
    public RoleSpec? Map(RoleSpec role)
    {
        if (ItemOf(role) is not { Node: { } node } item)
            return role;
        if (!mapping.Nodes.ContainsKey(node))
            return null;

        var (job, key) = (role.Resources[0], Move(item).ToString());
        var keys = job.Properties.SetItem(PolicyJobKeys.Item, PropertyValue.Of(key));
        if (keys.ContainsKey("tags"))
            keys = keys.SetItem("tags", PropertyValue.Of([PolicyJobKeys.TagOf(key)]));
        return mapping.Nodes[node] == node ? role : role with { Resources = [job with { Properties = keys }] };
    }

    /// <summary>Records the items' first keys, from which the policies compute the names of those jobs.</summary>
    public ItemHistories Map(ItemHistories histories, IEnumerable<RoleSpec> roles)
    {
        var moves =
            from role in roles
            let item = ItemOf(role)
            where item?.Node is { } node && mapping.Nodes.GetValueOrDefault(node, node) != node
            group (new JobStem(item.ToString(), item.Name), Move(item).ToString()) by PolicyJobKeys.PolicyIdOf(
                role.Resources[0].Properties
            );
        return moves.Aggregate(histories, (all, policy) => all.Rekey(policy.Key ?? "", [.. policy.Distinct()]));
    }

    private static ItemId? ItemOf(RoleSpec role) =>
        role.IsJobOnly() ? ItemId.Parse(role.Resources[0].Text(PolicyJobKeys.Item)) : null;

    // A whole node or machine has the node's name as its own.
    private ItemId Move(ItemId item) =>
        item with
        {
            Name = item.Kind is "node" or "machine" ? mapping.Nodes[item.Node!] : item.Name,
            Node = mapping.Nodes[item.Node!],
        };
}
