using Holdfast.Vault.Backends;
using Holdfast.Vault.Blobs;
using Holdfast.Vault.Crypto;
using Holdfast.Vault.Repository;

namespace Holdfast.Vault.IndexCaching;

/// <summary>Keeps one vault's tables in step with its index files. A fault of the cache only costs time.</summary>
internal sealed class IndexCache(VaultRepository vault, MasterKey key, IndexCacheOptions options, TimeProvider time)
{
    // Opening a file costs about as much as parsing this many bytes of one.
    private const long FileCostBytes = 16 << 10;
    private const int FilesReadAtOnce = 4;

    private readonly TableDirectory _directory = new(options.Root, vault.Config.Id, options.ReservedBytes, time);

    public IndexCacheOptions Options => options;

    public string Root => options.Root;

    /// <summary>Opens the tables for a listing, and removes from it the index files that they answer for.</summary>
    /// <param name="listed">The lengths of the vault's index files, by their names.</param>
    public async Task<List<IndexTable>> OpenAsync(Dictionary<string, long> listed, CancellationToken cancellationToken)
    {
        List<IndexTable> tables = [];
        if (!VaultLayout.IsName(vault.Config.Id))
            return tables;
        if (CostOf(listed) < options.MinIndexBytes && !Directory.Exists(_directory.Path))
            return tables;
        try
        {
            // Nobody waits for another process's update, because that process may be suspended.
            using var updating = _directory.TryLock();
            OpenTables(tables, listed);
            if (updating is null)
                return tables;
            RemoveUnused(tables);
            if (CostOf(listed) >= options.MinTableBytes)
                await AddAsync(tables, listed, cancellationToken);
            Merge(tables, cancellationToken);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            // The caller reads the rest of the listing into memory.
        }
        catch
        {
            tables.ForEach(table => table.Dispose());
            throw;
        }

        return tables;
    }

    public static void Try(Action access)
    {
        try
        {
            access();
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            // The cache is optional.
        }
    }

    private static long CostOf(Dictionary<string, long> files) => files.Values.Sum() + (files.Count * FileCostBytes);

    /// <summary>Returns the live entries in order, with the live files of all tables numbered in sequence.</summary>
    public static IEnumerable<IndexEntry> MergeEntries(List<IndexTable> tables) =>
        tables is [var only] ? only.ReadLive(0) : Interleave(tables);

    private static IEnumerable<IndexEntry> Interleave(List<IndexTable> tables)
    {
        PriorityQueue<IEnumerator<IndexEntry>, ulong> readers = new();
        var firstFile = 0;
        foreach (var table in tables)
        {
            Advance(table.ReadLive(firstFile).GetEnumerator());
            firstFile += table.LiveFiles.Count();
        }

        while (readers.TryDequeue(out var reader, out _))
        {
            yield return reader.Current;
            Advance(reader);
        }

        void Advance(IEnumerator<IndexEntry> reader)
        {
            if (reader.MoveNext())
                readers.Enqueue(reader, reader.Current.Id.Prefix);
        }
    }

    private void OpenTables(List<IndexTable> tables, Dictionary<string, long> listed)
    {
        foreach (var path in Directory.GetFiles(_directory.Path, "*" + IndexTable.Extension))
            Try(() => tables.Add(IndexTable.Open(path, key)));

        // The largest first, so that the parts of a merge that was interrupted answer for nothing.
        foreach (var table in tables.OrderByDescending(table => table.Count).ToList())
        {
            table.Claim(listed);
            if (!table.LiveFiles.Any() && tables.Remove(table))
                table.Dispose();
        }
    }

    private void RemoveUnused(List<IndexTable> tables) => _directory.RemoveUnused(tables.Select(table => table.Path));

    private async Task AddAsync(List<IndexTable> tables, Dictionary<string, long> listed, CancellationToken token)
    {
        var (bytes, entries) = (0L, new List<IndexEntry>());
        foreach (var batch in listed.GroupBy(file => (bytes += file.Value) / options.BatchBytes).ToList())
        {
            // An entry takes about half as much in a compressed index file.
            _directory.RequireSpace(2 * batch.Sum(file => file.Value));
            VaultFileEntry[] files =
            [
                .. batch.Select(one => new VaultFileEntry(new(VaultFileKind.Index, one.Key), one.Value)),
            ];
            entries.Clear();
            await ReadAsync(files, entries, token);
            var (keys, order) = (new ulong[entries.Count], new int[entries.Count]);
            for (var at = 0; at < keys.Length; at++)
                (keys[at], order[at]) = (entries[at].Id.Prefix, at);
            Array.Sort(keys, order);
            tables.Add(Write(files, order.Select(at => entries[at]), token));
            tables[^1].Claim(listed);
        }
    }

    private Task ReadAsync(VaultFileEntry[] files, List<IndexEntry> entries, CancellationToken token)
    {
        ParallelOptions parallel = new() { MaxDegreeOfParallelism = FilesReadAtOnce, CancellationToken = token };
        return Parallel.ForAsync(0, files.Length, parallel, ReadFileAsync);

        async ValueTask ReadFileAsync(int number, CancellationToken stop)
        {
            try
            {
                await vault.LoadIndexFileAsync(files[number].File, stop, blobs => Add(blobs, number));
            }
            catch (HoldfastException error) when (VaultErrors.IsLoss(error))
            {
                // No listing has this length, so every process reads the file itself and reports the damage.
                files[number] = new(files[number].File, -1);
            }
        }

        void Add(ReadOnlySpan<PackedBlob> blobs, int file)
        {
            lock (entries)
            {
                foreach (ref readonly var blob in blobs)
                    entries.Add(IndexEntry.Of(blob, file));
            }
        }
    }

    // Each table stays four times as large as all smaller ones together, so a lookup reads few pages.
    private void Merge(List<IndexTable> tables, CancellationToken token)
    {
        tables.Sort((first, second) => second.Count.CompareTo(first.Count));
        var smaller = tables.Sum(table => table.Count);
        var parts = tables
            .SkipWhile(table => table.Count >= 4 * (smaller -= table.Count) && !table.IsWasteful)
            .ToList();
        if (parts.Count == 0)
            return;

        _directory.RequireSpace(parts.Sum(table => table.Count) * IndexEntry.Bytes);
        var files = parts.SelectMany(table => table.LiveFiles).ToList();
        var merged = Write(files, MergeEntries(parts), token);
        merged.Claim(files.ToDictionary(file => file.File.Name, file => file.Length));
        tables.RemoveAll(parts.Contains);
        tables.Add(merged);
        parts.ForEach(table => table.Dispose());
        RemoveUnused(tables);
    }

    private IndexTable Write(
        IReadOnlyList<VaultFileEntry> files,
        IEnumerable<IndexEntry> entries,
        CancellationToken token
    ) => IndexTable.Open(IndexTableWriter.Write(_directory.Path, key, files, entries, token), key);
}
