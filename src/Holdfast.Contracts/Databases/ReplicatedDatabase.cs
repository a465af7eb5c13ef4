using Holdfast.Cluster.Replication;

namespace Holdfast.Contracts.Databases;

public enum DatabaseHealth
{
    /// <summary>It accepts writes, every standby is streaming, and one can take over.</summary>
    Healthy,

    /// <summary>It accepts writes, but a member has a problem or no standby can take over.</summary>
    Degraded,

    /// <summary>Commits wait for a standby or for the primary's disk.</summary>
    Blocked,

    /// <summary>No primary admits clients.</summary>
    Unavailable,

    /// <summary>An administrator stopped it.</summary>
    Stopped,

    /// <summary>The answering node cannot reach the cluster store.</summary>
    Unknown,
}

public sealed record ReplicatedDatabaseList(IReadOnlyList<ReplicatedDatabase> Databases);

/// <summary>The status of a replicated database.</summary>
public sealed record ReplicatedDatabase
{
    /// <summary>Gets the name of its role.</summary>
    public required string Name { get; init; }

    public required DatabaseHealth Health { get; init; }

    /// <summary>Gets why it is not healthy, the most severe reason first.</summary>
    public required IReadOnlyList<string> Problems { get; init; }

    /// <summary>Gets what an administrator should know, although it does not affect the health.</summary>
    public IReadOnlyList<string> Warnings
    {
        get;
        init => field = value ?? [];
    } = [];

    /// <summary>Gets those warnings that say what any change of primary loses.</summary>
    public IReadOnlyList<string> LostAtPromotion
    {
        get;
        init => field = value ?? [];
    } = [];

    /// <summary>Gets the node whose server runs as the primary; null if none does.</summary>
    public required string? Primary { get; init; }

    /// <summary>Gets the timeline of the last promotion; null before the first.</summary>
    public required int? Timeline { get; init; }

    /// <summary>Gets PostgreSQL's system identifier; null until the database has been created.</summary>
    public string? SystemId { get; init; }

    /// <summary>Gets whether all members work. Quorum or maintenance may still prevent failover.</summary>
    public bool MembersReady { get; init; }

    public required bool AcceptsWrites { get; init; }

    /// <summary>Gets whether commits wait for a standby that is not connected.</summary>
    public required bool WritesBlocked { get; init; }

    /// <summary>Gets whether the primary has completed no commit for <see cref="WriteTimeout"/>.</summary>
    public bool WritesStalled { get; init; }

    /// <summary>Gets whether it still has passwords that a revoked node knows.</summary>
    public bool HasRevokedPasswords { get; init; }

    /// <summary>Gets its <c>write-timeout</c>, such as 30s.</summary>
    public string? WriteTimeout { get; init; }

    /// <summary>Gets the last request for a major upgrade.</summary>
    public MajorUpgrade? Upgrade { get; init; }

    /// <summary>Gets the running or last rewind.</summary>
    public DatabaseRewind? Rewind { get; init; }

    /// <summary>Gets the major version that a rollback would return to; null if there is no way back.</summary>
    public int? RollbackVersion { get; init; }

    /// <summary>Gets whether a standby would be promoted automatically if the primary failed now.</summary>
    public required bool CanFailOver { get; init; }

    public required ReplicationMode Replication { get; init; }

    public required StandbyLossPolicy OnStandbyLoss { get; init; }

    public required int SynchronousStandbys { get; init; }

    public required long MaxLagBytes { get; init; }

    public required int Port { get; init; }

    public required int? HealthPort { get; init; }

    /// <summary>Gets the virtual addresses that follow the primary.</summary>
    public required IReadOnlyList<string> Addresses { get; init; }

    /// <summary>Gets the virtual addresses that follow a standby.</summary>
    public required IReadOnlyList<string> ReadAddresses { get; init; }

    /// <summary>Gets a libpq connection string that reaches the primary, without user and password.</summary>
    public required string ConnectionString { get; init; }

    public required IReadOnlyDictionary<string, string> Parameters { get; init; }

    public required IReadOnlyList<string> PgHba { get; init; }

    public required IReadOnlyList<DatabaseMember> Members { get; init; }

    /// <summary>Gets the last changes of primary, newest first.</summary>
    public required IReadOnlyList<DatabasePromotion> Promotions { get; init; }
}

/// <summary>One change of primary.</summary>
/// <param name="Lsn">Where the new timeline began.</param>
/// <param name="LostBytes">The WAL that the former primary last reported beyond that point.</param>
/// <param name="MayHaveLostCommits">Whether it was asynchronous or forced, so that more may have been lost.</param>
public sealed record DatabasePromotion(
    DateTimeOffset At,
    PromotionKind Kind,
    string? From,
    string To,
    int Timeline,
    string Lsn,
    long LostBytes,
    bool MayHaveLostCommits
);
