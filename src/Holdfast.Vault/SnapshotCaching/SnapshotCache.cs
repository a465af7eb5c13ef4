using Holdfast.Vault.Backends;
using Holdfast.Vault.Blobs;
using Holdfast.Vault.Crypto;
using Holdfast.Vault.IndexCaching;
using Holdfast.Vault.Repository;

namespace Holdfast.Vault.SnapshotCaching;

/// <summary>Keeps one vault's tables in step with its snapshot files. A fault of the cache only costs time.</summary>
internal sealed class SnapshotCache(VaultRepository vault, MasterKey key, IndexCacheOptions options, TimeProvider time)
{
    /// <summary>A vault with fewer snapshots gets no cache.</summary>
    internal const int MinSnapshots = 256;

    /// <summary>Until there are so many new snapshots, each process reads them from the vault.</summary>
    internal const int MinNewSnapshots = 32;

    private const int BatchSnapshots = 4096;
    private const int SmallTableSnapshots = 2048;
    private const int MaxSnapshotBytes = 32 << 10;

    private readonly TableDirectory _directory = new(
        Path.GetFullPath(Path.Join(options.CacheDirectory, "snapshots-v1")),
        vault.Config.Id,
        options.ReservedBytes,
        time
    );

    public bool Serves(int snapshots) =>
        VaultLayout.IsName(vault.Config.Id) && (snapshots >= MinSnapshots || Directory.Exists(_directory.Path));

    /// <summary>Returns blocks in which each readable snapshot of a listing is live exactly once.</summary>
    /// <param name="listed">The vault's snapshot files. The cached ones are removed from it.</param>
    /// <param name="read">Reads snapshots from the vault.</param>
    public async Task<List<SnapshotBlock>> ReadAsync(
        HashSet<BlobId> listed,
        Func<IEnumerable<BlobId>, Task<List<SnapshotRecord>>> read
    )
    {
        List<SnapshotTable> tables = [];
        List<SnapshotBlock> uncached = [];
        using var updating = TryLock();
        IndexCache.Try(() => OpenTables(tables, listed));

        // Each batch is saved at once, so a first listing that is interrupted continues where it stopped.
        foreach (var batch in listed.Chunk(BatchSnapshots))
        {
            var records = await read(batch);
            if (updating is not null)
                IndexCache.Try(() => MoveToTable(records, tables));
            uncached.AddRange(records.Select(record => new SnapshotBlock(record)));
        }

        if (updating is not null)
        {
            foreach (var table in tables.FindAll(table => table.IsWasteful))
                IndexCache.Try(() => Rewrite(tables, [table], []));
            IndexCache.Try(() => _directory.RemoveUnused(tables.Select(table => table.Path)));
        }

        return [.. tables.SelectMany(table => table.Blocks), .. uncached];
    }

    // Nobody waits for another process's update, because that process may be suspended.
    private IDisposable? TryLock()
    {
        IDisposable? held = null;
        IndexCache.Try(() => held = _directory.TryLock());
        return held;
    }

    private void OpenTables(List<SnapshotTable> tables, HashSet<BlobId> listed)
    {
        foreach (var path in Directory.GetFiles(_directory.Path, "*" + SnapshotTable.Extension))
            IndexCache.Try(() => tables.Add(SnapshotTable.Open(path, key, listed)));
        tables.RemoveAll(table => table.LiveCount == 0);
    }

    private void MoveToTable(List<SnapshotRecord> records, List<SnapshotTable> tables)
    {
        var added = records.FindAll(Fits);
        if (added.Count < MinNewSnapshots)
            return;
        Rewrite(tables, [.. tables.Where(table => table.LiveCount < SmallTableSnapshots).Take(2)], added);
        records.RemoveAll(Fits);
        if (vault.Backend is CachingBackend files)
            added.ForEach(record => files.Evict(new(VaultFileKind.Snapshot, record.Header.Id.ToString())));

        static bool Fits(SnapshotRecord record) => record.Json.Length <= MaxSnapshotBytes;
    }

    private void Rewrite(List<SnapshotTable> tables, List<SnapshotTable> parts, List<SnapshotRecord> added)
    {
        _directory.RequireSpace(added.Sum(record => record.Json.Length));
        var kept = parts.SelectMany(table => table.Blocks).SelectMany(block => block.ReadLive());
        tables.Add(SnapshotTable.Write(_directory.Path, key, [.. kept, .. added]));
        tables.RemoveAll(parts.Contains);
    }
}
