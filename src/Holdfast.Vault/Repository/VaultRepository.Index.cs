using Holdfast.Vault.Appending;
using Holdfast.Vault.Backends;
using Holdfast.Vault.IndexCaching;
using Holdfast.Vault.Indexes;

namespace Holdfast.Vault.Repository;

/// <content>Loads the index. Each load replaces the last, so no blob may be saved meanwhile.</content>
public sealed partial class VaultRepository
{
    private const int IndexesReadAtOnce = 4;
    private const long BytesBetweenCollections = 2 << 20;

    private readonly IndexCache? _indexCache;

    /// <summary>Gets the directory of the index cache, if the loaded index uses it.</summary>
    public string? IndexCacheDirectory => Index.HasTables ? _indexCache!.Root : null;

    /// <summary>Makes the index ready for lookups. A backup stores again what only a damaged file listed.</summary>
    public async Task LoadIndexAsync(CancellationToken cancellationToken)
    {
        await ReloadIndexAsync(_indexCache, Skip, skipsEmpty: true, cancellationToken);

        void Skip(VaultFile file, HoldfastException error)
        {
            if (error.Kind != ErrorKind.Conflict)
                throw error;
            Index.Add(file.Name, new IndexContents());
            lock (SkippedIndexFiles)
                SkippedIndexFiles.Add(file.Name);
        }
    }

    /// <param name="unreadable">
    /// Receives each index file that is damaged or gone; null to fail, as whoever removes data must.
    /// </param>
    public Task LoadIndexAsync(Action<VaultFile, HoldfastException>? unreadable, CancellationToken cancellationToken) =>
        ReloadIndexAsync(_indexCache, unreadable, skipsEmpty: unreadable is null, cancellationToken);

    /// <summary>Reads every index file into memory, so that the index can also be enumerated.</summary>
    public Task LoadWholeIndexAsync(CancellationToken cancellationToken) =>
        ReloadIndexAsync(cache: null, unreadable: null, skipsEmpty: true, cancellationToken);

    /// <summary>Compares the index files that the cache answers for with their checksums.</summary>
    /// <exception cref="HoldfastException"><c>vault.damaged</c>.</exception>
    internal Task VerifyCachedIndexFilesAsync(CancellationToken cancellationToken) =>
        Parallel.ForEachAsync(
            Index.GetParts().Tables.SelectMany(table => table.LiveFiles),
            new ParallelOptions { MaxDegreeOfParallelism = IndexesReadAtOnce, CancellationToken = cancellationToken },
            async (entry, token) => RequireChecksum(entry.File, await Backend.LoadAsync(entry.File, token))
        );

    internal async Task ReloadIndexAsync(
        IndexCache? cache,
        Action<VaultFile, HoldfastException>? unreadable,
        bool skipsEmpty,
        CancellationToken cancellationToken
    )
    {
        Index.Clear();
        var files = await ListIndexFilesAsync(cancellationToken);
        await LoadDamageAsync(files, cancellationToken);
        SkipFilesWithoutPacks(files, skipsEmpty);
        if (cache is not null)
            Index.SetTables(await cache.OpenAsync(files, cancellationToken));
        var atOnce = Backend.IsNear ? Math.Min(IndexesReadAtOnce, Environment.ProcessorCount) : IndexesReadAtOnce;
        ParallelOptions parallel = new() { MaxDegreeOfParallelism = atOnce, CancellationToken = cancellationToken };
        var read = 0L;
        await Parallel.ForEachAsync(files.Keys, parallel, ReadAsync);

        // The tables of a large index cannot list their packs, so there the cache goes by age.
        if (Backend is CachingBackend cached && !Index.HasTables)
            cached.EvictPacks(pack => !Index.HoldsTrees(pack));

        async ValueTask ReadAsync(string name, CancellationToken token)
        {
            var file = new VaultFile(VaultFileKind.Index, name);
            try
            {
                // Pack by pack, because a list of all its blobs is several times what the index keeps of them.
                Index.Add(name, await LoadIndexFileAsync(file, token, Index.Add));

                // Each file is a large array, which the runtime would otherwise leave lying.
                var after = Interlocked.Add(ref read, files[name]);
                if (after / BytesBetweenCollections != (after - files[name]) / BytesBetweenCollections)
                    GC.Collect();
            }
            catch (HoldfastException error)
                when (unreadable is not null && error.Kind is ErrorKind.Conflict or ErrorKind.NotFound)
            {
                unreadable(file, error);
            }
        }
    }

    internal async Task<Dictionary<string, long>> ListIndexFilesAsync(CancellationToken cancellationToken)
    {
        Dictionary<string, long> lengths = [];
        await foreach (var entry in Backend.ListAsync(VaultFileKind.Index, cancellationToken))
            lengths[entry.File.Name] = entry.Length;
        return lengths;
    }

    /// <summary>Takes the files that are too short to list a pack out of a listing, to save their requests.</summary>
    /// <param name="skipsEmpty">
    /// Whether to go on without an empty file. A backup stores again what it listed, and a prune refuses to work if a
    /// snapshot needs any of that. A check reports the file.
    /// </param>
    private void SkipFilesWithoutPacks(Dictionary<string, long> files, bool skipsEmpty)
    {
        foreach (var (name, length) in files)
        {
            if (length != AppendMarkers.FileBytes && !(length == 0 && skipsEmpty))
                continue;
            files.Remove(name);
            Index.Add(name, new IndexContents());
            if (length == 0)
                SkippedIndexFiles.Add(name);
        }
    }

    // Lookups are synchronous, so the rare one that meets a damaged table blocks.
    private IndexContents? ReadIndexFile(VaultFile file)
    {
        try
        {
            return Task.Run(() => LoadIndexFileAsync(file, CancellationToken.None)).GetAwaiter().GetResult();
        }
        catch (HoldfastException error) when (VaultErrors.IsLoss(error))
        {
            return null; // A backup stores its blobs again, and a restore reports them as missing.
        }
    }
}
