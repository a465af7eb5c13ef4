using System.Collections.Concurrent;
using Holdfast.Vault.Backends;
using Holdfast.Vault.Blobs;
using Holdfast.Vault.Indexes;
using Holdfast.Vault.Pruning;
using Holdfast.Vault.Repository;
using Holdfast.Vault.Snapshots;
using Holdfast.Vault.Walking;

namespace Holdfast.Vault.Checking;

/// <summary>Finds out whether everything that a vault's snapshots need is there and whole. Changes nothing; needs a shared lock.</summary>
public sealed partial class Checker(VaultRepository vault, TimeProvider time, IProgress<CheckProgress>? progress = null)
{
    private const int SaveHistoryEvery = 64;
    private const int DownloadsAhead = 8;
    private const int BlobsBetweenCollections = 16 * 1024;

    private readonly ConcurrentQueue<VaultProblem> _problems = [];
    private readonly ConcurrentDictionary<BlobId, bool> _badTrees = [];
    private readonly List<BlobId> _coldPacks = [];
    private IReadOnlyList<BlobId> _unlisted = [];
    private bool[] _used = []; // By position in the index.

    /// <summary>Checks. A problem is part of the answer, not an exception; only a vault that cannot be reached, or of which index, snapshots or trees may not be read, is one.</summary>
    public async Task<CheckReport> CheckAsync(CheckOptions options, CancellationToken cancellationToken)
    {
        await CheckKeysAsync(cancellationToken);
        await CheckLocksAsync(cancellationToken);
        await LoadRecordsAsync(cancellationToken);
        // Before the index, which then covers a backup that ends meanwhile.
        var snapshots = await SnapshotFiles.ListAsync(
            vault,
            (file, error) =>
                AddDamaged(file, VaultErrors.IsLoss(error) ? Problems.SnapshotDamaged(file, error) : throw error),
            cancellationToken);
        await LoadIndexAsync(cancellationToken);
        var packs = await CheckPacksAsync(cancellationToken);
        var (read, bytes, trusted) = await CheckTreesAndDataAsync(snapshots, packs, options, cancellationToken);
        await VerifySuspectsAsync(packs, options, cancellationToken);
        if (await ArchivedPacks.FindAsync(vault, _coldPacks, cancellationToken) is { } archived)
            Add(Problems.PacksArchived(archived));
        foreach (var pack in _unlisted) Add(Problems.PackUnlisted(pack, isMissed: !_badTrees.IsEmpty));
        var (unusedBlobs, unusedBytes) = CountUnused();
        CheckReport figures = new([], snapshots.Count, packs.Count, read, bytes, trusted, unusedBlobs, unusedBytes);
        return await AssessAsync(figures with { Listed = snapshots }, snapshots, cancellationToken);
    }

    private async Task<(int Packs, long Bytes, int Trusted)> CheckTreesAndDataAsync(
        IReadOnlyList<Snapshot> snapshots, IReadOnlyDictionary<BlobId, long> packs, CheckOptions options, CancellationToken cancellationToken)
    {
        // Over a network, each level of the trees waits for round trips, so the data is read meanwhile.
        var isTogether = options.Read is not null && !vault.Backend.IsNear;
        if (!isTogether) await CheckTreesAsync(snapshots, progress, cancellationToken);
        if (options.Read is not { } subset) return default;

        // The garbage of the index and the trees would otherwise stay resident beside the buffers for packs.
        GC.Collect(GC.MaxGeneration, GCCollectionMode.Aggressive, blocking: true, compacting: true);
        (int, long, int) read = default;
        List<Func<CancellationToken, Task>> stages = [async token => read = await ReadAsync(packs, subset, options, token)];
        if (isTogether) stages.Add(token => CheckTreesAsync(snapshots, null, token));
        // The first failure cancels the other stage and is thrown.
        await Parallel.ForEachAsync(stages, new ParallelOptions { MaxDegreeOfParallelism = stages.Count, CancellationToken = cancellationToken }, async (stage, token) => await stage(token));
        return read;
    }

    private void Add(VaultProblem problem) => _problems.Enqueue(problem);

