using Holdfast.Cluster.Roles;
using Holdfast.Protection.Databases.Postgres;

namespace Holdfast.Workers.Recoveries.InstantRestores;

/// <summary>An instant restore that a role is to run.</summary>
/// <param name="Target">The absolute path of the restored directory.</param>
/// <param name="Properties">The resource's keys. They name fixed snapshots and times, so every owner agrees.</param>
internal sealed record RoleRestore(string Target, IReadOnlyDictionary<string, PropertyValue> Properties)
{
    /// <summary>Gets the other directories that it restores into, such as tablespaces.</summary>
    public IReadOnlyList<string> OtherTargets { get; init; } = [];

    /// <summary>Gets the server to run on the directory; null if it is no database.</summary>
    public PostgresLaunch? Server { get; init; }
}
