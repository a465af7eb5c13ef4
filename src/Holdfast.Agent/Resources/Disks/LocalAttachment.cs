namespace Holdfast.Agent.Resources.Disks;

/// <summary>A device or an image file that the node has without Holdfast's help.</summary>
internal sealed class LocalAttachment(ResourceContext context, string device) : IDiskAttachment
{
    public Task<string?> AttachAsync(CancellationToken cancellationToken) => Task.FromResult<string?>(null);

    public async Task<string?> FindAsync(CancellationToken cancellationToken) =>
        await BlockDevices.ListAsync(device, cancellationToken) is [_, ..] devices
            ? DiskClones.FindOwn(devices, context.Role.Name.Value, context.Warrant.Epoch)
                ?? throw ResourceFailure.Of(
                    "disk-ambiguous",
                    $"On node {context.Node}, {DiskClones.Describe(device, devices)}, and Holdfast cannot tell "
                        + "which of them has the role's current data.",
                    "Detach the clone, give it another UUID, or name the role's disk by a link in /dev/disk/by-id."
                )
            : null;

    public Task DetachAsync(CancellationToken cancellationToken) => Task.CompletedTask;
}
