using Holdfast.Contracts.DisasterRecovery;
using Holdfast.DisasterRecovery.Keys;
using Holdfast.DisasterRecovery.Manifests;

namespace Holdfast.DisasterRecovery.Storage;

/// <summary>Finds out whether a role still uses a stand-in.</summary>
internal static class StandInUse
{
    /// <summary>Asks the cluster. A scheduled job has no recovery key, and then goes by the manifests' layouts.</summary>
    /// <exception cref="HoldfastException">It is unknown.</exception>
    public static async Task<bool> IsAbandonedAsync(
        DisasterRecoveryContext context,
        StandIn standIn,
        CancellationToken stop
    )
    {
        try
        {
            var cluster = await context.ConnectAsync(standIn.ClusterId, stop);
            return !Uses(await cluster.CallAsync(DisasterRecoveryApi.GetLayout, stop));
        }
        catch (HoldfastException error) when (RecoveryKeyRing.IsLacking(error))
        {
            // A manifest without the stand-in may also be from before the switch to it.
            var manifests = (await context.SnapshotsAsync(stop))
                .Where(one => ManifestStore.ClusterOf(one)?.Id == standIn.ClusterId && one.Time > standIn.Snapshot.Time)
                .OrderByDescending(one => one.Time);
            foreach (var (index, snapshot) in manifests.Index())
            {
                if (Uses((await ManifestStore.ReadAsync(context.Vault, snapshot, stop)).Layout))
                    return index > 0;
            }

            throw;
        }

        bool Uses(ClusterLayout layout) => layout.Volumes.Any(volume => volume.Device == standIn.Url);
    }
}
