using System.Collections.Immutable;
using System.Text.Json.Serialization;
using Holdfast.Contracts.Fleet;
using Holdfast.Fleet.Clones;
using Holdfast.Model.Points;

namespace Holdfast.Fleet.Machines;

/// <summary>What is stored of a machine, in <c>machine.json</c>.</summary>
/// <param name="Id">Random. The vault's password is derived from it.</param>
/// <param name="Locks">The locks that the machine uploaded, with their arrival times.</param>
/// <param name="CredentialHash">Null before the enrollment and after a revocation.</param>
/// <param name="TrustedAuthorities">The hash of the list of CAs that the machine has fetched in a replacement.</param>
/// <param name="RunNote">What the open run restores or skips. It becomes the first line of its log.</param>
/// <param name="Gaps">Off-site copies from these periods never expire.</param>
internal sealed record MachineRecord(
    string Id,
    FleetMachineSettings Settings,
    ImmutableDictionary<string, JobProgress> Jobs,
    ImmutableDictionary<string, DateTimeOffset> Locks,
    MaintenanceRecord Maintenance,
    EnrollmentToken? Token = null,
    string? CredentialHash = null,
    bool IsRevoked = false,
    DateTimeOffset? Enrolled = null,
    MachineClaims? Claims = null,
    OpenRun? Run = null,
    FleetRestoreRequest? Restore = null,
    DateTimeOffset? RestoreRequested = null,
    FleetRun? LastRestore = null,
    DateTimeOffset? LastArrival = null,
    string? TrustedAuthorities = null,
    MachineIdentity? Identity = null,
    string? RunNote = null,
    ImmutableList<ArrivalGap>? Gaps = null
)
{
    public bool HasGapAt(DateTimeOffset time) => Gaps?.Exists(gap => gap.After < time && time < gap.Before) == true;
}

/// <summary>The period between the last arrival that a recovered server knows and the start of that server.</summary>
internal sealed record ArrivalGap(DateTimeOffset After, DateTimeOffset Before);

internal sealed record EnrollmentToken(string SecretHash, DateTimeOffset Expires, string Client, bool IsUsed = false);

/// <summary>What a machine says about itself.</summary>
internal sealed record MachineClaims(
    string Hostname,
    string Os,
    string Client,
    string Version,
    bool AllowsRestores,
    SystemIds? Ids = null,
    bool CanDisableVss = false,
    bool CanExcludeCloudFiles = false
)
{
    /// <summary>
    /// Gets whether its restores check owners and isolate a PostgreSQL, as Holdfast's client does from 0.3.
    /// </summary>
    [JsonIgnore]
    public bool ChecksRestores =>
        Client == "holdfast" && System.Version.TryParse(Version, out var version) && version >= new Version(0, 3);
}

/// <summary>What changes with each poll. It is saved for all machines together, every few minutes.</summary>
internal sealed record MachineContact(DateTimeOffset? Time, MachineClaims? Claims, long VaultBytes);

/// <param name="Job">Null for a restore.</param>
/// <param name="IsManual">Whether an administrator requested it, so that the job's window does not apply.</param>
/// <param name="Kind">As in the job when the run started, like the parameters after it.</param>
internal sealed record OpenRun(
    string Id,
    string? Job,
    DateTimeOffset Started,
    bool IsManual,
    string? Kind = null,
    string? DataName = null,
    bool AllowEmpty = false,
    bool IsCancelled = false
);

/// <param name="Handled">The time up to which scheduled runs have been started.</param>
/// <param name="Failures">How many runs in a row have failed or were interrupted.</param>
/// <param name="Suspicion">The change that nobody has accepted yet, with the arrival before it.</param>
internal sealed record JobProgress(
    DateTimeOffset? Handled = null,
    bool IsRequested = false,
    int Failures = 0,
    FleetRun? LastRun = null,
    DateTimeOffset? LastBackup = null,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)] Suspicion? Suspicion = null
);