    // Keys and locks come and go while others work: one that is gone is no problem.
    private async Task CheckKeysAsync(CancellationToken cancellationToken)
    {
        await foreach (var entry in vault.Backend.ListAsync(VaultFileKind.Key, cancellationToken))
        {
            try
            {
                if (!VaultKeys.IsWhole(entry.File, await vault.Backend.LoadAsync(entry.File, cancellationToken))) Add(Problems.KeyDamaged(entry.File));
            }
            catch (HoldfastException damaged) when (damaged.Kind == ErrorKind.Conflict)
            {
                Add(Problems.KeyDamaged(entry.File));
            }
            catch (HoldfastException gone) when (gone.Kind == ErrorKind.NotFound)
            {
            }
        }
    }

    private async Task CheckLocksAsync(CancellationToken cancellationToken)
    {
        await foreach (var entry in vault.Backend.ListAsync(VaultFileKind.Lock, cancellationToken))
        {
            try
            {
                await vault.LoadUnpackedAsync(entry.File, cancellationToken);
            }
            catch (HoldfastException damaged) when (damaged.Kind == ErrorKind.Conflict)
            {
                Add(Problems.LockDamaged(entry.File, damaged));
            }
            catch (HoldfastException gone) when (gone.Kind == ErrorKind.NotFound)
            {
            }
        }
    }

    private async Task LoadIndexAsync(CancellationToken cancellationToken)
    {
        vault.Index.Clear();
        var done = 0;
        await Parallel.ForEachAsync(vault.Backend.ListAsync(VaultFileKind.Index, cancellationToken), cancellationToken, async (entry, token) =>
        {
            try
            {
                // Nothing of a damaged file counts, so its packs are added only after all of it is read.
                List<PackedBlob[]> packs = [];
                var contents = await vault.LoadIndexFileAsync(entry.File, token, blobs => packs.Add(blobs.ToArray()));
                foreach (var blobs in packs) vault.Index.Add(blobs);
                vault.Index.Add(entry.File.Name, contents);
                // The copies of a large file's entries would pile up beside the index.
                var copied = packs.Sum(blobs => blobs.Length);
                packs.Clear();
                if (copied >= BlobsBetweenCollections) GC.Collect();
            }
            catch (HoldfastException error) when (VaultErrors.IsLoss(error))
            {
                AddDamaged(entry.File, Problems.IndexDamaged(entry.File, error));
            }

            progress?.Report(new("index", Interlocked.Increment(ref done), 0));
        });
    }

    /// <summary>Compares the packs that are there with those that the index lists.</summary>
    private async Task<IReadOnlyDictionary<BlobId, long>> CheckPacksAsync(CancellationToken cancellationToken)
    {
        var packs = await Pruner.ListPacksAsync(vault, _coldPacks, cancellationToken);
        Dictionary<BlobId, PackUsage> listed = [];
        foreach (var blob in IndexEntries.Once(vault.Index))
        {
            if (!listed.TryGetValue(blob.Pack, out var usage)) listed[blob.Pack] = usage = new();
            usage.Note(blob);
            usage.Use(blob.Length);
        }

        foreach (var (pack, usage) in listed)
        {
            if (!packs.TryGetValue(pack, out var length))
            {
                Add(Problems.PackMissing(pack));
                _missingPacks.Add(pack);
            }
            else if (length != usage.Bytes)
            {
                Add(Problems.PackLength(pack, length, usage.Bytes));
                _damagedPacks.Add(pack);
            }

            if (usage.IsMixed) Add(Problems.PackMixed(pack));
        }

        _unlisted = [.. packs.Keys.Where(pack => !listed.ContainsKey(pack))];
        foreach (var pack in vault.Index.Files.SelectMany(file => file.Packs.Distinct()).GroupBy(pack => pack).Where(files => files.Count() > 1)) Add(Problems.PackTwice(pack.Key, pack.Count()));
        progress?.Report(new("packs", packs.Count, packs.Count));
        return packs;
    }

