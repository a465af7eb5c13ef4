using Holdfast.Cluster.Planning;
using Holdfast.Cluster.Roles;

namespace Holdfast.Cluster.Data;

/// <summary>
/// Makes the records follow the configuration and its recoveries. Every agent applies this, because the node that
/// carries a change out may be of an older build (ADR 141).
/// </summary>
public static class DataUpkeep
{
    /// <summary>Returns what a stored record must become: the same instance to keep it, or null to remove it.</summary>
    public static DataRecord? Next(ClusterView view, DataRecord record)
    {
        // A deleted role leaves its placement. Without one, a restore has yet to create the role.
        if (view.FindResource(record.Role, record.Resource) is not { } resource)
            return view.Placements.ContainsKey(record.Role) && view.WhyFrozen(record.Role) is null ? null : record;

        // A failback overwrites the lost disk with its stand-in, which may have another UUID.
        if (DataRecords.LocationOf(record.Kind, resource) != record.Location)
            return
                (record.Kind == DataKind.JobVault && !JobVaultRules.FollowsItsVault(resource))
                || resource.Properties.ContainsKey("replaces")
                ? null
                : record.For(resource) ?? record;

        var role = view.Roles[record.Role.Role].Value;
        if (record.Kind == DataKind.DataPlaces)
            return DataPlaces.HasDisk(role) ? record : null;
        if (role.WriteBack?.Find(resource.Name.Value) is not { IsChanged: true, Order: var order })
            return record;
        return record.Recovery == RecoveryOf(role, order) ? record : AfterWriteBack(record, role, order, order.Uuid);
    }

    /// <summary>Returns the record of a disk that a recovery writes.</summary>
    /// <param name="uuid">The UUID that it has afterwards; null if only the next start can tell.</param>
    public static DataRecord AfterWriteBack(DataRecord record, RoleSpec role, WriteBackOrder order, string? uuid)
    {
        // What the nodes found before the recovery is gone.
        var next = record with { Recovery = RecoveryOf(role, order), Mismatches = [] };
        if (order.FileSystem is null && uuid is not null && uuid == record.ForeignId)
            return next;

        if (next.Recovery != record.Recovery && order.ReplacedUuid is { } replaced && !record.Matches([replaced]))
            next = next with { ForeignId = replaced };
        return next with
        {
            Ids =
                uuid is null ? []
                : record.Ids.Contains(uuid) ? record.Ids
                : [uuid],
            ForeignId = next.ForeignId == uuid ? null : next.ForeignId,
        };
    }

    private static string RecoveryOf(RoleSpec role, WriteBackOrder order) => $"{role.Recoveries}/{order.Snapshot}";
}
