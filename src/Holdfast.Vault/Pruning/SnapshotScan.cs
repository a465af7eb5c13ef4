using Holdfast.Vault.Backends;
using Holdfast.Vault.Blobs;
using Holdfast.Vault.Repository;
using Holdfast.Vault.Snapshots;
using Holdfast.Vault.Walking;

namespace Holdfast.Vault.Pruning;

/// <summary>Finds what snapshots need. It reads each snapshot and each tree only once, however often it runs.</summary>
internal sealed class SnapshotScan(VaultRepository vault)
{
    private const int ReadAtOnce = 8;

    private readonly HashSet<string> _read = [];
    private readonly HashSet<BlobId> _walked = [];
    private readonly Lock _lock = new();

    /// <summary>Gets the damaged files that were skipped, because their snapshots were written again.</summary>
    public List<string> Replaced { get; } = [];

    public async Task<List<string>> ListNewAsync(CancellationToken token)
    {
        var ids = await vault.Backend.ListIdsAsync(VaultFileKind.Snapshot, token);
        return [.. ids.Select(id => id.ToString()).Where(name => !_read.Contains(name))];
    }

    /// <param name="use">Receives the blobs, some of them repeatedly, on one thread at a time.</param>
    /// <returns>False if a snapshot has vanished. It may have been replaced by one that was not listed.</returns>
    public async Task<bool> WalkAsync(IEnumerable<string> names, Action<BlobKind, BlobId> use, CancellationToken token)
    {
        List<BlobId> roots = [];
        var isComplete = true;
        ParallelOptions parallel = new() { MaxDegreeOfParallelism = ReadAtOnce, CancellationToken = token };
        await Parallel.ForEachAsync(names, parallel, ReadAsync);
        await TreeWalker.WalkAsync(vault, roots, _walked, Visit, unreadable: null, token);
        return isComplete;

        async ValueTask ReadAsync(string name, CancellationToken stop)
        {
            if (vault.Records.Damage.ReplacedSnapshots.Contains(name))
                vault.Evict(new(VaultFileKind.Snapshot, name));
            try
            {
                var snapshot = await SnapshotFiles.LoadAsync(vault, name, stop);
                lock (_lock)
                {
                    _read.Add(name);
                    roots.Add(snapshot.Tree);
                }
            }
            catch (HoldfastException error) when (error.Code == "vault.file-missing")
            {
                isComplete = false;
            }
            catch (HoldfastException error)
                when (error.Kind == ErrorKind.Conflict && vault.Records.Damage.ReplacedSnapshots.Contains(name))
            {
                lock (_lock)
                {
                    _read.Add(name);
                    Replaced.Add(name);
                }
            }
        }

        void Visit(BlobId id, TreeReferences tree)
        {
            lock (_lock)
            {
                use(BlobKind.Tree, id);
                foreach (var blob in tree.Content)
                    use(BlobKind.Data, blob);
            }
        }
    }
}
