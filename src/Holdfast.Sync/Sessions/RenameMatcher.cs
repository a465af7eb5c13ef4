using Holdfast.Sync.Model;
using Holdfast.Sync.Reconciling;
using Holdfast.Vault.Blobs;

namespace Holdfast.Sync.Sessions;

/// <summary>
/// Pairs a plan's deletions with new files of the same content, one to one. Each pair becomes a rename, which moves no
/// data. It counts for the brake unless the other side really had the file under the old name.
/// </summary>
internal static class RenameMatcher
{
    public static async Task MatchFilesAsync(
        List<PlanItem> plan,
        Side target,
        Pair<Connection> ends,
        PendingPaths pending,
        CancellationToken cancellationToken
    )
    {
        var files = plan.Where(item => item.Target == target && item.Kind == EntryKind.File);
        var deleted = files.Where(item => item.Phase == Phase.Delete);
        var deletedSizes = deleted.Select(item => item.Size).ToHashSet();
        if (deletedSizes.Count == 0)
            return;

        var created = files
            .Where(item =>
                item.Phase == Phase.Create && deletedSizes.Contains(item.Size) && pending.MayReuse(item.Path)
            )
            .ToList();
        var createdSizes = created.Select(item => item.Size).ToHashSet();

        // Files with one content form a chain through MovedFrom. Built backwards, it pairs them in path order.
        var origins = new Dictionary<(BlobId Hash, bool IsLinked), PlanItem?>();
        await ForEachHashAsync(deleted.Where(item => createdSizes.Contains(item.Size)).Reverse(), target, (item, key) =>
        {
            item.MovedFrom = origins.GetValueOrDefault(key);
            origins[key] = item;
        });

        var moved = new HashSet<PlanItem>();
        await ForEachHashAsync(created, target.Other(), (item, key) =>
        {
            if (origins.GetValueOrDefault(key) is not { } origin)
                return;
            (item.MovedFrom, origins[key], origin.MovedFrom) = (origin, origin.MovedFrom, null);
            if (!origin.FollowsDeletion)
                (item.Loss, item.Fingerprint) = (origin.Loss, origin.Fingerprint);
            moved.Add(origin);
        });

        plan.RemoveAll(moved.Contains);
        foreach (var item in deleted)
            item.MovedFrom = null;

        async Task ForEachHashAsync(IEnumerable<PlanItem> items, Side side, Action<PlanItem, (BlobId, bool)> visit)
        {
            foreach (var batch in items.Chunk(ISyncEndpoint.MaxBatch))
            {
                foreach (
                    var (item, entry) in batch.Zip(
                        await ends[side].HashAsync(batch.Select(item => item.Path), cancellationToken)
                    )
                )
                {
                    if (entry.Sequence != item.Sequences[side] || entry.Hash is not { } hash)
                        continue;
                    if (item.Cached is { } cached)
                        item.Cached = cached with { Entries = cached.Entries.With(side, entry) };
                    visit(item, (hash, entry.LinkGroup != 0));
                }
            }
        }
    }

    /// <summary>A renamed symlink is created and deleted as usual, but its deletion is no loss.</summary>
    public static async Task MatchSymlinksAsync(
        List<PlanItem> plan,
        Side target,
        Pair<Connection> ends,
        CancellationToken cancellationToken
    )
    {
        var symlinks = plan.Where(item => item.Target == target && item.Kind == EntryKind.Symlink);
        if (!symlinks.Any(item => item.Phase == Phase.Delete) || !symlinks.Any(item => item.Phase == Phase.Create))
            return;

        var unmatched = new Dictionary<ulong, int>();
        await ForEachAsync(Phase.Create, target.Other(), (_, key) =>
            unmatched[key] = unmatched.GetValueOrDefault(key) + 1
        );
        await ForEachAsync(Phase.Delete, target, (item, key) =>
        {
            if (!item.FollowsDeletion || unmatched.GetValueOrDefault(key) == 0)
                return;
            unmatched[key]--;
            (item.Loss, item.IsRenamedSymlink) = (Loss.None, true);
        });

        async Task ForEachAsync(Phase phase, Side side, Action<PlanItem, ulong> visit)
        {
            foreach (var batch in symlinks.Where(item => item.Phase == phase).Chunk(ISyncEndpoint.MaxBatch))
            {
                var entries = await ends[side].LookupAsync(batch.Select(item => item.Path), cancellationToken);
                foreach (var (item, entry) in batch.Zip(entries))
                {
                    if (entry.Kind == EntryKind.Symlink && entry.Sequence == item.Sequences[side])
                        visit(item, Digest.Of(entry.LinkTarget.Span));
                }
            }
        }
    }
}
