using Holdfast.Cluster.Devices;
using Holdfast.Store;
using Holdfast.Store.Registry;

namespace Holdfast.Agent.Resources.DataIdentity;

// A replaced disk has the UUID of the current one, so the role's successions tell them apart (ADR 178).
internal sealed partial class DataGuard
{
    /// <exception cref="HoldfastException"><c>resource.data-different</c>.</exception>
    public void RequireCurrentDisk(DeviceClaim disk)
    {
        if (
            View.Roles.GetValueOrDefault(disk.Role).Value is not { } role
            || !SuccessionRules.IsOutdated(role, disk.Resource, disk.Device, disk.Id)
        )
            return;
        var current = role.SuccessionOf(disk.Resource) ?? role.Successions[0];
        throw ResourceFailure.Of(
            "data-different",
            $"Its data may be outdated. A recovery has moved the data to {current.Device}, and {disk.Device} on node "
                + $"{node} is a replaced disk or a copy. Attach and declare the current disk. To use this one "
                + $"instead, run 'holdfast resource accept-data {role.Name} {current.Resource}'."
        );
    }

    /// <summary>Returns once a successor's first mount is stored. A failback must know that it is in use.</summary>
    public async Task RecordMountAsync(DeviceClaim disk, bool isRestored, CancellationToken cancellationToken)
    {
        while (View is var view && view.Roles.TryGetValue(disk.Role, out var role))
        {
            var next = SuccessionRules.AfterMount(role.Value, disk.Resource, disk.Device, disk.Id, isRestored);
            if (next == role.Value)
                return;
            var key = RegistryKeys.Role(disk.Role);
            StoreWrite write = new(key, RegistryJson.Encode(next, RegistryJson.Default.RoleSpec));
            if (await TryCommitAsync(view, new([new(key, role.Revision)], [write]), cancellationToken))
                return;
            await Task.Delay(RetryDelay, time, cancellationToken);
        }
    }
}
