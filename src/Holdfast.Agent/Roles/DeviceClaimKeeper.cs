using Holdfast.Agent.Resources.Disks;
using Holdfast.Cluster.Devices;
using Holdfast.Cluster.Naming;
using Holdfast.Cluster.Planning;
using Holdfast.Configuration;
using Holdfast.Leash.Protocol;
using Holdfast.Store.Registry;

namespace Holdfast.Agent.Roles;

/// <summary>Removes the claims of disks that are no longer declared, and adds those that an older build mounted.</summary>
internal sealed class DeviceClaimKeeper(NodeName node, DeviceClaims claims, ClusterFeed feed, ILeash leash)
{
    /// <summary>Runs until cancelled.</summary>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        while (true)
        {
            var state = feed.Current;
            if (state is not null && feed.Trouble is null)
            {
                await RemoveUndeclaredAsync(state.View, cancellationToken);
                await AddMountedAsync(state.View, cancellationToken);
            }

            await feed.WaitForNewsAsync(state, cancellationToken);
        }
    }

    private async Task RemoveUndeclaredAsync(ClusterView view, CancellationToken cancellationToken)
    {
        foreach (var claim in view.DeviceClaims.Values.Select(stored => stored.Value))
        {
            if (view.DeclarationOf(claim) is not null)
                continue;
            var isUsed =
                view.Placements.GetValueOrDefault(claim.Role).Value is { IsFree: false } placement
                && (placement.Owner != node || await IsMountedAsync(claim.Unit(), cancellationToken));
            if (!isUsed)
                await claims.TryWriteAsync(view, claim, remove: true, cancellationToken);
        }
    }

    private async Task AddMountedAsync(ClusterView view, CancellationToken cancellationToken)
    {
        foreach (var (name, role) in view.Roles)
        {
            foreach (var disk in role.Value.Resources)
            {
                if (
                    disk.Type == DiskResourceType.TypeName
                    && view.Placements.GetValueOrDefault(name).Value is { IsFree: false } placement
                    && placement.Owner == node
                    && !view.DeviceClaims.ContainsKey($"{name}/{disk.Name}")
                    && await IsMountedAsync($"{name}/{disk.Name}", cancellationToken)
                    && disk.Text("device") is { } device
                    && await DeviceIdReader.FindAsync(device, cancellationToken) is { } id
                )
                    await claims.TryWriteAsync(
                        view,
                        new(name, disk.Name, device, id),
                        remove: false,
                        cancellationToken
                    );
            }
        }
    }

    private async Task<bool> IsMountedAsync(string unit, CancellationToken cancellationToken) =>
        (await leash.GetStateAsync(cancellationToken)).Units.Any(held => held.Unit == unit);
}
