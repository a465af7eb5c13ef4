using Holdfast.Vault.Blobs;

namespace Holdfast.Protection.Databases.Binlogs;

/// <summary>Reads stored ranges: to find a GTID, or to write the relay logs that a restore replays.</summary>
internal sealed class BinlogStaging(IBlobSource source, DatabaseRestoreMeter? meter)
{
    private const int ReadsAhead = 16;

    private readonly List<(string Name, string Path)> _files = [];

    /// <summary>The end of each transaction with a GTID. A restored or reset server may have used it again.</summary>
    public async Task<HashSet<BinlogPosition>> FindAsync(BinlogChain chain, Gtid gtid, CancellationToken token)
    {
        HashSet<BinlogPosition> ends = [];
        foreach (
            var stored in chain.Ranges.Where(each => BinlogFacts.GtidsOf(each.Entry).Any(range => range.Contains(gtid)))
        )
        {
            await ScanAsync(stored, new(stored.Range.Start.Offset, Check), Stream.Null, token);

            void Check(BinlogTransaction transaction)
            {
                if (transaction.Gtid == gtid)
                    ends.Add(stored.Range.Start with { Offset = transaction.End });
            }
        }

        return ends;
    }

    /// <summary>Writes the plan's files and their index, and cuts them off after the last wanted transaction.</summary>
    public async Task WriteAsync(
        BinlogRestorePlan plan,
        DateTimeOffset? time,
        ReplaySelection selection,
        string directory,
        CancellationToken token
    )
    {
        var (owner, relay) = (FileOwner.Of(directory), Path.Combine(directory, LogApplier.RelayName));
        foreach (var ranges in plan.Path.GroupBy(one => one.Range.Start.Id).TakeWhile(_ => !selection.IsComplete))
        {
            // Names in a snapshot are not trusted as paths.
            var (current, path) = (ranges.First(), $"{relay}.{_files.Count + 1:D6}");
            await using var file = new FileStream(path, FileMode.CreateNew, FileAccess.Write);
            owner.Take(path);
            _files.Add((current.Range.Start.File, path));
            var reader = new TransactionReader(current.Range.Start.File, selection.NeedsTables, transaction =>
                selection.Add(transaction, plan.Wants(current, transaction.Logged, time))
            );
            foreach (var stored in ranges.TakeWhile(_ => !selection.IsComplete))
            {
                (current, file.Position) = (stored, stored.Range.Start.Offset);
                await ScanAsync(stored, reader.ScannerAt(file.Position), file, token);
                meter?.Add(stored.Range.To - stored.Range.Start.Offset);
            }
        }

        if (selection.Runs is not [.., var (_, last)])
            return;
        var paths = _files[..(IndexOf(last.File) + 1)].ConvertAll(file => file.Path);
        _files[paths.Count..].ForEach(file => File.Delete(file.Path));
        await using (var file = File.OpenWrite(paths[^1]))
            file.SetLength(last.Logged.End);
        paths.Add($"{relay}.{paths.Count + 1:D6}");
        await File.WriteAllBytesAsync(paths[^1], EmptyRelayLog.Like(paths[^2]), token);
        owner.Take(paths[^1]);
        RestoreFiles.Write(relay + ".index", string.Join('\n', paths) + "\n", owner);
    }

    /// <summary>Translates a position in the source's log into one in the relay logs.</summary>
    public BinlogPosition ToRelay(BinlogPosition position) =>
        position with
        {
            File = Path.GetFileName(_files[IndexOf(position.File)].Path),
        };

    /// <summary>Reads the files again for the transactions before and after a relay position.</summary>
    /// <param name="counts">Whether a transaction can be the previous one.</param>
    public (StagedTransaction? Previous, StagedTransaction? Next) Around(
        BinlogPosition relay,
        Predicate<StagedTransaction> counts
    )
    {
        StagedTransaction? previous = null;
        StagedTransaction? next = null;
        var buffer = new byte[64 << 10];
        var start = (int)Math.Max(0, BinlogPosition.NumberOf(relay.File) - 1);
        for (var at = start; next is null && at < _files.Count; at++)
            Read(at);
        for (var at = Math.Min(start, _files.Count) - 1; previous is null && at >= 0; at--)
            Read(at);
        return (previous, next);

        void Read(int index)
        {
            if (!File.Exists(_files[index].Path))
                return;
            var scanner = new TransactionReader(_files[index].Name, findsTables: true, Check).ScannerAt(0);
            using var file = File.OpenRead(_files[index].Path);
            while ((next is null || index < start) && file.Read(buffer) is > 0 and var count)
                scanner.Feed(buffer.AsSpan(0, count));
        }

        void Check(StagedTransaction transaction)
        {
            if (relay.IsBefore(ToRelay(transaction.End)))
                next ??= transaction;
            else if (counts(transaction))
                previous = transaction;
        }
    }

    private int IndexOf(string name) =>
        _files.FindLastIndex(file => BinlogPosition.NumberOf(file.Name) == BinlogPosition.NumberOf(name));

    private async Task ScanAsync(StoredRange stored, BinlogScanner scanner, Stream copy, CancellationToken token)
    {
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
