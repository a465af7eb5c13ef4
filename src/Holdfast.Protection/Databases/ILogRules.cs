namespace Holdfast.Protection.Databases;

/// <summary>What the facts of an engine's snapshots say about its log. Pure; snapshots are oldest first.</summary>
public interface ILogRules
{
    /// <summary>Gets the directory of a log snapshot that holds its files.</summary>
    string Directory { get; }

    /// <summary>Describes where in the log a snapshot lies, for a listing.</summary>
    string DescribePosition(DatabaseSnapshot entry);

    IReadOnlyList<ClosedLogGap> FindClosedGaps(IReadOnlyList<DatabaseSnapshot> chain);

    /// <summary>Describes why the newest base backup does not lead to the newest log; null if it does.</summary>
    /// <param name="chain">The snapshots of one database.</param>
    string? FindOpenGap(IReadOnlyList<DatabaseSnapshot> chain);

    /// <summary>The error for <see cref="DatabaseBackupResult.Gap"/>.</summary>
    HoldfastException GapError(string gap);

    /// <summary>Returns a function that gives the reason to keep a log snapshot, or null if there is none.</summary>
    /// <param name="chain">One database's log snapshots, and those base backups that are retained.</param>
    Func<DatabaseSnapshot, string?> PlanRetention(IReadOnlyList<DatabaseSnapshot> chain);

    /// <summary>Whether later log branched off before a base backup's end, and so needs an older one.</summary>
    bool Bypasses(DatabaseSnapshot log, DatabaseSnapshot backup) => false;

    /// <summary>Whether either of two copies of a log file can stand for the other.</summary>
    bool AreEquivalent(string name, byte[] first, byte[] second) => first.AsSpan().SequenceEqual(second);

    /// <summary>Splits one name's snapshots into runs that <see cref="Combine"/> accepts, or single ones.</summary>
    /// <param name="groupOf">What else the snapshots of a run must share.</param>
    List<List<DatabaseSnapshot>> Split(IEnumerable<DatabaseSnapshot> entries, Func<DatabaseSnapshot, string> groupOf);

    /// <summary>The last snapshot of a run, with facts for all of it. Its ID and tree are unchanged.</summary>
    DatabaseSnapshot Combine(List<DatabaseSnapshot> run);

    /// <summary>Where a log snapshot ends, as one ASCII word for a merged snapshot's list of parts.</summary>
    string EndOf(DatabaseSnapshot log);

    /// <summary>Whether <see cref="EndOf"/> could have returned a text.</summary>
    bool IsEnd(string text);

    /// <summary>A merged snapshot without the log that came after one of its parts.</summary>
    /// <exception cref="HoldfastException"><c>database.backup-damaged</c></exception>
    DatabaseSnapshot Truncate(DatabaseSnapshot merged, MergedPart part);
}
