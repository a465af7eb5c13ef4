using System.Collections.Immutable;
using Holdfast.Cluster.Naming;
using Holdfast.Cluster.Planning;
using Holdfast.Cluster.Replication;
using Holdfast.Cluster.Roles;

namespace Holdfast.Cluster.Data;

/// <summary>Creates data records, and finds those that apply to the present configuration.</summary>
public static class DataRecords
{
    /// <summary>Returns the record that makes a resource, as it is declared, expect certain data.</summary>
    public static DataRecord Expect(
        RoleName role,
        ResourceSpec resource,
        DataKind kind,
        params ImmutableArray<string> ids
    ) =>
        new()
        {
            Role = role,
            Resource = resource.Name,
            Kind = kind,
            Location = LocationOf(kind, resource),
            Ids = ids,
        };

    /// <summary>Returns where a resource keeps its data. A database has no single location.</summary>
    public static string LocationOf(DataKind kind, ResourceSpec resource)
    {
        var key = kind switch
        {
            DataKind.FileSystem => "device",
            DataKind.Fleet or DataKind.Vaults => "path",
            DataKind.DiskImages => "disks",
            DataKind.JobVault => "vault",
            _ => "",
        };
        var location = resource.Properties.GetValueOrDefault(key)?.ToString() ?? "";

        return kind == DataKind.JobVault ? WithoutLogin(location) : location;
    }

    /// <summary>
    /// A vault's URL may contain a password. That of SFTP cannot, and its user decides where a path starts.
    /// </summary>
    public static string WithoutLogin(string vault) =>
        vault.Split("://", 2) is [not "sftp" and var scheme, var rest]
            ? $"{scheme}://{rest[(rest.LastIndexOf('@') + 1)..]}"
            : vault;

    /// <summary>Returns the record that applies to a resource; null if it may start with any data or none.</summary>
    public static DataRecord? ExpectedData(this ClusterView view, RoleName role, ResourceSpec resource)
    {
        // The replication record changes together with the database, also on nodes of an older build.
        if (
            view.ReplicationOf(role) is { } replication
            && view.Roles.GetValueOrDefault(role.Role).Value?.Replication?.Resource == resource.Name
        )
            return Expect(role.Role, resource, DataKind.Database, replication.SystemId);

        var stored = view.Data.GetValueOrDefault($"{role}/{resource.Name}").Value;
        return stored?.For(resource);
    }

    /// <summary>Returns a record as it applies to a declaration of its resource; null if it does not apply.</summary>
    public static DataRecord? For(this DataRecord record, ResourceSpec resource)
    {
        var location = LocationOf(record.Kind, resource);
        if (location == record.Location)
            return record;

        // A recovery has put a stand-in there, which may have another UUID.
        var isDisk = record.Kind == DataKind.FileSystem && resource.Type == "disk";
        return isDisk && !resource.Properties.ContainsKey("replaces")
            ? record with
            {
                Location = location,
                Mismatches = [],
            }
            : null;
    }

    /// <summary>Returns the record of a replicated role's database; null if it never had one.</summary>
    public static DataRecord? ExpectedDatabase(this ClusterView view, RoleName role) =>
        view.Roles.GetValueOrDefault(role).Value?.Replication is { } replication
        && view.FindResource(role, replication.Resource) is { } resource
            ? view.ExpectedData(role, resource)
            : null;

    /// <summary>
    /// Returns the records that a copy of the configuration must include. Those of jobs are left out, because a
    /// recovery may put a copy of a vault in its place. Those of programs only repeat what their disks say.
    /// </summary>
    public static IEnumerable<DataRecord> ExpectedData(this ClusterView view)
    {
        var stored =
            from record in view.Data.Values.Select(one => one.Value)
            where record.Kind is not (DataKind.Database or DataKind.JobVault or DataKind.DataPlaces)
            let resource = view.FindResource(record.Role, record.Resource)
            select resource is null ? null : view.ExpectedData(record.Role, resource);
        return stored.Concat(view.Replicated().Select(role => view.ExpectedDatabase(role.Name))).OfType<DataRecord>();
    }

    /// <summary>Returns the stored records of a role and of its instances.</summary>
    public static ImmutableArray<DataRecord> StoredDataOf(this ClusterView view, RoleName role) =>
        [.. view.Data.Values.Select(stored => stored.Value).Where(record => record.Role.Role == role)];

    public static ResourceSpec? FindResource(this ClusterView view, RoleName role, ResourceName resource) =>
        view.Roles.GetValueOrDefault(role.Role).Value?.Resources.FirstOrDefault(one => one.Name == resource);
}
