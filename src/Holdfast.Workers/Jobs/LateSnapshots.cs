using Holdfast.Contracts.Helpers.Jobs;
using Holdfast.Vault.Locks;
using Holdfast.Vault.Repository;
using Holdfast.Vault.Snapshots;

namespace Holdfast.Workers.Jobs;

/// <summary>
/// Snapshots that an attempt wrote when its run had gone on without it. The ledger names each: it had granted that name and then granted another. Nothing is ever concluded from a
/// snapshot being unknown, since the same vault may serve other jobs and other clusters.
/// </summary>
internal static class LateSnapshots
{
    /// <summary>Does the work of a run as if they were not there, and then removes those that are in the vault, but for one with a legal hold.</summary>
    /// <remarks>Not before the run has a snapshot of its own: until then a late one may be the last that there is of what the job protects.</remarks>
    /// <param name="vault">The vault, under a lock.</param>
    /// <param name="snapshots">All of the vault.</param>
    /// <param name="late">What the ledger says came late.</param>
    /// <param name="tell">Is told of each.</param>
    /// <param name="work">Does the work, given the other snapshots.</param>
    /// <param name="cancellationToken">Ends it.</param>
    public static async Task<WorkerMessage.Result> ReplaceAsync(
        VaultRepository vault, IReadOnlyList<Snapshot> snapshots, IReadOnlyCollection<string> late, Action<string> tell, Func<IReadOnlyList<Snapshot>, Task<WorkerMessage.Result>> work, CancellationToken cancellationToken)
    {
        if (late.Count == 0) return await work(snapshots);

        // Also one whose tags were changed since, by which it got another name.
        var found = snapshots.Where(snapshot => (late.Contains(snapshot.Id) || late.Contains(snapshot.LastingId)) && !snapshot.IsHeld()).ToList();
        var result = await work([.. snapshots.Except(found)]);
        if (!result.Completed || result.Snapshot is null) return result;

        foreach (var snapshot in found)
        {
            try
            {
                SnapshotPins.RequireUnpinned((await SnapshotPins.MarkAsync(vault, [snapshot], cancellationToken))[0]);
                await SnapshotFiles.RemoveAsync(vault, snapshot, cancellationToken);
                tell($"removed snapshot {snapshot.ShortId}, written by a superseded attempt");
            }
            catch (HoldfastException refused)
            {
                tell($"cannot remove snapshot {snapshot.ShortId}, written by a superseded attempt: {refused.Message}"); // A vault that only takes more, or that is away now. It harms nobody.
            }
        }

        return result;
    }
}