/// <param name="IsPruning">Set during a prune or repair, so that the lock of a crashed server is removed.</param>
/// <param name="Copy">With the next three, what release 3d1cd8b2 recorded for all off-site vaults together.</param>
/// <param name="Rebuild">The last loss of the machine's arrivals or runs.</param>
/// <param name="Copies">The state of each off-site vault, by location.</param>
/// <param name="Lost">The snapshots whose files have vanished, until a repair has looked for their copies.</param>
/// <param name="ReadUntil">The start of the last check that finished.</param>
/// <param name="NeedsRepair">Holds backups back, because they could build on lost data.</param>
internal sealed record MaintenanceRecord(
    bool IsPruning = false,
    TaskResult? Prune = null,
    TaskResult? Check = null,
    TaskResult? Copy = null,
    DateTimeOffset? Copied = null,
    string? CopiedRevision = null,
    TaskResult? Offsite = null,
    TaskResult? Rebuild = null,
    bool IsPruneRequested = false,
    ImmutableDictionary<string, CopyRecord>? Copies = null,
    ImmutableList<Arrival>? Lost = null,
    bool IsCheckRequested = false,
    DateTimeOffset? ReadUntil = null,
    CheckFindings? Findings = null,
    bool NeedsRepair = false,
    TaskResult? Repair = null,
    IReadOnlyList<RepairNote>? Repairs = null
)
{
    /// <summary>
    /// Returns the state of an off-site vault. A released record keeps its errors until the next attempt. It does not
    /// say which backups a vault has, so the next copy is due.
    /// </summary>
    public CopyRecord CopyAt(string location) =>
        Copies is null ? new(Copy, Check: Offsite) : Copies.GetValueOrDefault(location) ?? new();
}

/// <summary>The details of a check that failed.</summary>
/// <param name="IsNewestIntact">Whether the newest backup of each job restores, and the next one will.</param>
/// <param name="Change">The machine's last change before the check.</param>
/// <param name="Packs">The packs that the next check reads again.</param>
/// <param name="AwaitsBackup">Whether the next backup is to store lost data again.</param>
internal sealed record CheckFindings(
    bool IsNewestIntact,
    DateTimeOffset? Change,
    IReadOnlyList<string> Packs,
    IReadOnlyList<string> Losses,
    bool AwaitsBackup = false
);

internal sealed record RepairNote(DateTimeOffset Time, string Text);

/// <summary>What the server knows of one off-site vault of a machine.</summary>
/// <param name="Copy">The last attempt to copy.</param>
/// <param name="Change">The machine's last change that the vault has.</param>
/// <param name="Revision">The revision of the jobs at that copy.</param>
/// <param name="LastCopy">When a snapshot was last copied.</param>
/// <param name="Backups">When the newest completed backup that it has of each job started.</param>
/// <param name="Check">The last check and prune.</param>
/// <param name="Pruned">The time of the prune on the server that its last prune followed.</param>
internal sealed record CopyRecord(
    TaskResult? Copy = null,
    DateTimeOffset? Change = null,
    string? Revision = null,
    DateTimeOffset? LastCopy = null,
    ImmutableDictionary<string, DateTimeOffset>? Backups = null,
    TaskResult? Check = null,
    bool IsDamaged = false,
    DateTimeOffset? ReadUntil = null,
    DateTimeOffset? Pruned = null,
    bool IsCopyRequested = false,
    bool IsCheckRequested = false
);

internal sealed record TaskResult(DateTimeOffset Time, string? Error);

/// <summary>The server's own knowledge of a snapshot, in <c>arrivals.json</c>.</summary>
/// <param name="Run">The run that was open when it arrived.</param>
/// <param name="State">The outcome of that run, if it reported this snapshot.</param>
/// <param name="IsRecovered">Whether its record was lost. Its time and job are unknown, so it never expires.</param>
/// <param name="Original">Its ID on arrival, if it has since come back from an off-site vault.</param>
/// <param name="IsDamaged">Whether the last check found that it cannot be restored in full.</param>
/// <param name="Figures">What the machine reported of a file backup.</param>
internal sealed record Arrival(
    string Id,
    DateTimeOffset Time,
    OpenRun? Run = null,
    FleetRunState? State = null,
    bool IsRecovered = false,
    string? Original = null,
    bool IsDamaged = false,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)] BackupFigures? Figures = null,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)] Suspicion? Suspicion = null
)
{
    /// <summary>Gets the ID by which the off-site vaults know it.</summary>
    [JsonIgnore]
    public string LastingId => Original ?? Id;

    /// <summary>Gets whether it counts as a backup.</summary>
    [JsonIgnore]
    public bool IsUsable => State == FleetRunState.Completed && !IsDamaged;
}
