using Holdfast.Protection.Coverage;
using Holdfast.Vault.Snapshots;
using Holdfast.Vault.Trees;

namespace Holdfast.Protection.Databases.Files;

/// <summary>A database that a file backup found, and what became of it.</summary>
/// <param name="Engine">Such as <c>PostgreSQL</c>.</param>
/// <param name="Path">Its data directory, or its file.</param>
public sealed record DatabaseOutcome(string Engine, string Path, DatabaseMethod Method)
{
    /// <summary>Gets why it failed or was omitted, or else what to warn about, as a clause.</summary>
    public string? Problem { get; init; }

    /// <summary>Gets the next step after a failure.</summary>
    public string? Hint { get; init; }

    /// <summary>Gets whether a stopped server had been shut down cleanly.</summary>
    public bool IsShutDown { get; init; }

    public SnapshotConsistency Consistency =>
        Method switch
        {
            DatabaseMethod.BackupApi or DatabaseMethod.CommittedState => SnapshotConsistency.Application,
            DatabaseMethod.Stopped when IsShutDown => SnapshotConsistency.Application,
            DatabaseMethod.Stopped or DatabaseMethod.VolumeSnapshot or DatabaseMethod.FileSet =>
                SnapshotConsistency.Crash,
            _ => SnapshotConsistency.Live,
        };

    /// <summary>A line for the log.</summary>
    public string Describe() =>
        $"{Engine} in {Path}: "
        + Method switch
        {
            DatabaseMethod.BackupApi => "backed up through its backup API, with its WAL",
            DatabaseMethod.VolumeSnapshot => "read from a volume snapshot",
            DatabaseMethod.Stopped => "not running; copied as files",
            DatabaseMethod.CommittedState => "saved as one file with all committed transactions",
            DatabaseMethod.FileSet => "saved as a set of files that belong together",
            _ => "not backed up",
        };

    /// <summary>The error that ends the backup; null unless it failed.</summary>
    public HoldfastException? ToError() =>
        Method != DatabaseMethod.Failed
            ? null
            : new(
                ErrorKind.Conflict,
                "backup.database-unprotected",
                $"{Engine} in {ByteText.ToPrintable(Path)} has no usable backup: {ByteText.ToPrintable(Problem!)}.",
                Hint
            );

    internal SourceFinding? ToFinding() =>
        Problem is null
            ? null
            : Method switch
            {
                DatabaseMethod.Failed => new(
                    Path,
                    $"holds {Engine} and has no usable backup: {Problem}",
                    IsMissed: true
                ),
                DatabaseMethod.Omitted => new(
                    Path,
                    $"is left out, because this member of a replicated database cannot be backed up: {Problem}",
                    IsMissed: false
                ),
                _ => new(Path, $"is an incomplete {Engine} data directory: {Problem}", IsMissed: false),
            };
}
