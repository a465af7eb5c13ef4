using Holdfast.Cluster.Jobs;
using Holdfast.Cluster.Roles;
using Holdfast.Configuration;
using Holdfast.Contracts.Policies;
using Holdfast.Model.Items;

namespace Holdfast.DisasterRecovery.Rebuilds;

/// <summary>
/// Gives a policy's jobs the keys of items whose node, device or cluster has a new name. The jobs keep their names, so
/// their snapshots stay in one history, and the policy creates no others that would run during the rebuild. Pure.
/// </summary>
internal sealed class PolicyJobMapper(RebuildMapping mapping)
{
    /// <returns>Null for a job whose node has no replacement, and any other role unchanged.</returns>
    public RoleSpec? Map(RoleSpec role)
    {
        if (ItemOf(role) is not { } item)
            return role;
        if (Move(item) is not { } moved)
            return null;

        var (job, key) = (role.Resources[0], moved.ToString());
        var keys = job.Properties.SetItem(PolicyJobKeys.Item, PropertyValue.Of(key));
        if (keys.ContainsKey("tags"))
            keys = keys.SetItem("tags", PropertyValue.Of([PolicyJobKeys.TagOf(key)]));
        return moved == item ? role : role with { Resources = [job with { Properties = keys }] };
    }

    /// <summary>Records the items' first keys, from which the policies compute the names of those jobs.</summary>
    public ItemHistories Map(ItemHistories histories, IEnumerable<RoleSpec> roles)
    {
        var moves =
            from role in roles
            let item = ItemOf(role)
            where item is not null
            let moved = Move(item)
            where moved is not null && moved != item
            group (new JobStem(item.ToString(), item.Name), moved.ToString()) by PolicyJobKeys.PolicyIdOf(
                role.Resources[0].Properties
            );
        return moves.Aggregate(histories, (all, policy) => all.Rekey(policy.Key ?? "", [.. policy.Distinct()]));
    }

    private static ItemId? ItemOf(RoleSpec role) =>
        role.IsJobOnly() ? ItemId.Parse(role.Resources[0].Text(PolicyJobKeys.Item)) : null;

    private ItemId? Move(ItemId item)
    {
        if (item.Node is not null && !mapping.Nodes.ContainsKey(item.Node))
            return null;
        return item with
        {
            Name = mapping.MapItemName(item.Kind, item.Name),
            Node = item.Node is null ? null : mapping.Nodes[item.Node],
        };
    }
}
