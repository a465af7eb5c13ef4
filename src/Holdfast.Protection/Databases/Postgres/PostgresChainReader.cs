using System.Collections.Concurrent;
using Holdfast.Vault.Blobs;
using Holdfast.Vault.Repository;
using Holdfast.Vault.Trees;

namespace Holdfast.Protection.Databases.Postgres;

/// <summary>Plans a restore from the snapshots' facts, and reads only the trees on which the plan depends.</summary>
/// <param name="entries">The snapshots of one database, oldest first.</param>
internal sealed class PostgresChainReader(IBlobSource vault, IReadOnlyList<DatabaseSnapshot> entries)
{
    private const int TreesAtOnce = 16;

    private readonly StoredFiles _files = new(vault);
    private readonly ConcurrentDictionary<string, Tree?> _trees = [];
    private readonly List<(DatabaseSnapshot Entry, WalRange Range)> _ranges =
    [
        .. entries.SelectMany(entry => WalRange.TryIn(entry) ?? [], (entry, range) => (entry, range)),
    ];

    /// <inheritdoc cref="PostgresRestorePlanner.Plan"/>
    public static Task<(PostgresChain Chain, PostgresRestorePlan Plan)> PlanAsync(
        DatabaseRestoreRequest request,
        CancellationToken cancellationToken
    ) =>
        new PostgresChainReader(request.Vault, request.Chain).PlanAsync(
            request.Target,
            request.Base,
            cancellationToken
        );

    /// <inheritdoc cref="PostgresRestorePlanner.Plan"/>
    public async Task<(PostgresChain Chain, PostgresRestorePlan Plan)> PlanAsync(
        RecoveryTarget target,
        string? baseId,
        CancellationToken cancellationToken
    )
    {
        await ReadAsync(DecidingTheTimeline().Concat(PossiblyConflicting()), cancellationToken);
        while (true)
        {
            var chain = await new PostgresChainBuilder(_files, _trees).BuildAsync(entries, cancellationToken);
            PostgresRestorePlan plan;
            try
            {
                plan = PostgresRestorePlanner.Plan(chain, target, baseId);
            }
            catch (HoldfastException) when (entries.Any(IsUnread))
            {
                // Facts give only a snapshot's last time, and a refusal must not rest on an estimate.
                await ReadAsync(entries, cancellationToken);
                continue;
            }

            if (!await ReadAsync(HoldingWalOf(plan), cancellationToken))
                return (chain, plan);
        }
    }

    private bool IsUnread(DatabaseSnapshot entry) => !_trees.ContainsKey(entry.Snapshot.Id);

    /// <summary>The snapshots with history files, and the ends of the timelines if there are several.</summary>
    private IEnumerable<DatabaseSnapshot> DecidingTheTimeline()
    {
        var timelines = _ranges.ToLookup(each => each.Range.Timeline);
        var bases = _ranges.Where(each => each.Entry.IsBase && each.Range.Timeline > 1);
        return bases
            .DistinctBy(each => each.Range.Timeline)
            .Concat(bases.Where(each => IsUnchecked(each.Entry)))
            .Concat(timelines.Count > 1 ? timelines.Select(ranges => ranges.MaxBy(each => each.Range.Last)) : [])
            .Select(each => each.Entry)
            .Concat(entries.Where(entry => HasHistory(entry) || WalRange.TryIn(entry) is null));

        static bool HasHistory(DatabaseSnapshot entry) =>
            entry.Facts.AllDetails("file").Any(file => WalFiles.HistoryOf(file) is not null);
    }

    /// <summary>The snapshots that have a segment in common, which two servers may have written.</summary>
    private IEnumerable<DatabaseSnapshot> PossiblyConflicting()
    {
        (DatabaseSnapshot Entry, WalRange Range)? furthest = null;
        var candidates = _ranges.Where(each => !each.Entry.IsBase || IsUnchecked(each.Entry));
        foreach (var next in candidates.OrderBy(each => each.Range.Timeline).ThenBy(each => each.Range.First))
        {
            if (furthest is var (entry, range) && range.Overlaps(next.Range))
            {
                yield return entry;
                yield return next.Entry;
                if (range.Last >= next.Range.Last)
                    continue;
            }

            furthest = next;
        }
    }

    // Every base backup repeats archived WAL. A release that numbers its snapshots has already compared the two.
    private static bool IsUnchecked(DatabaseSnapshot backup) => ChainSequence.Of(backup) == 0;

    private IEnumerable<DatabaseSnapshot> HoldingWalOf(PostgresRestorePlan plan)
    {
        var first = plan.Base.Start.SegmentNumber(plan.Base.SegmentBytes);
        var end = first + (ulong)plan.Log.Count(file => WalFiles.HistoryOf(file.Node.Name) is null);
        return _ranges.Where(each => each.Range.First < end && each.Range.Last >= first).Select(each => each.Entry);
    }

    /// <returns>Whether any of them was still unread.</returns>
    private async Task<bool> ReadAsync(IEnumerable<DatabaseSnapshot> wanted, CancellationToken cancellationToken)
    {
        var unread = wanted.Where(IsUnread).DistinctBy(entry => entry.Snapshot.Id).ToList();
        await Parallel.ForEachAsync(
            unread,
            new ParallelOptions { MaxDegreeOfParallelism = TreesAtOnce, CancellationToken = cancellationToken },
            async (entry, token) =>
            {
                try
                {
                    _trees[entry.Snapshot.Id] = await WalFiles.ListAsync(_files, entry, token);
                }
                catch (HoldfastException damaged) when (VaultErrors.IsLoss(damaged))
                {
                    _trees[entry.Snapshot.Id] = null; // A gap, which blocks only the restores that need it.
                }
            }
        );
        return unread.Count > 0;
    }
}
