using System.Text.Json.Serialization;
using Holdfast.Cluster.Replication;
using Holdfast.Contracts.Nodes;

namespace Holdfast.Contracts.Databases;

/// <summary>A new replicated database. The fields are the keys of the <c>postgresql</c> resource.</summary>
/// <param name="Nodes">The members, at least two.</param>
/// <param name="Address">A virtual address that follows the primary, such as 10.0.0.101/24.</param>
/// <param name="ReadAddress">A virtual address that follows a standby, in a second role named NAME-read.</param>
/// <param name="Restore">The backup that the first primary is restored from.</param>
public sealed record DatabaseCreateRequest(
    string Name,
    IReadOnlyList<string> Nodes,
    string? Address = null,
    string? ReadAddress = null,
    int? Port = null,
    string? Data = null,
    string? User = null,
    DatabaseAdoption? Adopt = null,
    IReadOnlyDictionary<string, string>? Restore = null,
    DatabaseSettings? Settings = null
);

/// <summary>An existing database that becomes the first primary.</summary>
/// <param name="Data">Its data directory.</param>
/// <param name="Config">The directory of its postgresql.conf, if that is not the data directory.</param>
public sealed record DatabaseAdoption(string Node, string? Data = null, string? Config = null);

/// <summary>The settings that can change later. Null keeps the current value or the default.</summary>
/// <param name="MaxLag">A size such as 16MiB.</param>
/// <param name="MaxSlotWal">A size such as 4GiB.</param>
/// <param name="HealthPort">The port of the health endpoints; 0 for none.</param>
/// <param name="CloneFrom">primary or vault.</param>
/// <param name="Parameters">Server parameters to set. Others are kept.</param>
/// <param name="PgHba">The pg_hba.conf lines, which replace the current ones.</param>
/// <param name="DivergedWalRetention">A duration such as 30d, or forever.</param>
/// <param name="WriteTimeout">A duration such as 30s.</param>
/// <param name="NeverPromote">The members that only force promotes, which replace the current ones.</param>
/// <param name="NeverSynchronous">The members that commits never wait for, which replace the current ones.</param>
/// <param name="ApplyDelay">The delayed standbys with their delays, which replace the current ones.</param>
public sealed record DatabaseSettings(
    ReplicationMode? Replication = null,
    StandbyLossPolicy? OnStandbyLoss = null,
    int? SynchronousStandbys = null,
    string? MaxLag = null,
    string? MaxSlotWal = null,
    int? HealthPort = null,
    string? Bin = null,
    string? CloneFrom = null,
    IReadOnlyDictionary<string, string>? Parameters = null,
    IReadOnlyList<string>? PgHba = null,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)] string? DivergedWalRetention = null,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)] string? WriteTimeout = null,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)] IReadOnlyList<string>? NeverPromote = null,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
        IReadOnlyList<string>? NeverSynchronous = null,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
        IReadOnlyDictionary<string, string>? ApplyDelay = null
);

/// <summary>A change of a replicated database.</summary>
/// <param name="Nodes">The new list of members; null keeps them.</param>
/// <param name="ResetParameters">Server parameters to remove.</param>
public sealed record DatabaseUpdateRequest(
    IReadOnlyList<string>? Nodes = null,
    DatabaseSettings? Settings = null,
    IReadOnlyList<string>? ResetParameters = null
);

/// <summary>What was changed, or would be.</summary>
/// <param name="Declaration">The resulting roles as YAML.</param>
public sealed record DatabaseChange(string Declaration, ApplyResponse Applied);

/// <summary>A step in the rotation of a database's credentials.</summary>
public enum DatabaseRotation
{
    ReplicationPassword,

    /// <summary>Adds a new certificate authority, which clients can then be given.</summary>
    BeginCertificates,

    /// <summary>Gives the members certificates of the new authority, and removes the old one.</summary>
    FinishCertificates,
}

public sealed record DatabaseRotateRequest(DatabaseRotation? Step);

/// <summary>An upgrade to a new major version.</summary>
/// <param name="Bin">The directory of the new version's programs, on every member.</param>
/// <param name="DryRun">Whether to only check it.</param>
public sealed record DatabaseUpgradeRequest(string Bin, bool DryRun = false);
