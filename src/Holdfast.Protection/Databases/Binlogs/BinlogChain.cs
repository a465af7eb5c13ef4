namespace Holdfast.Protection.Databases.Binlogs;

/// <summary>Follows the stored ranges of one database from file to file. Pure.</summary>
internal sealed class BinlogChain
{
    private readonly ILookup<string, StoredRange> _files;
    private readonly ILookup<BinlogPosition?, StoredRange> _successors;

    public BinlogChain(IEnumerable<DatabaseSnapshot> entries)
    {
        var all = InOrder(entries);
        (Bases, Logs) = (all.FindAll(entry => entry.IsBase), all.FindAll(entry => !entry.IsBase));
        Ranges = [.. Logs.SelectMany(BinlogFacts.RangesOf, (entry, range) => new StoredRange(entry, range))];
        _files = Ranges.OrderBy(stored => stored.Range.Start.Offset).ToLookup(stored => stored.Range.Start.Id);
        _successors = Ranges.ToLookup(stored => stored.Range.After);
    }

    public List<DatabaseSnapshot> Bases { get; }

    public List<DatabaseSnapshot> Logs { get; }

    public List<StoredRange> Ranges { get; }

    /// <summary>Gets the range that was stored last.</summary>
    public StoredRange? Head => Ranges.LastOrDefault();

    public static bool Reaches(IEnumerable<StoredRange> path, BinlogPosition position) =>
        path.Any(stored => stored.Range.Start.Id == position.Id && stored.Range.To >= position.Offset);

    /// <summary>The first file on a path before which changes may be missing, or null.</summary>
    public static BinlogPosition? InterruptionIn(IEnumerable<StoredRange> path) =>
        path.Skip(1).FirstOrDefault(stored => stored.Range.FollowsInterruption)?.Range.Start;

    /// <summary>The range that reaches farthest into a file; null if none of it is stored.</summary>
    public BinlogRange? LastOf(string fileId) => _files[fileId].MaxBy(stored => stored.Range.To)?.Range;

    /// <summary>The ranges without a gap, from the beginning of the file in which a base backup starts.</summary>
    public IEnumerable<StoredRange> PathFrom(DatabaseSnapshot backup)
    {
        HashSet<string> visited = [];
        for (var file = BinlogFacts.StartOf(backup); file is not null && visited.Add(file.Id); )
        {
            var end = 0L;
            foreach (var stored in _files[file.Id])
            {
                if (stored.Range.Start.Offset > end || stored.Range.To <= end)
                    continue;
                end = stored.Range.To;
                yield return stored;
            }

            file = _successors[file with { Offset = end }].LastOrDefault()?.Range.Start;
        }
    }

    /// <summary>Describes why the newest base backup does not lead safely to the head; null if it does.</summary>
    public string? FindOpenGap()
    {
        if (Bases is not [.., var newest] || Head is not { } head)
            return null;
        var (name, id, path) = (newest.Facts.Name, newest.Snapshot.ShortId, PathFrom(newest).ToList());
        if (!Reaches(path, head.Range.End))
            return $"The binary log of '{name}' does not lead from base backup {id} to {head.Range.End}. "
                + $"Commits after {(path is [.., var last] ? last.Range.End : "that backup")} cannot be restored.";
        return InterruptionIn(path) is { } file ? DescribeInterruption(name, file) : null;
    }

    public static string DescribeInterruption(string name, BinlogPosition file) =>
        $"The binary log of '{name}' may not match its data before {file.File}: the server ran without a binary log, "
        + "or crashed without sync_binlog=1 and innodb_flush_log_at_trx_commit=1.";

    // Sequence numbers do not depend on the nodes' clocks. A snapshot of an old release has none, and keeps its place.
    private static List<DatabaseSnapshot> InOrder(IEnumerable<DatabaseSnapshot> entries)
    {
        List<(long Number, DatabaseSnapshot Entry)> numbered = [];
        foreach (var entry in entries)
            numbered.Add((ChainSequence.Of(entry) is > 0 and var own ? own : numbered.LastOrDefault().Number, entry));
        return [.. numbered.OrderBy(each => each.Number).Select(each => each.Entry)];
    }
}
