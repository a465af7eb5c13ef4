using Holdfast.Agent.Resources.Disks;
using Holdfast.Leash.Protocol;

namespace Holdfast.DisasterRecovery.Storage;

internal sealed class FailbackDisks : IFailbackDisks
{
    public async Task<string> AttachAsync(
        DisasterRecoveryContext context,
        VolumeFailback volume,
        CancellationToken stop
    )
    {
        var device = (await new RepairedDisk(volume, context.Time).AttachAsync(stop)).Path;
        DiskInspector.DropCache(device); // A node may have written since the appliance last read it.
        return device;
    }

    public Task RequireAsync(string device, TargetDiskCheck check, CancellationToken stop) =>
        check.RequireAsync(device, stop);

    public bool TryClearReservation(string device, string role) => DiskReservation.TryClear(device, role);

    public Task DetachAsync(DisasterRecoveryContext context, VolumeFailback volume, CancellationToken stop) =>
        new RepairedDisk(volume, context.Time).DetachOrWarnAsync(context.Warn, stop);
}
