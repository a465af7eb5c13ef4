using Holdfast.Cluster.Naming;
using Holdfast.Cluster.Roles;

namespace Holdfast.Cluster.Replication;

/// <summary>Where the members of a replicated role keep their data.</summary>
public static class MemberDirectories
{
    public const string DefaultRoot = "/var/lib/postgresql/holdfast";
    public const string DataKey = "data";
    public const string AdoptedDataKey = "adopt-data";

    /// <summary>The directory of every member but an adopted one.</summary>
    public static string Declared(RoleName role, ResourceSpec database) =>
        Read(database, DataKey) ?? $"{DefaultRoot}/{role.Role}";

    public static string Adopted(RoleName role, ResourceSpec database) =>
        Read(database, AdoptedDataKey) ?? Declared(role, database);

    public static MemberLocation DirectoryOn(this RoleSpec role, NodeName node)
    {
        var database = role.Resources.First(resource => resource.Name == role.Replication!.Resource);
        var isAdopted = role.Replication!.Adopt == node;
        return new(node, isAdopted ? Adopted(role.Name, database) : Declared(role.Name, database));
    }

    private static string? Read(ResourceSpec database, string key) =>
        database.Properties.GetValueOrDefault(key)?.Text is { Length: > 0 } path
            ? Path.TrimEndingDirectorySeparator(path)
            : null;
}
