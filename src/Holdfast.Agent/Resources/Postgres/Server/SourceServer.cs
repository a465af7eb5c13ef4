using Holdfast.Cluster.Naming;

namespace Holdfast.Agent.Resources.Postgres.Server;

/// <summary>The primary to copy from, as the cluster store records it. A server that differs is not used.</summary>
public sealed record SourceServer(NodeName Node, string Host, string SystemId, int Timeline)
{
    /// <summary>Gets what fills an empty directory with a base backup, in place of <c>pg_basebackup</c>.</summary>
    public Func<string, CancellationToken, Task>? Fill { get; init; }

    /// <summary>Gets the ID of a copy that an administrator gave up. It is replaced even if its WAL cannot be saved.</summary>
    public string? DiscardedCopy { get; init; }
}

/// <summary>How a data directory relates to the primary.</summary>
public enum Lineage
{
    /// <summary>It can stream from the primary as it is.</summary>
    Follows,

    /// <summary>It can stream after a restart: the server's recovery target is not the primary's timeline.</summary>
    NeedsRestart,

    /// <summary>It has WAL that the primary's history lacks.</summary>
    Diverged,

    /// <summary>The primary no longer has the WAL that it needs next.</summary>
    WalRemoved,
}
