using System.Collections.Concurrent;
using Holdfast.Vault.Backends;
using Holdfast.Vault.Locks;
using Holdfast.Vault.Pruning;
using Holdfast.Vault.Repository;
using Holdfast.Vault.Snapshots;

namespace Holdfast.Vault.Appending;

/// <summary>A snapshot in the vault that has all files of some others.</summary>
public sealed record MergedSnapshot(Snapshot Whole, IReadOnlyList<Snapshot> Parts)
{
    /// <summary>Removes the parts that are not pinned, if their merged snapshot still exists.</summary>
    /// <remarks>It takes the exclusive lock, because a listing in progress could miss both.</remarks>
    public static async Task<MergeStatistics> RemovePartsAsync(
        VaultRepository vault,
        IReadOnlyList<MergedSnapshot> merged,
        TimeProvider time,
        CancellationToken cancellationToken
    )
    {
        var removals = merged.SelectMany(one => one.Parts, (one, part) => (one.Whole, Part: part));
        var removed = 0;
        Queue<(Snapshot Whole, Snapshot Part)[]> batches = new(removals.Chunk(vault.Locking.ChangesAtOnce));
        var turns = new ExclusiveTurns(vault, time);
        while (batches.Count > 0)
            await turns.RunAsync(TimeSpan.FromMinutes(Pruner.LeastPatienceMinutes), TurnAsync, cancellationToken);
        return new(removed, turns.Total, turns.Longest);

        async Task TurnAsync(VaultLock held, CancellationToken token)
        {
            var pinned = (await SnapshotPins.ListAsync(vault, token)).SelectMany(pin => pin.Snapshots).ToHashSet();
            ConcurrentDictionary<VaultFile, Task<long?>> lengths = [];
            await turns.DrainAsync(batches, held, RemoveAsync, token);

            async ValueTask RemoveAsync((Snapshot Whole, Snapshot Part) removal, CancellationToken stop)
            {
                var whole = new VaultFile(VaultFileKind.Snapshot, removal.Whole.Id);
                var length = await lengths.GetOrAdd(whole, file => vault.Backend.LengthAsync(file, token));
                if (length is null || pinned.Contains(removal.Part.LastingId))
                    return;
                await SnapshotFiles.RemoveAsync(vault, removal.Part, stop);
                Interlocked.Increment(ref removed);
            }
        }
    }
}
