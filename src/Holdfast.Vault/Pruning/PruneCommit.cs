using Holdfast.Vault.Backends;
using Holdfast.Vault.Blobs;
using Holdfast.Vault.Locks;
using Holdfast.Vault.Repository;

namespace Holdfast.Vault.Pruning;

/// <summary>The part of a prune that removes files (README.md).</summary>
/// <param name="held">The lock that the prune has held since before its plan.</param>
internal sealed class PruneCommit(
    VaultRepository vault,
    PruneRecheck recheck,
    VaultLock held,
    ExclusiveTurns turns,
    TimeProvider time,
    IProgress<PruneProgress>? progress
)
{
    private const int PacksAtOnce = 8;
    private const int PacksBetweenLockChecks = 256;

    private static readonly TimeSpan FirstRecheckLimit = TimeSpan.FromSeconds(3);

    // A server's clock dates its files, and it may be far behind ours.
    private static readonly TimeSpan RemoteLeftoverAge = TimeSpan.FromDays(1);

    /// <summary>Gets the damage records to remove. They go last, when no index file lists their packs.</summary>
    public IReadOnlyList<string> Records { get; init; } = [];

    /// <param name="replaced">The index files whose successors are written.</param>
    /// <param name="patience">The least time to wait for running jobs.</param>
    public async Task RunAsync(PrunePlan plan, ICollection<string> replaced, TimeSpan patience, CancellationToken token)
    {
        if (replaced.Count + Records.Count > 0 || recheck.Deletable.Count > 0)
        {
            await RemoveIndexFilesAsync(replaced, patience, token);

            // A backup whose lock was taken away may have written during the commit.
            await recheck.UpdateAsync(await recheck.ListAsync(token), token);
            await RemovePacksAsync(PruneStage.RemoveUnreferenced, plan.Unreferenced, token);
            await RemovePacksAsync(PruneStage.RemovePacks, plan.Remove.Concat(plan.Repack), token);
        }

        // Only an exclusive lock proves that nobody is writing a new one, but a server takes too long to list them.
        if (vault.Backend.IsNear)
            await TurnAsync(null, (_, going) => vault.Backend.RemoveLeftoversAsync(time.GetUtcNow(), going), token);
        else
            await vault.Backend.RemoveLeftoversAsync(time.GetUtcNow() - RemoteLeftoverAge, token);
    }

    private async Task RemoveIndexFilesAsync(ICollection<string> names, TimeSpan patience, CancellationToken token)
    {
        var atOnce = vault.Locking.ChangesAtOnce;
        Queue<string[]> batches = new([.. names.Chunk(atOnce), .. Records.Chunk(atOnce)]);
        var (limit, done, isCommitted) = (FirstRecheckLimit, 0, false);
        var update = recheck.UpdateAsync(await recheck.ListAsync(token), token);
        while (!isCommitted)
        {
            await update;
            await TurnAsync(patience, CommitAsync, token);
        }

        async Task CommitAsync(VaultLock exclusive, CancellationToken going)
        {
            var added = await recheck.ListAsync(going);
            update = Task.Run(() => recheck.UpdateAsync(added, token), CancellationToken.None);
            try
            {
                if (!await update.WaitAsync(limit, time, CancellationToken.None))
                    throw PruneErrors.VaultChanged(vault, "a snapshot is listed but cannot be found");
            }
            catch (TimeoutException)
            {
                // A large backup has just ended. Its trees are read to the end without the exclusive lock.
                limit *= 1.5;
                return;
            }

            await held.EnsureHeldAsync(going);
            await turns.DrainAsync(batches, exclusive, RemoveAsync, going);

            // Had it been lost, a backup might have started with the old index, and still need the old packs.
            await exclusive.EnsureHeldAsync(going);
            isCommitted = batches.Count == 0;
        }

        async ValueTask RemoveAsync(string name, CancellationToken going)
        {
            await recheck.RemoveIndexFileAsync(name, going);
            progress?.Report(new(PruneStage.Index, Interlocked.Increment(ref done), names.Count + Records.Count));
        }
    }

    private Task TurnAsync(TimeSpan? patience, Func<VaultLock, CancellationToken, Task> work, CancellationToken stop) =>
        held.Kind == LockKind.Exclusive ? work(held, stop) : turns.RunAsync(patience, work, stop);

    private async Task RemovePacksAsync(PruneStage stage, IEnumerable<BlobId> planned, CancellationToken token)
    {
        var (packs, done) = (planned.Where(recheck.Deletable.Contains).ToList(), 0);
        ParallelOptions parallel = new() { MaxDegreeOfParallelism = PacksAtOnce, CancellationToken = token };
        foreach (var batch in packs.Chunk(PacksBetweenLockChecks))
        {
            // The lock keeps out a repair, which would index these packs again.
            await held.EnsureHeldAsync(token);
            await Parallel.ForEachAsync(batch, parallel, RemoveAsync);
        }

        async ValueTask RemoveAsync(BlobId pack, CancellationToken going)
        {
            await vault.Backend.RemoveAsync(new(VaultFileKind.Pack, pack.ToString()), going);
            progress?.Report(new(stage, Interlocked.Increment(ref done), packs.Count));
        }
    }
}
