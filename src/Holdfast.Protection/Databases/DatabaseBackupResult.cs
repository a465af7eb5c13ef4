using Holdfast.Protection.Backups;

namespace Holdfast.Protection.Databases;

/// <summary>A backup that was recorded.</summary>
/// <param name="Saved">Its snapshot.</param>
/// <param name="Counts">What was counted.</param>
public sealed record DatabaseBackupResult(DatabaseSnapshot Saved, BackupCounts Counts)
{
    /// <summary>Gets what the user should know although the backup is complete.</summary>
    public IReadOnlyList<string> Warnings { get; init; } = [];

    /// <summary>Gets why WAL archiving fails; null if it works or is turned off.</summary>
    public string? ArchiveProblem { get; init; }

    /// <summary>Gets the settings and tables with which a replay from this base backup can fail or differ.</summary>
    public IReadOnlyList<string> ReplayRisks => [.. Saved.Facts.AllDetails(Binlogs.ReplayRisks.Fact)];

    /// <summary>Gets why the WAL that was stored cannot be replayed; null if it can.</summary>
    public string? Gap { get; init; }

    /// <summary>Gets the gaps in this database's WAL that a later base backup has closed.</summary>
    public IReadOnlyList<ClosedLogGap> ClosedGaps { get; init; } = [];
}
