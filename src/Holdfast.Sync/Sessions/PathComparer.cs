using Holdfast.Sync.Model;
using Holdfast.Sync.Permissions;
using Holdfast.Sync.Reconciling;

namespace Holdfast.Sync.Sessions;

/// <summary>A path to compare, with the entries that are already known.</summary>
internal readonly record struct Candidate(SyncPath Path, Pair<SyncEntry?> Entries = default, Veto Veto = Veto.None);

/// <summary>Fetches the entries and hashes that the reconciler needs for a batch of paths.</summary>
internal sealed class PathComparer(SyncOptions options, Pair<Connection> ends)
{
    public async Task<Comparison[]> CompareAsync(
        IReadOnlyList<Candidate> candidates,
        CancellationToken cancellationToken
    )
    {
        var entries = new Pair<SyncEntry?[]>(
            [.. candidates.Select(c => c.Entries.Left)],
            [.. candidates.Select(c => c.Entries.Right)]
        );
        var all = Enumerable.Range(0, candidates.Count);

        await FillAsync(
            (side, i) => entries[side][i] is null,
            (end, paths) => end.LookupAsync(paths, cancellationToken)
        );
        var directories = await FindDestinationDirectoriesAsync(candidates, cancellationToken);
        var comparisons = all.Select(Decide).ToArray();
        if (!Array.Exists(comparisons, c => c.Decision.Verdict == Verdict.NeedsHashes))
            return comparisons;

        await FillAsync(
            (side, i) =>
                comparisons[i].Decision.Verdict == Verdict.NeedsHashes && Reconciler.LacksHash(entries[side][i]!),
            (end, paths) => end.HashAsync(paths, cancellationToken)
        );
        return [.. all.Select(Decide)];

        Comparison Decide(int i)
        {
            var pair = new Pair<SyncEntry>(entries.Left[i]!, entries.Right[i]!);
            Verdict? verdict = null;
            if (options.Transfer is { } transfer)
                (pair, verdict) = transfer.View(options.Rule, pair, ParentOf(candidates[i].Path));
            var oneWayEnds = new Pair<long>(ends.Left.OneWayEnd, ends.Right.OneWayEnd);
            var lacksOwners = new Pair<bool>(!ends.Left.Description.CanSetOwner, !ends.Right.Description.CanSetOwner);
            return new(
                pair,
                verdict is { } given
                    ? new(given)
                    : Reconciler.Decide(options.Rule, pair, candidates[i].Veto, oneWayEnds, lacksOwners),
                options.Rule == SyncRule.MultiWay ? null : ends.Right.Info.Replica
            );
        }

        // A directory that is yet to be created passes on what it inherits.
        EntryMetadata? ParentOf(SyncPath path) =>
            directories is null
                ? null
                : path.Ancestors().Select(directories.GetValueOrDefault).FirstOrDefault(found => found is not null)
                    ?? ends.Right.Root;

        Task FillAsync(
            Func<Side, int, bool> isNeeded,
            Func<Connection, IEnumerable<SyncPath>, Task<List<SyncEntry>>> read
        ) =>
            Task.WhenAll(
                Sides.Both.Select(async side =>
                {
                    var needed = all.Where(i => isNeeded(side, i)).ToList();
                    var found = await read(ends[side], needed.Select(i => candidates[i].Path));
                    foreach (var (i, entry) in needed.Zip(found))
                        entries[side][i] = entry;
                })
            );
    }

    // Returns null unless the destination decides the permissions or the group.
    private async Task<Dictionary<SyncPath, EntryMetadata>?> FindDestinationDirectoriesAsync(
        IReadOnlyList<Candidate> candidates,
        CancellationToken cancellationToken
    )
    {
        if (options.Transfer?.Access is null or { Umask: null, Gid: not AccessOverride.Unchanged })
            return null;
        var paths = candidates.SelectMany(candidate => candidate.Path.Ancestors()).Distinct();
        return (await ends.Right.LookupAsync(paths, cancellationToken))
            .Where(entry => entry.Kind == EntryKind.Directory)
            .ToDictionary(entry => entry.Path, entry => entry.Metadata);
    }
}
