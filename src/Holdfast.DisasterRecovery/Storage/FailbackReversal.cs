using Holdfast.Contracts;
using Holdfast.Contracts.DisasterRecovery;

namespace Holdfast.DisasterRecovery.Storage;

/// <summary>Takes one role's failback back, at any point before the clean-up (ADR 178).</summary>
/// <param name="volumes">The role's volumes in the plan.</param>
internal sealed class FailbackReversal(
    DisasterRecoveryContext context,
    ClusterRoles cluster,
    IFailbackDisks targets,
    IReadOnlyList<VolumeFailback> volumes
)
{
    private readonly List<VolumeFailback> _unused = [];

    private string Role => volumes[0].StandIn.Volume.Role;

    /// <param name="start">Whether the failback may have stopped a role that was set to online.</param>
    /// <returns>Sentences that say where the data is now.</returns>
    public async Task<List<string>> RunAsync(bool start, CancellationToken stop)
    {
        var device = (await cluster.ReadDiskAsync(volumes[0].StandIn.Volume, stop)).Disk.Device;
        if (device == volumes[0].Declared.Device || volumes.Any(one => StandInTarget.HasMoved(one.StandIn)))
            await cluster.StopAsync([Role], stop);

        // Read after the stop, so that no node can mount a new disk afterwards.
        var layout = await cluster.Api.CallAsync(DisasterRecoveryApi.GetLayout, stop);
        List<string> states = [];
        foreach (var one in volumes)
        {
            var isUnused = layout.Volumes.Any(volume => volume.Id == one.StandIn.Volume.Id && volume.IsUnused);
            states.Add(await ReturnAsync(one, isUnused, stop));
        }

        if (start)
            states.Add(await StartAsync(stop));

        // Last, because the logout from a stalled target is slow.
        foreach (var one in _unused)
            await targets.DetachAsync(context, one, stop);
        return states;
    }

    private async Task<string> ReturnAsync(VolumeFailback one, bool isUnused, CancellationToken stop)
    {
        var (standIn, target) = (one.StandIn, new StandInTarget(context, one.StandIn));
        var (id, device) = (standIn.Volume.Id, (await cluster.ReadDiskAsync(standIn.Volume, stop)).Disk.Device);
        var isWritten = device != standIn.Url && !isUnused;
        if (isWritten && (device != one.Declared.Device || !StandInTarget.HasMoved(standIn)))
            return $"The device of {id} was changed to {device}, and stays so. The appliance keeps its copy.";
        if (isWritten)
            target.Moved.OutdateOverlay();
        if (target.Moved.IsOverlayCurrent)
        {
            // Until its LUN has stopped, a write could still outdate the overlay.
            await new ClusterRoles(context.LocalAgent!, context).StopAsync([standIn.Name], stop);
            if (target.Moved.IsOverlayCurrent)
                await target.ReturnToOverlayAsync(stop);
        }

        var hasMoved = StandInTarget.HasMoved(standIn);
        if (!hasMoved)
            await target.StartAsync(stop);
        else if (await WhyNotServedAsync(one, isDeclared: device != standIn.Url, stop) is { } cause)
            return $"Only {one.Target} has the current data of {id}, and the appliance cannot serve it: {cause} "
                + $"Repair that disk. If it is lost, 'holdfast recover storage --volumes {id}' returns to the "
                + "appliance's copy from before the failback.";

        await cluster.DeclareAsync([(standIn.Volume, await target.OfferAsync(cluster, stop))], dryRun: false, stop);
        if (hasMoved)
        {
            await target.ResumeBackupsAsync(stop);
            return $"The appliance serves {id} again, from {one.Target}, because the role has written there. Do not "
                + "change that disk, and repeat the failback to it.";
        }

        await target.Mirror.CancelAsync(stop);
        await target.ResumeBackupsAsync(stop);
        _unused.Add(one);
        return $"The appliance serves {id} with every write, and {one.Target} is not a usable copy.";
    }

    private async Task<string?> WhyNotServedAsync(VolumeFailback one, bool isDeclared, CancellationToken stop)
    {
        if (one.Export is not null && isDeclared)
            return "a replicated disk has one user.";
        var target = new StandInTarget(context, one.StandIn);
        try
        {
            // An owner that failed may have left its reservation.
            _ = targets.TryClearReservation(await targets.AttachAsync(context, one, stop), Role);
            await target.StartAsync(stop);
            return null;
        }
        catch (HoldfastException error)
        {
            await target.StopAsync(stop);
            return error.Message;
        }
    }

    private async Task<string> StartAsync(CancellationToken stop)
    {
        try
        {
            await cluster.StartAndSettleAsync([Role], stop);
            return $"Role {Role} is online.";
        }
        catch (HoldfastException error) when (ClusterRoles.StartErrors.Contains(error.Code))
        {
            return $"{error.Message} {error.Hint}";
        }
    }
}
