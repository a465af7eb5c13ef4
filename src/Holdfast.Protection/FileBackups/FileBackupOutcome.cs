using Holdfast.Protection.Backups;
using Holdfast.Protection.Coverage;
using Holdfast.Protection.Machines;
using Holdfast.Protection.Reporting;
using Holdfast.Vault.Snapshots;

namespace Holdfast.Protection.FileBackups;

/// <summary>A file backup that ran to its end.</summary>
/// <param name="Snapshot">It is not saved in a dry run. It is the parent if the backup was skipped.</param>
public sealed record FileBackupOutcome(Snapshot Snapshot, BackupResult Result)
{
    /// <summary>Gets the sources from which no data was saved.</summary>
    public required IReadOnlyList<SourceFinding> Findings { get; init; }

    /// <summary>Gets the directory of the vault's index cache, if it was excluded from a source.</summary>
    public string? ExcludedIndexCache { get; init; }

    /// <summary>Gets the paths that were excluded for their size or a marker file; null if there are none.</summary>
    public DroppedPaths? Dropped => Result.Coverage?.DroppedPaths is { Count: > 0 } dropped ? dropped : null;

    /// <summary>Gets what a machine backup found.</summary>
    public MachineDescription? Machine { get; init; }

    /// <summary>Gets the error of the first database that has no usable backup.</summary>
    public HoldfastException? DatabaseError =>
        Result.Databases.Select(database => database.ToError()).FirstOrDefault(error => error is not null);

    /// <summary>Returns why the snapshot is incomplete; null if it is complete.</summary>
    /// <param name="allowEmpty">How the caller's user accepts an empty source.</param>
    public HoldfastException? FindError(string allowEmpty)
    {
        if (DatabaseError is { } error)
            return error;
        if (!Result.IsComplete)
        {
            return new HoldfastException(
                ErrorKind.Conflict,
                "backup.incomplete",
                "Some files could not be read and are not in the snapshot.",
                "The backup's warnings name them. The rest is saved."
            );
        }

        if (Snapshot.Facts.MissedSources is not [var first, ..] missed)
            return null;
        var others = missed.Count > 1 ? $" and {missed.Count - 1} more" : "";
        return new HoldfastException(
            ErrorKind.Conflict,
            "backup.source-empty",
            $"No usable data was backed up from {NameText.ForPeople(first)}{others}.",
            Findings.FirstOrDefault(finding => finding.IsMissed)?.Advice is { } advice
                ? $"{NameText.ForPeople(advice)}."
                : $"Check the source, its mount and the exclude patterns. If this is intended, {allowEmpty}."
        );
    }
}
