using System.Text.Json.Serialization;

namespace Holdfast.Contracts.Fleet;

/// <param name="Server">Null if the cluster has no fleet server.</param>
public sealed record FleetStatus(FleetServerInfo? Server, IReadOnlyList<FleetMachine> Machines);

/// <param name="Url">Where machines reach it.</param>
/// <param name="JobsRevision">The <see cref="FleetJobList.Revision"/> that it has.</param>
/// <param name="AwaitingAuthority">The machines that delay a replacement of the CA; null unless one is under way.</param>
/// <param name="RetentionPausedSince">The time of a recovery that has not been declared complete.</param>
/// <param name="RecordsCopied">When its keys and machine records were last copied off site.</param>
/// <param name="RecordsCopyError">Why the last such copy to one of the vaults failed.</param>
public sealed record FleetServerInfo(
    string Url,
    string? JobsRevision,
    long FreeBytes,
    DateTimeOffset AuthorityExpires,
    IReadOnlyList<string>? AwaitingAuthority = null,
    DateTimeOffset? RetentionPausedSince = null,
    DateTimeOffset? RecordsCopied = null,
    string? RecordsCopyError = null
);

[JsonConverter(typeof(CamelCaseEnum<FleetMachineState>))]
public enum FleetMachineState
{
    /// <summary>Its enrollment token has not been used.</summary>
    Pending,
    Active,

    /// <summary>It has made no contact for longer than its limit.</summary>
    Silent,
    Revoked,

    /// <summary>The server cannot read its record, so it is locked out.</summary>
    Damaged,
}

/// <summary>A fleet machine. Hostname, Os, Client and Version are its own claims.</summary>
/// <param name="Errors">What is wrong now: failed runs, retention, checks, copies and the quota.</param>
/// <param name="VaultErrors">Those of the errors that concern the vault or the server's records.</param>
/// <param name="FailedRestore">The last restore, for a day after it ended without success.</param>
/// <param name="QuotaBytes">Its own quota, or else the server's default.</param>
/// <param name="LastCheck">When the last check of its vault ended.</param>
/// <param name="CheckFailed">Whether a check found damage that may affect the newest backup of a job.</param>
/// <param name="LastCopy">When one of its snapshots was last copied off site.</param>
/// <param name="Clones">The other computers that used its credential in the last day.</param>
public sealed record FleetMachine(
    string Name,
    FleetMachineState State,
    FleetMachineSettings Settings,
    string? Hostname,
    string? Os,
    string? Client,
    string? Version,
    DateTimeOffset? Enrolled,
    DateTimeOffset? LastContact,
    long VaultBytes,
    IReadOnlyList<FleetJobStatus> Jobs,
    IReadOnlyList<string> Errors,
    IReadOnlyList<string>? VaultErrors = null,
    FleetRun? FailedRestore = null,
    long? QuotaBytes = null,
    DateTimeOffset? LastCheck = null,
    bool CheckFailed = false,
    DateTimeOffset? LastCopy = null,
    IReadOnlyList<FleetClone>? Clones = null
);

/// <param name="QuotaBytes">Null for the server's default.</param>
/// <param name="SilentAfterSeconds">Null for the default of one day.</param>
/// <param name="Vss">Whether Windows reads files from a shadow copy. Null means yes.</param>
/// <param name="DefaultExcludes">Whether the default exclusions of Windows and macOS apply. Null means yes.</param>
public sealed record FleetMachineSettings(
    IReadOnlyList<string>? Labels = null,
    long? QuotaBytes = null,
    int? SilentAfterSeconds = null,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)] bool? Vss = null,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)] bool? DefaultExcludes = null
);

/// <param name="LastBackup">When the server handed out the last run that reported success and left a snapshot.</param>
/// <param name="RpoMet">Null if the job has no RPO.</param>
/// <param name="LastRun">The open run, or else the last one.</param>
/// <param name="Obstacle">Why the server does not give the job to this machine.</param>
public sealed record FleetJobStatus(
    string Job,
    string Policy,
    DateTimeOffset? LastBackup,
    bool? RpoMet,
    DateTimeOffset? NextDue,
    FleetRun? LastRun,
    string? Obstacle = null,
    IReadOnlyList<FleetCopyStatus>? Copies = null
)
{
    /// <summary>Gets the suspect change that its backups follow, until someone accepts it.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public Model.Points.Suspicion? Suspicion { get; init; }
}

/// <summary>One off-site vault of a machine's job.</summary>
/// <param name="LastBackup">When the newest completed backup that it has of the job started.</param>
/// <param name="LastCopy">When a snapshot of the machine was last copied there.</param>
public sealed record FleetCopyStatus(
    string Location,
    DateTimeOffset? LastBackup,
    DateTimeOffset? LastCopy,
    DateTimeOffset? LastCheck,
    bool CheckFailed,
    string? Error
);

[JsonConverter(typeof(CamelCaseEnum<FleetRunState>))]
public enum FleetRunState
{
    Running,
    Completed,
    Incomplete,
    Failed,
    Interrupted,
}

public sealed record FleetRun(
    string Id,
    string Job,
    FleetRunState State,
    string Reason,
    DateTimeOffset Started,
    DateTimeOffset? Ended = null,
    string? Snapshot = null,
    long? BytesDone = null,
    long? BytesTotal = null,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)] IReadOnlyList<string>? ChangedFiles = null
);

/// <param name="Notes">What its jobs exclude by default, and whether they read files without VSS.</param>
public sealed record FleetMachineDetail(
    FleetMachine Machine,
    IReadOnlyList<FleetRun> Runs,
    FleetVaultStatus? Vault = null,
    IReadOnlyList<FleetActivity>? Activities = null,
    IReadOnlyList<string>? Notes = null
)
{
    /// <summary>Gets how many snapshots on the server expire if the suspect changes are accepted.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public int? KeptBySuspicion { get; init; }
}

public sealed record FleetLog(string Text);
