namespace Holdfast.Protection.Databases.Binlogs;

/// <summary>The complete transactions in a server's files that a chain lacks, and how those files are linked.</summary>
internal sealed class BinlogBatch
{
    private readonly Dictionary<string, (ulong First, ulong Last)> _gtids = [];

    public List<BinlogRange> Ranges { get; } = [];

    public List<LogSlice> Slices { get; } = [];

    public IEnumerable<GtidRange> Gtids =>
        _gtids.Select(each => new GtidRange(each.Key, each.Value.First, each.Value.Last));

    /// <summary>Gets the position up to which the chain has the last file after this batch.</summary>
    public BinlogPosition? End { get; private set; }

    /// <param name="isDurable">Whether the log and the data agree after a crash.</param>
    /// <exception cref="HoldfastException"><c>database.log-differs</c></exception>
    public static BinlogBatch Read(BinlogChain chain, List<BinlogFile> files, bool isDurable, CancellationToken token)
    {
        var batch = new BinlogBatch();
        var wasOff = chain.Logs is [.., var last] && !BinlogFacts.RangesOf(last).Any();
        (BinlogPosition End, bool IsClosed)? previous = null;
        foreach (var file in files.Skip(FirstToRead(chain, files)))
        {
            var stored = chain.LastOf(file.Id);
            var from = stored?.To ?? 0;
            if (file.Length < from)
                throw new HoldfastException(
                    ErrorKind.Conflict,
                    "database.log-differs",
                    $"'{file.Path}' is shorter than its copy in the vault.",
                    "Check that only one server uses this database name, then take a base backup."
                );

            var scan = file.Scan(from, batch.Add, token);
            var range = new BinlogRange(file.At(from), scan.Boundary) { IsClosed = scan.IsClosed };
            if (from == 0 && previous is var (end, isClosed) && BinlogPosition.NumberOf(end.File) + 1 == file.Number)
                range = range with { After = end, FollowsInterruption = wasOff || !(isClosed || isDurable) };
            if (range.To > from)
            {
                batch.Ranges.Add(range);
                batch.Slices.Add(
                    new(file.Path, range.SliceName(from), from, range.To - from)
                    {
                        Head = from == 0 ? file.Head : default,
                    }
                );
            }

            previous = scan.IsDamaged ? null : (range.End, range.IsClosed || stored is { IsClosed: true });
            batch.End = range.End;
        }

        return batch;
    }

    private static int FirstToRead(BinlogChain chain, List<BinlogFile> files)
    {
        if (
            chain.Head?.Range.End is { } head
            && files.FindIndex(file => file.Id == head.Id && file.Length >= head.Offset) is >= 0 and var index
        )
            return index;

        // The chain went on elsewhere, or its last file was purged. So no new file may be linked to a known one.
        var unknown = files.FindLastIndex(file => chain.LastOf(file.Id) is not null) + 1;
        var starts = chain.Bases.Select(backup => BinlogFacts.StartOf(backup)?.Id).ToHashSet();
        return files.FindIndex(unknown, file => starts.Contains(file.Id)) is >= 0 and var first
            ? first
            : Math.Min(unknown, files.Count - 1);
    }

    private void Add(BinlogTransaction transaction)
    {
        if (transaction.Gtid is not var (source, number))
            return;
        var (first, last) = _gtids.GetValueOrDefault(source, (number, number));
        _gtids[source] = (Math.Min(first, number), Math.Max(last, number));
    }
}
