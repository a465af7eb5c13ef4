using System.Collections.Immutable;

namespace Holdfast.Cluster.Replication;

/// <summary>What a member found when it compared its databases with its node.</summary>
public sealed record CatalogFindings
{
    /// <summary>Gets the locales and libraries that a database needs and the node lacks.</summary>
    public ImmutableArray<MissingDependency> Missing { get; init; } = [];

    /// <summary>Gets the collations whose version on this node is not the recorded one, each as a noun phrase.</summary>
    public ImmutableArray<string> ChangedCollations { get; init; } = [];

    /// <summary>Gets some of the unlogged tables.</summary>
    public ImmutableArray<string> UnloggedTables { get; init; } = [];
}

/// <param name="What">A noun phrase, such as <c>the locale de_DE.UTF-8 of database shop</c>.</param>
/// <param name="RefusesLogins">Whether clients cannot connect without it.</param>
public sealed record MissingDependency(string What, bool RefusesLogins);

/// <summary>A logical replication slot.</summary>
/// <param name="IsFailover">Whether PostgreSQL copies it to the standbys.</param>
public sealed record LogicalSlot(string Name, bool IsFailover);

/// <summary>A data directory of another major version, beside the one in use.</summary>
public sealed record KeptCopy(string Path, int Major, string SystemId, string CopyId);
