using System.Text.Json.Serialization;
using Holdfast.Cluster.Replication;
using Holdfast.Contracts.Nodes;

namespace Holdfast.Contracts.Helpers.Postgres;

/// <summary>The work in the data directory of a replicated database's member.</summary>
public static class MemberHelpers
{
    /// <summary>Gets the call for one step. It runs as the database's account.</summary>
    public static HelperCall<MemberRequest, MemberAnswer> Step => new("member-step", MemberJson.Default);

    /// <summary>Gets the call that fills an empty data directory from a vault. It starts as root.</summary>
    public static HelperCall<MemberSeedRequest, MemberSeedResult> Seed => new("member-seed", MemberJson.Default);
}

public sealed record MemberSeedRequest(VaultTarget Vault, MemberSeedOptions Options);

/// <param name="ReachedPoint">Where the recovery ended, as the server reported it; null for a standby.</param>
public sealed record MemberSeedResult(string? ReachedPoint = null);

/// <param name="User">The account that owns the directory and does all work in it.</param>
/// <param name="StandbyFrom">For a standby, the LSN from which its primary has WAL; null for a first primary.</param>
/// <param name="Wait">Whether to wait for the WAL job to store WAL up to that position.</param>
/// <param name="IsInPlace">Whether the backed-up role itself continues with the directory.</param>
public sealed record MemberSeedOptions(
    DatabaseWanted Database,
    string Directory,
    string User,
    string? Programs,
    string? StandbyFrom = null,
    bool Wait = false,
    bool IsInPlace = false
);

/// <summary>What a step does to a data directory.</summary>
public enum DirectoryStep
{
    Inspect,
    Initialize,
    Adopt,
    Compare,
    Rewind,

    /// <summary>Prepares an empty staging directory that the caller fills.</summary>
    Stage,
    Clone,

    /// <summary>Deletes the diverged WAL from before <see cref="MemberRequest.ExpireBefore"/>.</summary>
    Expire,

    /// <summary>Creates a database of the new version beside the running one, and checks that it can be upgraded.</summary>
    CheckUpgrade,

    /// <summary>Fills that database from the stopped one, and keeps it aside.</summary>
    Upgrade,

    /// <summary>Sets the copy aside, and puts <see cref="MemberRequest.KeptCopyId"/> in its place, if that is given.</summary>
    Exchange,

    /// <summary>Prepares an empty directory beside the running database, into which the caller restores.</summary>
    StageRestore,

    /// <summary>Makes that directory a kept copy.</summary>
    KeepRestore,
    DiscardRestore,
}

/// <param name="Bin">The directory of the new version's programs.</param>
/// <param name="Parameters">The role's parameters, as lines of <c>postgresql.conf</c>.</param>
/// <param name="Locale">The options that give <c>initdb</c> the present encoding and locale.</param>
public sealed record UpgradeTarget(int Major, string Bin, string Parameters, string[] Locale, bool IsDryRun);

public sealed record MemberRequest
{
    /// <summary>The variable in which <c>holdfast database member</c> takes it.</summary>
    public const string Variable = "HOLDFAST_MEMBER_REQUEST";

    /// <summary>What is appended to the data directory's path to name the directory for diverged WAL.</summary>
    public const string SideSuffix = ".holdfast";

    /// <summary>With <see cref="RestoreId"/>, the name of an unfinished restore in that directory.</summary>
    public const string RestorePrefix = "unfinished-restore-";

    public required DirectoryStep Step { get; init; }

    public required string Cluster { get; init; }

    public required string Role { get; init; }

    public required string Node { get; init; }

    public required string Data { get; init; }

    public required ServerCredentials Credentials { get; init; }

    public string? Bin { get; init; }

    public string? ConfigDirectory { get; init; }

    public MemberSource? Source { get; init; }

    /// <summary>Gets whether the caller has filled the staging directory.</summary>
    public bool IsStaged { get; init; }

    public DateTimeOffset? ExpireBefore { get; init; }

    public UpgradeTarget? Target { get; init; }

    public string? KeptCopyId { get; init; }

    public string? RestoreId { get; init; }
}

/// <param name="Connection">A libpq connection string without a password.</param>
/// <param name="Slot">This member's replication slot there.</param>
/// <param name="DiscardedCopy">The ID of a copy that is replaced even if its WAL cannot be saved.</param>
public sealed record MemberSource(
    string Node,
    string Connection,
    string Slot,
    string SystemId,
    int Timeline,
    string? DiscardedCopy = null
)
{
    public const string SlotPrefix = "holdfast_member_";

    /// <summary>Gets the functions that <c>pg_rewind</c> calls on its source.</summary>
    public static IReadOnlyList<string> RewindFunctions { get; } =
    [
        "pg_ls_dir(text, boolean, boolean)",
        "pg_stat_file(text, boolean)",
        "pg_read_binary_file(text)",
        "pg_read_binary_file(text, bigint, bigint, boolean)",
    ];

    /// <summary>Gets the source's major version, if it is known.</summary>
    public int? Major { get; init; }

    /// <summary>
    /// Gets the timelines that a failover or rewind of the role began; null from an agent of an earlier release.
    /// </summary>
    public int[]? ExplainedTimelines { get; init; }
}

public sealed record MemberAnswer
{
    public DataDirectory? Directory { get; init; }

    /// <summary>Gets the directory of the programs that fit a ready data directory.</summary>
    public string? Bin { get; init; }

    /// <summary>Gets how the directory relates to the source after the step.</summary>
    public Lineage? Lineage { get; init; }

    /// <summary>Gets the copy that an upgrade or a restore made.</summary>
    public UpgradedCopy? Upgraded { get; init; }

    /// <summary>Gets the error of <c>holdfast database member</c>. A helper sends its error apart.</summary>
    public MemberError? Error { get; init; }
}

/// <param name="Shutdown">Where its shutdown record begins.</param>
public sealed record UpgradedCopy(string SystemId, string CopyId, WalPosition Shutdown);

public sealed record MemberError(ErrorKind Kind, string Code, string Message, string? Hint)
{
    /// <summary>The code for a directory that the database's account may not create or write.</summary>
    public const string DirectoryDenied = "database.directory-denied";
}

[JsonSourceGenerationOptions(
    UseStringEnumConverter = true,
    DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull
)]
[JsonSerializable(typeof(MemberRequest))]
[JsonSerializable(typeof(MemberAnswer))]
[JsonSerializable(typeof(MemberSeedRequest))]
[JsonSerializable(typeof(MemberSeedResult))]
[JsonSerializable(typeof(NoContent))]
public sealed partial class MemberJson : JsonSerializerContext;
