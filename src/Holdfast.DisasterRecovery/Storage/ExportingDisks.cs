using Holdfast.Cluster.Roles;
using Holdfast.Contracts;
using Holdfast.Contracts.Nodes;

namespace Holdfast.DisasterRecovery.Storage;

/// <summary>Also runs the temporary role through which the appliance reaches a replicated disk.</summary>
internal sealed class ExportingDisks(IFailbackDisks disks, string clusterId) : IFailbackDisks
{
    public async Task<string> AttachAsync(
        DisasterRecoveryContext context,
        VolumeFailback volume,
        CancellationToken stop
    )
    {
        if (volume is { Export: { } export, StandIn: var standIn })
        {
            var cluster = await ClusterRoles.ConnectAsync(context, clusterId, stop);
            var roles = await cluster.Api.CallAsync(RoleApi.List, stop);
            if (
                !roles.Any(role =>
                    role.Name == export.Role && role is { State: "online", Desired: DesiredState.Online }
                )
            )
            {
                var secret = await cluster.SealAsync(standIn, StandInFiles.ReadSecret(standIn.SecretFile), stop);
                await cluster.ApplyAsync(export.Declare(secret), dryRun: false, stop);
                await cluster.StartAsync([export.Role], stop);
            }
        }

        return await disks.AttachAsync(context, volume, stop);
    }

    public Task RequireAsync(string device, TargetDiskCheck check, CancellationToken stop) =>
        disks.RequireAsync(device, check, stop);

    public bool TryClearReservation(string device, string role) => disks.TryClearReservation(device, role);

    public async Task DetachAsync(DisasterRecoveryContext context, VolumeFailback volume, CancellationToken stop)
    {
        await disks.DetachAsync(context, volume, stop);
        if (volume.Export is { } export)
            await (await ClusterRoles.ConnectAsync(context, clusterId, stop)).DeleteAsync([export.Role], stop);
    }
}
