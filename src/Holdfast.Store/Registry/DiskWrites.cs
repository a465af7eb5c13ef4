using Holdfast.Cluster.Planning;
using Holdfast.Cluster.ReplicatedDisks;

namespace Holdfast.Store.Registry;

/// <summary>Builds the transactions that change a replicated disk's record.</summary>
public static class DiskWrites
{
    /// <summary>Replaces or removes a record, on condition that it and its role's placement are as in a view.</summary>
    public static StoreTransaction Replace(ClusterView view, string name, DiskRecord? next)
    {
        var key = RegistryKeys.Disks + name;
        List<StoreCondition> conditions =
        [
            new(key, view.Disks.GetValueOrDefault(name).Revision),
            new(RegistryKeys.Settings, view.SettingsRevision),
        ];
        if (view.RoleOfDisk(name) is { Name: var role })
            conditions.Add(new(RegistryKeys.Placement(role), view.Placements.GetValueOrDefault(role).Revision));
        return new(
            [.. conditions],
            [next is null ? new(key, null) : new(key, RegistryJson.Encode(next, RegistryJson.Default.DiskRecord))]
        );
    }
}
