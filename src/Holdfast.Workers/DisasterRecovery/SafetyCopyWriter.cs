using Holdfast.Agent.Resources.Disks;
using Holdfast.Contracts.Helpers;
using Holdfast.Contracts.Helpers.DisasterRecovery;
using Holdfast.DisasterRecovery;
using Holdfast.Protection.Images;
using Holdfast.Vault.Locks;
using Holdfast.Vault.Snapshots;
using Holdfast.Workers.Vaults;

namespace Holdfast.Workers.DisasterRecovery;

/// <summary>The <see cref="WriteBackPhase.Save"/> phase: saves the disk that a write-back is about to erase.</summary>
internal static class SafetyCopyWriter
{
    public static async Task<Snapshot> SaveAsync(
        OpenedVault opened,
        WriteBackRequest request,
        ImageMeter meter,
        TimeProvider time,
        CancellationToken cancellationToken
    )
    {
        var order = request.Order;
        await VolumeWriter.RequireTargetAsync(order, 0, cancellationToken);
        var disk = await DiskInspector.InspectAsync(order.Device, cancellationToken);
        await using var held = await VaultLock.ShareAsync(opened.Repository, time, cancellationToken);
        return await held.WhileHeldAsync(
            async stop =>
            {
                var vault = await opened.LoadedAsync(stop);
                var snapshots = await opened.SnapshotsAsync(stop);
                var copy = new SafetyCopyRequest(order.Device, $"{request.Role}/{order.Disk}", disk.Content is not null)
                {
                    Cluster = request.Cluster,
                    Time = snapshots.FirstOrDefault(one => one.LastingId == request.EarlierSafetyCopy)?.Time,
                    Progress = meter,
                };
                return await SafetyCopies.SaveAsync(vault, held, copy, time, stop);
            },
            cancellationToken
        );
    }
}
