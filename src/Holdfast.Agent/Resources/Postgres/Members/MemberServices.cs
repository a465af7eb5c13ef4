using System.Collections.Concurrent;
using Holdfast.Agent.Events;
using Holdfast.Agent.Resources.Postgres.Server;
using Holdfast.Cluster.Leases;
using Holdfast.Cluster.Naming;
using Holdfast.Store.Registry;

namespace Holdfast.Agent.Resources.Postgres.Members;

/// <summary>What the members on one node share.</summary>
internal sealed record MemberServices
{
    public required string ClusterId { get; init; }

    public required string StateDirectory { get; init; }

    public required ClusterFeed Feed { get; init; }

    public required ClusterRegistry Registry { get; init; }

    public required EventJournal Journal { get; init; }

    public required INodeClock Clock { get; init; }

    /// <summary>Gets whether the node's roles may have been suspended at any time since an instant.</summary>
    public required Func<ClockReading, bool> WasSuspendedSince { get; init; }

    public required Func<RoleName, CancellationToken, Task<DatabaseSecrets>> OpenSecrets { get; init; }

    public required Func<PostgresServerOptions, IPostgresServer> CreateServer { get; init; }

    /// <summary>Gets why a database's health port is not open on this node.</summary>
    public ConcurrentDictionary<RoleName, string?> HealthPortProblems { get; } = [];

    public bool IsSuspended => WasSuspendedSince(Clock.Now);
}