    private async Task CheckTreesAsync(IReadOnlyList<Snapshot> snapshots, IProgress<CheckProgress>? meter, CancellationToken cancellationToken)
    {
        var done = 0L;
        _used = new bool[vault.Index.Count];
        var trees = await TreeWalker.WalkAsync(vault, snapshots.Select(snapshot => snapshot.Tree), Visit, (tree, error) =>
        {
            Add(Problems.TreeUnreadable(tree, error, _unlisted.Count > 0));
            _badTrees[tree] = true;
            _unavailable[new(BlobKind.Tree, tree)] = true;
        }, cancellationToken);
        foreach (var tree in trees) TryUse(BlobKind.Tree, tree);

        void Visit(BlobId id, TreeReferences tree)
        {
            foreach (var fault in tree.Faults) Bad(id, Problems.TreeFault(id, fault));
            foreach (var blob in tree.Content)
            {
                if (!TryUse(BlobKind.Data, blob)) Bad(id, Problems.DataMissing(id, blob, _unlisted.Count > 0));
            }

            meter?.Report(new("trees", Interlocked.Increment(ref done), 0));
        }

        void Bad(BlobId id, VaultProblem problem)
        {
            Add(problem);
            _badTrees[id] = true;
        }
    }

    /// <summary>Marks a blob as used. Returns false if the index does not have it.</summary>
    private bool TryUse(BlobKind kind, BlobId id)
    {
        var position = vault.Index.PositionOf(kind, id);
        if (position >= 0) _used[position] = true;
        else _unavailable[new(kind, id)] = true;
        return position >= 0;
    }

    private (long? Blobs, long? Bytes) CountUnused()
    {
        // Below a tree that cannot be read much looks unused that is not.
        if (!_badTrees.IsEmpty) return (null, null);

        long blobs = 0, bytes = 0;
        foreach (var blob in IndexEntries.Once(vault.Index))
        {
            if (_used[vault.Index.PositionOf(blob.Kind, blob.Id)]) continue;
            blobs++;
            bytes += blob.Length;
        }

        return (blobs, bytes);
    }

    private async Task<(int Packs, long Bytes, int Trusted)> ReadAsync(IReadOnlyDictionary<BlobId, long> packs, ReadSubset subset, CheckOptions options, CancellationToken cancellationToken)
    {
        var listing = new PackListing(vault.Index);
        // A pack that no index lists has nothing that anybody would miss.
        var listed = packs.Where(pack => listing.Contains(pack.Key)).ToDictionary();
        var chosen = subset.Choose(listed, pack => options.History?.LastRead(pack), options.Random);
        var due = chosen.Where(pack => !IsTrusted(pack)).ToList();
        var (total, doneBytes, donePacks, doneBlobs) = (due.Sum(pack => packs[pack]), 0L, 0, 0L);
        var atOnce = Environment.ProcessorCount + (vault.Backend.IsNear ? 0 : DownloadsAhead); // Each holds a piece of its pack in memory.
        try
        {
            await Parallel.ForEachAsync(due, new ParallelOptions { MaxDegreeOfParallelism = atOnce, CancellationToken = cancellationToken }, async (pack, token) =>
            {
                var blobs = listing.BlobsOf(pack);
                var isIntact = await VerifyAsync(pack, packs[pack], blobs, token);
                options.History?.Note(pack, isIntact, time.GetUtcNow());
                progress?.Report(new("data", Interlocked.Add(ref doneBytes, packs[pack]), total));
                if (Interlocked.Increment(ref donePacks) % SaveHistoryEvery == 0) options.History?.Save(packs);
                // A pack of small blobs leaves large arrays behind, which the runtime collects late.
                if (Interlocked.Add(ref doneBlobs, blobs.Length) % BlobsBetweenCollections < blobs.Length) GC.Collect();
            });
        }
        finally
        {
            // Interrupted too: the next check goes on from here.
            options.History?.Save(packs);
        }

        return (due.Count, total, chosen.Count - due.Count);

        bool IsTrusted(BlobId pack) => options.Trust > TimeSpan.Zero && options.History?.LastRead(pack) is { } read && time.GetUtcNow() - read < options.Trust;
    }
}
