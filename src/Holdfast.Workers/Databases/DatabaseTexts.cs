using Holdfast.Contracts.Databases;
using Holdfast.Contracts.Helpers.Vaults;
using Holdfast.Protection.Databases;
using Holdfast.Vault.Backends;
using Holdfast.Vault.Snapshots;

namespace Holdfast.Workers.Databases;

/// <summary>What people read about backups of databases.</summary>
internal static class DatabaseTexts
{
    public static DatabaseBackupInfo Info(DatabaseSnapshot entry)
    {
        var summary = entry.Snapshot.Summary;
        return new(entry.Snapshot.Id, entry.Facts.Name, entry.Facts.Engine, entry.Facts.Id, DatabaseFacts.TypeText(entry.Facts.Type), entry.Snapshot.Time, Position(entry),
            summary?.TotalBytesProcessed ?? 0, summary?.TotalBytesProcessed ?? 0, summary?.DataAddedPacked ?? 0, Consistency: entry.Snapshot.Facts.Consistency.ToName());
    }

    /// <summary>Describes snapshots for a listing. A base backup that follows a gap in the WAL has a warning.</summary>
    public static DatabaseBackupInfo[] List(IReadOnlyList<DatabaseSnapshot> entries)
    {
        var gaps = ClosedLogGap.FindAll(entries).ToDictionary(gap => gap.NextBase.Snapshot.Id, gap => gap.Message);
        return [.. entries.Select(entry => Info(entry) with { Warnings = gaps.TryGetValue(entry.Snapshot.Id, out var gap) ? [gap] : null })];
    }

    public static DatabaseBackupInfo Info(DatabaseBackupResult result) => Info(result.Saved) with { ReadBytes = result.Counts.ReadBytes, AddedBytes = result.Counts.AddedPackedBytes, Warnings = Warnings(result) };

    public static DatabaseRestoreInfo Info(string name, DatabaseRestoreRequest request, RestoredDatabase restored, IReadOnlyList<string> unreadable) =>
        new(name, restored.Folder, restored.Base.Snapshot.Id, restored.Base.Snapshot.Time, restored.Logs.Count, restored.Bytes, request.DryRun,
            request.ReplaceSource, restored.Timeline, restored.Notes, [.. unreadable, .. restored.Warnings], restored.StartCommand, restored.ConnectCommand,
            restored.Launch is { } launch ? new(launch.User, launch.Command(restored.Folder, []), launch.ReadinessCommand()) : null,
            restored.ReusedTimelines, restored.Base.Facts.Engine);

    public static DatabaseDumpInfo Info(string database, string file, bool dryRun, RestoredDatabase restored, IReadOnlyList<string> unreadable) =>
        new(database, file, restored.Base.Snapshot.Id, restored.Base.Snapshot.Time, restored.Logs.Count, dryRun ? restored.Bytes : new FileInfo(file).Length, dryRun, [.. unreadable, .. restored.Warnings],
            restored.ReusedTimelines, restored.Base.Facts.Engine);

    public static IReadOnlyList<string> Warnings(DatabaseBackupResult result) =>
        [.. result.Warnings, .. result.ArchiveProblem is { } problem ? (string[])[problem] : [], .. result.ClosedGaps.Select(gap => gap.Message)];

    /// <summary>Nothing tells which database an unreadable snapshot belongs to, or how recent it is.</summary>
    public static string Unreadable(VaultFile snapshot, HoldfastException error) =>
        $"{snapshot} cannot be read and may hold this database's latest commits: {error.Message}";

    /// <summary>Counts the checks by result, such as "2 passed, 1 skipped".</summary>
    public static string Summary(IEnumerable<DatabaseCheck> checks) =>
        string.Join(", ", checks.CountBy(check => check.Status).Select(count => $"{count.Value} {count.Key}"));

    /// <summary>Counts log files, such as "3 WAL files".</summary>
    public static string LogFiles(string? engine, int count) =>
        Plural.Of(count, $"{EngineCapabilities.LogNameOf(engine)} file");

    private static string Position(DatabaseSnapshot entry) => entry.LogRules?.DescribePosition(entry) ?? "";
}
