using System.Collections.Concurrent;
using System.Runtime.InteropServices;
using Holdfast.Vault.Blobs;
using Holdfast.Vault.Repository;
using Holdfast.Vault.Snapshots;
using Holdfast.Vault.Trees;
using Holdfast.Vault.Walking;

namespace Holdfast.Vault.Checking;

/// <summary>Names the snapshots and files that need lost data, in one walk for all snapshots.</summary>
internal sealed class LossFinder(IBlobSource vault, IReadOnlySet<BlobHandle> lost)
{
    private const int MaxFilesOfSnapshot = 1000;

    private readonly HashSet<BlobId> _affected = [];
    private readonly Dictionary<BlobId, List<(string Name, BlobId? Tree)>> _entries = [];
    private readonly Lock _lock = new();
    private int _filesLeft = 100_000;

    public async Task<List<(Snapshot Snapshot, SnapshotLoss Loss)>> FindAsync(
        IReadOnlyList<Snapshot> snapshots,
        CancellationToken token
    )
    {
        await MarkAffectedTreesAsync(snapshots.Select(snapshot => snapshot.Tree), token);
        List<(Snapshot, SnapshotLoss)> losses = [];
        foreach (var snapshot in snapshots.Reverse().Where(snapshot => _affected.Contains(snapshot.Tree)))
            losses.Add((snapshot, await ListFilesAsync(snapshot, token)));
        return losses;
    }

    private async Task MarkAffectedTreesAsync(IEnumerable<BlobId> roots, CancellationToken token)
    {
        Dictionary<BlobId, List<BlobId>> parents = [];
        ConcurrentStack<BlobId> pending = [];
        await TreeWalker.WalkAsync(vault, roots, Visit, (id, _) => pending.Push(id), token);
        while (pending.TryPop(out var tree))
        {
            if (_affected.Add(tree))
                parents.GetValueOrDefault(tree)?.ForEach(pending.Push);
        }

        void Visit(BlobId id, TreeReferences tree)
        {
            if (tree.Faults.Count > 0 || lost.Contains(new(BlobKind.Tree, id)) || tree.Content.Any(IsLost))
                pending.Push(id);
            lock (_lock)
            {
                foreach (var subtree in tree.Subtrees)
                    (CollectionsMarshal.GetValueRefOrAddDefault(parents, subtree, out _) ??= []).Add(id);
            }
        }
    }

    private async Task<SnapshotLoss> ListFilesAsync(Snapshot snapshot, CancellationToken token)
    {
        List<string> files = [];
        Stack<(string Path, BlobId? Tree)> pending = new([("/", snapshot.Tree)]);
        while (files.Count < Math.Min(MaxFilesOfSnapshot, _filesLeft) && pending.TryPop(out var next))
        {
            token.ThrowIfCancellationRequested();
            // Below the longest path that Linux takes, the directory stands for its content.
            var entries = next is { Tree: { } tree, Path.Length: < 4096 } ? await EntriesAsync(tree, token) : [];
            if (entries.Count == 0)
                files.Add(next.Path);
            foreach (var (name, subtree) in Enumerable.Reverse(entries))
                pending.Push(($"{next.Path}{name}{(subtree is null ? "" : "/")}", subtree));
        }

        _filesLeft -= files.Count;
        return new(snapshot.Id, files, IsTruncated: pending.Count > 0);
    }

    private async Task<List<(string Name, BlobId? Tree)>> EntriesAsync(BlobId id, CancellationToken token)
    {
        if (_entries.TryGetValue(id, out var known))
            return known;
        try
        {
            var nodes = (await Tree.LoadAsync(vault, id, token)).Nodes.Where(IsAffected).Take(MaxFilesOfSnapshot + 1);
            return _entries[id] = [.. nodes.Select(node => (ByteText.ToPrintable(node.Name), node.Subtree))];
        }
        catch (HoldfastException error) when (VaultErrors.IsLoss(error))
        {
            return _entries[id] = [];
        }
    }

    private bool IsAffected(Node node) =>
        node.Subtree is { } subtree ? _affected.Contains(subtree) : node.Content?.Any(IsLost) == true;

    private bool IsLost(BlobId blob) => lost.Contains(new(BlobKind.Data, blob));
}
