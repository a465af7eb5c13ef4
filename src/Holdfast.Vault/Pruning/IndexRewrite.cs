using System.Collections.Concurrent;
using Holdfast.Vault.Backends;
using Holdfast.Vault.Blobs;
using Holdfast.Vault.Indexes;
using Holdfast.Vault.Repository;

namespace Holdfast.Vault.Pruning;

/// <summary>
/// Writes the successors of the index files that list an obsolete or repeated pack, or are small. It only adds files,
/// so a shared lock is enough. Their entries come from the old files, never from the cache's tables.
/// </summary>
internal sealed class IndexRewrite(VaultRepository vault, PreparedPrune prune, TimeProvider time)
{
    private const long SmallFileBytes = 256 << 10;
    private const int FewSmallFiles = 16;

    private readonly HashSet<BlobId> _obsolete = [.. prune.Plan.Obsolete];
    private readonly HashSet<BlobId> _listed = [];
    private readonly Dictionary<BlobId, HashSet<PackedBlob>> _partial = [];
    private readonly Lock _lock = new();

    /// <summary>Gets the files that the commit must remove.</summary>
    public HashSet<string> Replaced { get; } = [];

    public ConcurrentQueue<string> Written { get; } = [];

    public async Task RunAsync(CancellationToken token)
    {
        await ChooseFilesAsync(token);
        using var saver = new IndexSaver(SaveAsync, TimeSpan.MaxValue, time);
        var atOnce = vault.Backend.IsNear ? 2 : 8;
        await Parallel.ForEachAsync(
            Replaced,
            new ParallelOptions { MaxDegreeOfParallelism = atOnce, CancellationToken = token },
            async (name, stop) =>
            {
                foreach (var pack in (await ReadAsync(name, stop)).Select(Take).OfType<PackedBlob[]>())
                    await saver.AddAsync(pack, stop);
            }
        );
        await saver.SaveAsync(token);
        foreach (var pack in Replaced.SelectMany(name => prune.Index.Files[name]))
        {
            if (Stays(pack) && !_listed.Contains(pack))
                throw PruneErrors.VaultChanged(vault, $"its index files no longer list all of the pack {pack}");
        }
    }

    private async Task ChooseFilesAsync(CancellationToken token)
    {
        var files = prune.Index.Files;
        var lengths = await vault.ListIndexFilesAsync(token);
        var ordinary = files.Keys.Except(vault.Records.Names).Except(vault.SkippedIndexFiles);
        var small = ordinary.Where(name => lengths.GetValueOrDefault(name) < SmallFileBytes).ToList();
        if (small.Count >= FewSmallFiles)
            Replaced.UnionWith(small);
        HashSet<BlobId> seen = [];
        var repeated = files.Values.SelectMany(packs => packs).Where(pack => !seen.Add(pack)).ToHashSet();
        foreach (var (name, packs) in files.Where(file => !Replaced.Contains(file.Key)))
        {
            if (_obsolete.Overlaps(packs) || _listed.Overlaps(packs))
                Replaced.Add(name);
            else if (repeated.Overlaps(packs))
                await KeepIfCompleteAsync(name, token);
        }
    }

    // Otherwise, each prune that never gets its exclusive lock would add another copy of the index.
    private async Task KeepIfCompleteAsync(string name, CancellationToken token)
    {
        var packs = await ReadAsync(name, token);
        if (packs.All(IsComplete))
            _listed.UnionWith(packs.Select(blobs => blobs[0].Pack));
        else
            Replaced.Add(name);
    }

    /// <summary>Returns a pack's entries if they are to be written now. Several files may each have a part.</summary>
    private PackedBlob[]? Take(PackedBlob[] blobs)
    {
        var pack = blobs[0].Pack;
        if (!Stays(pack))
            return null;
        lock (_lock)
        {
            if (IsComplete(blobs))
                return _listed.Add(pack) ? blobs : null;
            if (!_partial.TryAdd(pack, [.. blobs]))
                _partial[pack].UnionWith(blobs);
            blobs = [.. _partial[pack].OrderBy(blob => blob.Offset)];
            return IsComplete(blobs) && _listed.Add(pack) ? blobs : null;
        }
    }

    private bool Stays(BlobId pack) =>
        prune.Packs.ContainsKey(pack) && !_obsolete.Contains(pack) && !prune.Plan.Unreferenced.Contains(pack);

    private bool IsComplete(PackedBlob[] blobs) => PackSize.Of(blobs) == prune.Packs.GetValueOrDefault(blobs[0].Pack);

    private async Task<List<PackedBlob[]>> ReadAsync(string name, CancellationToken token)
    {
        List<PackedBlob[]> packs = [];
        List<PackedBlob> open = [];
        await vault.LoadIndexFileAsync(new(VaultFileKind.Index, name), token, Receive);
        return open.Count == 0 ? packs : [.. packs, [.. open]];

        // The parser's batches do not end where packs do.
        void Receive(ReadOnlySpan<PackedBlob> blobs)
        {
            foreach (ref readonly var blob in blobs)
            {
                if (open.Count > 0 && open[0].Pack != blob.Pack)
                {
                    packs.Add([.. open]);
                    open.Clear();
                }

                open.Add(blob);
            }
        }
    }

    private async Task SaveAsync(IReadOnlyList<IReadOnlyList<PackedBlob>> packs, CancellationToken token)
    {
        // They supersede nothing, because the old files count until the commit.
        foreach (var name in await vault.SaveIndexAsync(packs, [], token))
            Written.Enqueue(name);
    }
}
