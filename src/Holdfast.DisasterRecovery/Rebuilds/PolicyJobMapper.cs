using Holdfast.Cluster.Jobs;
using Holdfast.Cluster.Roles;
using Holdfast.Configuration;
using Holdfast.Contracts.Policies;

namespace Holdfast.DisasterRecovery.Rebuilds;

/// <summary>
/// Renames a policy's jobs for a node that has a new name. Otherwise the policy would create them again, and they
/// would back up and prune during the rebuild. Pure.
/// </summary>
internal sealed class PolicyJobMapper(RebuildMapping mapping, IReadOnlyList<Policy> policies)
{
    /// <returns>Null for a job whose node has no replacement, and any other role unchanged.</returns>
    public RoleSpec? Map(RoleSpec role)
    {
        // An item on a node has the key KIND:NAME@NODE.
        if (!role.IsJobOnly() || role.Resources[0].Text("thing") is not { } key)
            return role;
        if (key.Split('@') is not [_, .., var node] || node.Contains('/', StringComparison.Ordinal))
            return role;
        if (!mapping.Nodes.TryGetValue(node, out var next))
            return null;
        return next == node ? role : Rename(role, key, next);
    }

    private RoleSpec? Rename(RoleSpec role, string key, string node)
    {
        var job = role.Resources[0];
        var kind = key.Split(':')[0];
        var item = key[(kind.Length + 1)..key.LastIndexOf('@')];
        var newItem = kind is "node" or "machine" ? node : item;
        var newKey = $"{kind}:{newItem}@{node}";
        var names =
            from policy in policies
            from vault in policy.Vaults
            let old = PolicyNames.Of(policy.Name, key, vault, item, null)
            where role.Name.Value.StartsWith(old, StringComparison.Ordinal)
            select (old, PolicyNames.Of(policy.Name, newKey, vault, newItem, null));
        if (names.ToList() is not [var (backup, newBackup), ..])
            return null;

        var keys = job.Properties.SetItem("thing", PropertyValue.Of(newKey));
        if (job.Text("host") == backup)
            keys = keys.SetItem("host", PropertyValue.Of(newBackup));
        if (keys.ContainsKey("tags"))
            keys = keys.SetItem("tags", PropertyValue.Of([$"hf:thing={newKey.Replace(',', '_')}"]));
        return role with
        {
            Name = new(newBackup + role.Name.Value[backup.Length..]),
            Resources = [job with { Properties = keys }],
        };
    }
}
