using Holdfast.Agent.Resources.Disks;
using Holdfast.Cluster.ReplicatedDisks;

namespace Holdfast.Agent.Resources.Drbd;

/// <summary>Promotes this node's copy of a replicated disk for a resource, and demotes it again.</summary>
internal sealed class ReplicaAttachment(ResourceContext context, string name, DiskTools tools) : IDiskAttachment
{
    private ReplicaKeeper? Keeper => context.Replicas?.Find(name);

    private string Device => DiskRecords.DevicePrefix + name;

    public async Task<string?> AttachAsync(CancellationToken cancellationToken)
    {
        var keeper = Keeper ?? throw LocalReplicas.NotCurrent(context.Node, name);
        try
        {
            await keeper.PromoteAsync(
                name,
                command => tools.RunDrbdAsync(command, cancellationToken),
                context.ReportWaiting,
                cancellationToken
            );
            return null;
        }
        finally
        {
            await tools.CloseAsync();
        }
    }

    public Task<string?> FindAsync(CancellationToken cancellationToken) =>
        Task.FromResult(File.Exists(Device) ? Device : null);

    public string? Check() =>
        Keeper?.Device.Read() is { HasData: false } ? $"neither copy of {Device} can be reached from this node" : null;

    public Task DetachAsync(CancellationToken cancellationToken) =>
        Keeper?.DemoteAsync(cancellationToken) ?? Task.CompletedTask;
}
