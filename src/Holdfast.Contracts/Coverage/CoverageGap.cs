namespace Holdfast.Contracts.Coverage;

/// <param name="Kind">
/// no-restore-point, rpo-missed, volume-missing, no-off-node-copy, check-failed, verification-failed, suspect-change,
/// data-dropped, point-missing or log-gap.
/// </param>
/// <param name="Command">The shell command that closes it.</param>
/// <param name="Accepted">Null while the gap is open.</param>
/// <param name="Job">The job that the command runs, if any.</param>
/// <param name="Vault">The existing vault for which the command creates a policy, if any.</param>
/// <param name="NeedsRoot">Whether it can only be accepted, because the node runs without root.</param>
public sealed record CoverageGap(
    string Kind,
    string Reason,
    string Command,
    GapAcceptance? Accepted = null,
    string? Job = null,
    string? Vault = null,
    bool NeedsRoot = false
)
{
    public const string NoRestorePoint = "no-restore-point";
    public const string RpoMissed = "rpo-missed";
    public const string VolumeMissing = "volume-missing";
    public const string NoOffNodeCopy = "no-off-node-copy";
    public const string CheckFailed = "check-failed";
    public const string VerificationFailed = "verification-failed";
    public const string SuspectChange = "suspect-change";
    public const string DataDropped = "data-dropped";
    public const string PointMissing = "point-missing";
    public const string LogGap = "log-gap";

    /// <summary>Gets the snapshot whose change the command accepts, if any.</summary>
    public SuspectSnapshot? Suspect { get; init; }

    /// <summary>Gets the registered vault that lacks restore points or log, if any.</summary>
    public string? MissingIn { get; init; }

    /// <summary>Gets whether the job saves a database's log and has failed, which no backup repairs.</summary>
    public bool IsLogJob { get; init; }
}

/// <param name="Vault">The registered name of its vault.</param>
public sealed record SuspectSnapshot(string Vault, string Id);

public sealed record GapAcceptance(string Reason, string By, DateTimeOffset At);
