using System.Collections.Immutable;
using Holdfast.Cluster.Naming;
using Holdfast.Cluster.Planning;
using Holdfast.Cluster.Replication;
using Holdfast.Cluster.Roles;

namespace Holdfast.Store.Registry;

/// <summary>Builds the transactions that change a replication record.</summary>
public static class ReplicationWrites
{
    /// <summary>Replaces the record, on condition that it and the role's placement are as in a view.</summary>
    /// <param name="declaration">A declaration to store with it, if the role too is as in the view.</param>
    public static StoreTransaction Replace(
        ClusterView view,
        RoleName role,
        ReplicationRecord next,
        RoleSpec? declaration
    )
    {
        var key = RegistryKeys.Replication(role);
        List<StoreCondition> conditions =
        [
            new(key, view.Replications.GetValueOrDefault(role).Revision),
            new(RegistryKeys.Placement(role), view.Placements.GetValueOrDefault(role).Revision),
        ];
        List<StoreWrite> writes = [new(key, RegistryJson.Encode(next, RegistryJson.Default.ReplicationRecord))];
        if (declaration is not null)
        {
            conditions.Add(new(RegistryKeys.Role(role), view.Roles[role].Revision));
            writes.Add(new(RegistryKeys.Role(role), RegistryJson.Encode(declaration, RegistryJson.Default.RoleSpec)));
        }

        return new([.. conditions], [.. writes]);
    }

    /// <summary>The writes that record what a role leaves behind; none unless it is a database with data.</summary>
    public static ImmutableArray<StoreWrite> Retire(ClusterView view, RoleName role)
    {
        if (RetirementRules.Remember(view, role) is not { } deleted)
            return [];
        var value = RegistryJson.Encode(deleted, RegistryJson.Default.DeletedDatabase);
        return [new(RegistryKeys.DeletedDatabases + role, value)];
    }

    /// <summary>
    /// Stores a rewind, on the conditions of <see cref="Replace"/> and that it too is as in the view.
    /// </summary>
    /// <param name="next">A replication record to store with it.</param>
    public static StoreTransaction Rewind(
        ClusterView view,
        RoleName role,
        RewindRecord rewind,
        ReplicationRecord? next = null
    )
    {
        var key = RegistryKeys.Rewinds + role;
        var revision = view.Unreadable.GetValueOrDefault(key)?.Revision
            ?? view.Rewinds.GetValueOrDefault(role).Revision;
        var write = new StoreWrite(key, RegistryJson.Encode(rewind, RegistryJson.Default.RewindRecord));
        var (conditions, writes) = Replace(view, role, next ?? view.ReplicationOf(role)!, null);
        return new([.. conditions, new(key, revision)], next is null ? [write] : [write, .. writes]);
    }
}
