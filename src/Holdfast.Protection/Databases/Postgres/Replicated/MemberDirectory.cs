using Holdfast.Linux.Files;

namespace Holdfast.Protection.Databases.Postgres.Replicated;

/// <summary>What backups read in the data directory of a replicated role's member (ADR 77).</summary>
public sealed class MemberDirectory(string path)
{
    /// <summary>The fact with the timeline of the member that wrote a snapshot. It supersedes all lower ones.</summary>
    internal const string TimelineFact = "member-timeline";

    public string Path { get; } = System.IO.Path.GetFullPath(path);

    /// <summary>Gets the entries that belong to the member and not to its database.</summary>
    internal static string[] OwnEntries { get; } = [MemberFiles.Spool, MemberFiles.Marker, MemberFiles.Staging];

    /// <summary>Gets the database's own configuration. The files that the server was started with are the role's.</summary>
    internal string[] ConfigFiles =>
        [.. RestoredConfiguration.Names.Select(name => System.IO.Path.Combine(Path, name))];

    internal WalSpool Spool => new(System.IO.Path.Combine(Path, MemberFiles.Spool));

    internal WalSpool Wal => new(System.IO.Path.Combine(Path, "pg_wal"));

    /// <summary>The member whose spool this is; null for the spool of any other server.</summary>
    public static MemberDirectory? OfSpool(WalSpool spool) =>
        new DirectoryInfo(spool.Folder) is { Name: MemberFiles.Spool, Parent: { } data } && IsMember(data.FullName)
            ? new(data.FullName)
            : null;

    internal static bool IsMember(string dataFolder) =>
        File.Exists(System.IO.Path.Combine(dataFolder, MemberFiles.Marker));

    /// <summary>The timeline of <see cref="TimelineFact"/>; 0 for a snapshot that no member wrote.</summary>
    internal static uint TimelineOf(DatabaseSnapshot entry) =>
        uint.TryParse(
            entry.Facts.Detail(TimelineFact),
            System.Globalization.CultureInfo.InvariantCulture,
            out var timeline
        )
            ? timeline
            : 0;

    /// <summary>The system identifiers of the databases that this one has replaced.</summary>
    public string[] ReadPredecessors() =>
        System.IO.Path.Combine(Path, MemberFiles.Predecessors) is var file && File.Exists(file)
            ? [.. File.ReadLines(file).Where(line => ulong.TryParse(line, out _))]
            : [];

    /// <summary>The history of the member's newest timeline.</summary>
    internal TimelineHistory ReadHistory() =>
        Wal.List()
            .Select(WalFiles.HistoryOf)
            .OfType<uint>()
            .OrderDescending()
            .Select(ReadHistory)
            .FirstOrDefault(history => history is { Switches.Count: > 0 })
        ?? TimelineHistory.First;

    /// <summary>The history files on the way to a timeline. Placeholders for skipped numbers are not among them.</summary>
    internal IEnumerable<string> HistoryFilesOf(TimelineHistory history) =>
        from timeline in history.Switches.Select(step => step.Timeline).Append(history.Timeline)
        where ReadHistory(timeline) is { Switches.Count: > 0 } found && history.Continues(found)
        select WalFiles.HistoryName(timeline);

    private TimelineHistory? ReadHistory(uint timeline) =>
        Wal.PathOf(WalFiles.HistoryName(timeline)) is var file && File.Exists(file)
            ? TimelineHistory.Parse(timeline, File.ReadAllText(file))
            : null;
}
