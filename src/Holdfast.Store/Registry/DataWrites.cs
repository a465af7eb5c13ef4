using Holdfast.Cluster.Data;
using Holdfast.Cluster.Naming;
using Holdfast.Cluster.Planning;

namespace Holdfast.Store.Registry;

/// <summary>Builds the writes that change a <see cref="DataRecord"/>.</summary>
public static class DataWrites
{
    public static StoreWrite Put(DataRecord record) =>
        new(RegistryKeys.Data + record.Unit(), RegistryJson.Encode(record, RegistryJson.Default.DataRecord));

    /// <summary>Removes a record, so that the resource starts with whatever it finds, and records that.</summary>
    public static StoreWrite Forget(RoleName role, ResourceName resource) =>
        new($"{RegistryKeys.Data}{role}/{resource}", null);

    /// <summary>Replaces or removes a record, on condition that it and its role are as in a view.</summary>
    public static StoreTransaction Replace(ClusterView view, RoleName role, ResourceName resource, DataRecord? next)
    {
        var write = next is null ? Forget(role, resource) : Put(next);
        var revision = view.Unreadable.GetValueOrDefault(write.Key)?.Revision
            ?? view.Data.GetValueOrDefault($"{role}/{resource}").Revision;
        var declaration = view.Roles.GetValueOrDefault(role.Role).Revision;
        return new([new(write.Key, revision), new(RegistryKeys.Role(role.Role), declaration)], [write]);
    }
}
