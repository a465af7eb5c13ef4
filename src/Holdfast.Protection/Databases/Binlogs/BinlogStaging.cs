using Holdfast.Vault.Blobs;

namespace Holdfast.Protection.Databases.Binlogs;

/// <summary>Reads stored ranges: to find a GTID, or to write the files that a restore replays.</summary>
internal sealed class BinlogStaging(IBlobSource source, DatabaseRestoreMeter? meter)
{
    private const int ReadsAhead = 16;

    /// <summary>Gets the written files in order, each with the position at which it ends.</summary>
    public List<(string Path, BinlogPosition End)> Files { get; } = [];

    /// <summary>Gets the last transaction in those files.</summary>
    public BinlogTransaction? Last { get; private set; }

    /// <summary>The end of each transaction with a GTID. A restored or reset server may have used it again.</summary>
    public async Task<HashSet<BinlogPosition>> FindAsync(BinlogChain chain, Gtid gtid, CancellationToken token)
    {
        HashSet<BinlogPosition> ends = [];
        foreach (
            var stored in chain.Ranges.Where(each => BinlogFacts.GtidsOf(each.Entry).Any(range => range.Contains(gtid)))
        )
        {
            await ScanAsync(stored, Stream.Null, Check, token);

            void Check(BinlogTransaction transaction)
            {
                if (transaction.Gtid == gtid)
                    ends.Add(stored.Range.Start with { Offset = transaction.End });
            }
        }

        return ends;
    }

    /// <summary>Writes the plan's files, and cuts the last one off before the first unwanted transaction.</summary>
    public async Task WriteAsync(
        BinlogRestorePlan plan,
        DateTimeOffset? time,
        string directory,
        FileOwner owner,
        CancellationToken token
    )
    {
        foreach (var ranges in plan.Path.GroupBy(stored => stored.Range.Start.Id))
        {
            // Names in a snapshot are not trusted as paths.
            var path = Path.Combine(directory, $"binlog.{Files.Count + 1:D6}");
            await using var file = new FileStream(path, FileMode.CreateNew, FileAccess.Write);
            owner.Take(path);
            long? cut = null;
            foreach (var stored in ranges.TakeWhile(_ => cut is null))
            {
                file.Position = stored.Range.Start.Offset;
                await ScanAsync(stored, file, Check, token);
                meter?.Add(stored.Range.To - stored.Range.Start.Offset);

                void Check(BinlogTransaction transaction)
                {
                    if (cut is null && IsWanted(stored, transaction))
                        Last = transaction;
                    else
                        cut ??= transaction.Start;
                }
            }

            file.SetLength(cut ?? file.Length);
            Files.Add((path, ranges.First().Range.Start with { Offset = file.Length }));
            if (cut is not null)
                return;
        }

        bool IsWanted(StoredRange stored, BinlogTransaction transaction)
        {
            if (plan.Stop is { } stop)
                return stop.Id != stored.Range.Start.Id || transaction.End <= stop.Offset;
            // A time after the snapshot's own comes from SET TIMESTAMP, and must not end the replay early.
            var saved = stored.Entry.Snapshot.Time;
            return time is not { } limit
                || !transaction.MayFollow(limit)
                || (transaction.Time > saved && saved <= limit);
        }
    }

    private async Task ScanAsync(
        StoredRange stored,
        Stream copy,
        Action<BinlogTransaction> onTransaction,
        CancellationToken token
    )
    {
        var scanner = new BinlogScanner(stored.Range.Start.Offset, onTransaction);
        var blobs = (await stored.ListSlicesAsync(new(source), token)).SelectMany(slice => slice.Content ?? []);
        await foreach (
            var content in ReadAhead.SelectAsync(
                blobs,
                ReadsAhead,
                (id, stop) => source.LoadAsync(BlobKind.Data, id, stop),
                token
            )
        )
        {
            scanner.Feed(content);
            await copy.WriteAsync(content, token);
        }

        if (scanner.Boundary != stored.Range.To)
            throw DatabaseErrors.Damaged(stored.Entry, $"{stored.Range.Start.File} is damaged at {scanner.Boundary}");
    }
}
