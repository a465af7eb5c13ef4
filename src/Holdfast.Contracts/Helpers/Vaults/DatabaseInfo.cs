namespace Holdfast.Contracts.Helpers.Vaults;

/// <summary>A backup of a database or of its log, as <c>--json</c> shows it.</summary>
public sealed record DatabaseBackupInfo(string Snapshot, string Database, string Engine, string Id, string Type, DateTimeOffset Time, string Position, long Bytes, long ReadBytes, long AddedBytes, IReadOnlyList<string>? Warnings = null, string? Consistency = null);

/// <summary>A restored database, as <c>--json</c> shows it.</summary>
/// <param name="BaseTime">When the base backup was taken.</param>
/// <param name="Bytes">What was written, or of a dry run would be.</param>
public sealed record DatabaseRestoreInfo(string Database, string Folder, string Base, DateTimeOffset BaseTime, int Logs, long Bytes, bool DryRun,
    bool ReplacesSource, uint? Timeline, IReadOnlyList<string> Notes, IReadOnlyList<string> Warnings, string? StartCommand, string? ConnectCommand, DatabaseServerProcess? Server = null,
    IReadOnlyList<ReusedTimeline>? ReusedTimelines = null, string? Engine = null);

/// <summary>A dump, as <c>--json</c> shows it.</summary>
/// <param name="Base">The base backup that it was taken from.</param>
/// <param name="BaseTime">When that was taken.</param>
/// <param name="Bytes">The file's size, or of a dry run what would be laid down for a while.</param>
public sealed record DatabaseDumpInfo(string Database, string File, string Base, DateTimeOffset BaseTime, int Logs, long Bytes, bool DryRun, IReadOnlyList<string> Warnings,
    IReadOnlyList<ReusedTimeline>? ReusedTimelines = null, string? Engine = null);
