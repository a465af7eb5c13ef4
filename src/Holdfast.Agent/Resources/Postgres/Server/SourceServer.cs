using System.Collections.Immutable;
using Holdfast.Cluster.Naming;

namespace Holdfast.Agent.Resources.Postgres.Server;

/// <summary>The primary to copy from, as the cluster store records it. A server that differs is not used.</summary>
public sealed record SourceServer(NodeName Node, string Host, string SystemId, int Timeline)
{
    /// <summary>Gets its major version, if it is known.</summary>
    public int? Major { get; init; }

    /// <summary>Gets what fills an empty directory with a base backup, in place of <c>pg_basebackup</c>.</summary>
    public Func<string, CancellationToken, Task>? Fill { get; init; }

    /// <summary>Gets the ID of a copy that an administrator gave up. It is replaced even if its WAL cannot be saved.</summary>
    public string? DiscardedCopy { get; init; }

    /// <summary>Gets the timelines at whose fork a copy may have diverged and still be replaced.</summary>
    public ImmutableArray<int> ExplainedTimelines { get; init; } = [];
}
