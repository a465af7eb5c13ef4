using Holdfast.Vault.Backends;
using Holdfast.Vault.Blobs;
using Holdfast.Vault.Repository;

namespace Holdfast.Vault.Pruning;

/// <summary>Takes out of a plan the packs that were indexed, or came into use, after it was made.</summary>
/// <param name="rewritten">New index files that list only packs that stay.</param>
internal sealed class PruneRecheck(VaultRepository vault, PreparedPrune prune, IEnumerable<string> rewritten)
{
    private const int ReadAtOnce = 8;

    private readonly HashSet<string> _indexFiles = [.. prune.Index.Files.Keys, .. rewritten];
    private readonly HashSet<BlobHandle> _duplicates = [];
    private readonly Lock _lock = new();

    /// <summary>Gets the packs that can still be deleted.</summary>
    public HashSet<BlobId> Deletable { get; } =
    [.. prune.Plan.Remove, .. prune.Plan.Repack, .. prune.Plan.Unreferenced];

    /// <summary>Gets the index files of the repacked blobs, which must exist.</summary>
    public HashSet<string> Repacked { get; init; } = [];

    public async Task RemoveIndexFileAsync(string name, CancellationToken token)
    {
        await vault.Backend.RemoveAsync(new(VaultFileKind.Index, name), token);
        lock (_lock)
            _indexFiles.Remove(name);
    }

    /// <summary>Lists what is new. Snapshots come first, so that the index files cover them.</summary>
    /// <exception cref="HoldfastException"><c>prune.vault-changed</c>.</exception>
    public async Task<Additions> ListAsync(CancellationToken token)
    {
        var snapshots = await prune.Snapshots.ListNewAsync(token);
        var files = await vault.ListIndexFilesAsync(token);
        if (_indexFiles.Concat(Repacked).FirstOrDefault(name => !files.ContainsKey(name)) is { } gone)
            throw PruneErrors.VaultChanged(vault, $"the file index/{gone} is gone");
        return new(snapshots, [.. files.Keys.Where(name => !_indexFiles.Contains(name))]);
    }

    /// <summary>Reads what is new, and indexes the packs that it needs again. A shared lock is enough.</summary>
    /// <returns>False if a snapshot has vanished since the listing.</returns>
    public async Task<bool> UpdateAsync(Additions added, CancellationToken token)
    {
        ParallelOptions parallel = new() { MaxDegreeOfParallelism = ReadAtOnce, CancellationToken = token };
        await Parallel.ForEachAsync(added.IndexFiles, parallel, AddIndexFileAsync);
        HashSet<BlobId> needed = [];
        var isComplete = await prune.Snapshots.WalkAsync(added.Snapshots, (kind, id) => Use(kind, id, needed), token);

        // From their headers, because an earlier turn may have removed their index files.
        foreach (var packs in needed.Chunk(1000))
        {
            var headers = new IReadOnlyList<PackedBlob>[packs.Length];
            await Parallel.ForAsync(0, packs.Length, parallel, ReadHeaderAsync);
            _indexFiles.UnionWith(await vault.SaveIndexAsync(headers, [], token));

            async ValueTask ReadHeaderAsync(int at, CancellationToken stop) =>
                headers[at] = await vault.ReadPackHeaderAsync(packs[at], prune.Packs[packs[at]], stop);
        }

        return isComplete;
    }

    /// <summary>Returns the plan's figures without the packs that were spared.</summary>
    public PruneStatistics GetStatistics()
    {
        var (plan, figures) = (prune.Plan, prune.Plan.Statistics);
        var (unreferenced, removed, repacked) = (Spared(plan.Unreferenced), Spared(plan.Remove), Spared(plan.Repack));
        return figures with
        {
            UnreferencedBytes = figures.UnreferencedBytes - unreferenced.Sum(pack => prune.Packs[pack]),
            Remove = removed.Aggregate(figures.Remove, (sum, pack) => sum - plan.Usage[pack].Unused),
            RepackRemove = repacked.Aggregate(figures.RepackRemove, (sum, pack) => sum - plan.Usage[pack].Unused),
            PacksUnreferenced = figures.PacksUnreferenced - unreferenced.Count,
            PacksRemoved = figures.PacksRemoved - removed.Count,
            PacksKept = figures.PacksKept + unreferenced.Count + removed.Count,
            PacksReused = removed.Count + repacked.Count,
        };

        List<BlobId> Spared(IEnumerable<BlobId> packs) => [.. packs.Where(pack => !Deletable.Contains(pack))];
    }

    private async ValueTask AddIndexFileAsync(string name, CancellationToken token)
    {
        var contents = await vault.LoadIndexFileAsync(new(VaultFileKind.Index, name), token, vault.Index.Add);
        vault.Index.Add(name, contents);
        lock (_lock)
        {
            _indexFiles.Add(name);
            Deletable.ExceptWith(contents.Packs);
        }
    }

    private void Use(BlobKind kind, BlobId id, HashSet<BlobId> needed)
    {
        // WAL is not deduplicated, so a blob of zeros has thousands of copies and as many references.
        if (_duplicates.Contains(new(kind, id)))
            return;
        var copies = vault.Index.FindAll(kind, id);
        if (copies.Count > 2)
            _duplicates.Add(new(kind, id));
        BlobId? candidate = null;
        foreach (var copy in copies)
        {
            if (prune.Plan.Forget.Contains(copy.Pack))
                continue;
            if (!Deletable.Contains(copy.Pack))
                return;
            candidate = copy.Pack;
        }

        var pack = candidate ?? throw PruneErrors.BlobsMissing(1, kind, id.ToString());
        Deletable.Remove(pack);
        needed.Add(pack);
    }

    public sealed record Additions(List<string> Snapshots, List<string> IndexFiles);
}
