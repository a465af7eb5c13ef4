using Holdfast.Cluster.ReplicatedDisks;
using Holdfast.Contracts.DisasterRecovery;
using Holdfast.Contracts.ReplicatedDisks;
using Holdfast.DisasterRecovery.Appliances;
using Holdfast.Linux.Iscsi;

namespace Holdfast.DisasterRecovery.Storage;

/// <summary>The temporary role through which a failback writes a replicated disk (ADR 175). Pure.</summary>
/// <param name="Url">Where the role serves the disk to the appliance.</param>
internal sealed record DiskExport(string Disk, string Role, string Node, string Url)
{
    private const int PortOffset = 1000;

    /// <summary>Chooses the node that serves the disk, or says why none can.</summary>
    /// <param name="owners">The possible owners of the volume's role.</param>
    /// <param name="upNodes">The nodes that are up.</param>
    public static (DiskExport? Export, string? Problem) Plan(
        ClusterLayout cluster,
        StandIn standIn,
        ReplicatedDisk disk,
        IReadOnlyCollection<string> owners,
        IReadOnlyCollection<string> upNodes
    )
    {
        var role = $"{standIn.Name}-failback";
        if (cluster.RecordFormat < DiskRecords.ServingFormat)
            return (null, "A failback to a replicated disk needs 'holdfast cluster upgrade --finish' first.");
        if (disk.Role is { } user && user != role)
            return (null, $"Role {user} uses replicated disk {disk.Name}. Correct --to.");
        var current = disk.Copies.Where(one => one.State == ReplicaState.Current && owners.Contains(one.Node)).ToList();
        if (current.Where(one => upNodes.Contains(one.Node)).MaxBy(one => one.Node == disk.Owner) is not { } copy)
            return (
                null,
                current is [var down, ..]
                    ? $"Node {down.Node}, which has a current copy of replicated disk {disk.Name}, is down. Start it."
                    : $"No possible owner of role {standIn.Volume.Role} has a current copy of replicated disk "
                        + $"{disk.Name}. See 'holdfast disk status {disk.Name}'. Only if its devices are lost, run "
                        + "'holdfast disk delete' and 'holdfast disk create'."
            );

        // The disk's own port is unique in the cluster, and does not change between two plans.
        var port = disk.Port + (disk.Port + PortOffset > ushort.MaxValue ? -PortOffset : PortOffset);
        var address = cluster.Nodes.First(node => node.Name == copy.Node).Address;
        return (new(disk.Name, role, copy.Node, $"{ServedLun.At(address, port, role)}"), null);
    }

    /// <param name="secret">The reference of a sealed CHAP secret.</param>
    public string Declare(string secret)
    {
        var target = ServedLun.Declare(IscsiLun.Parse(Url)!, secret, $"/run/holdfast-failback/{Role}.{Disk}");
        return Appliance.DeclareOn(Node, Role, "lun", target.Add("images", [DiskRecords.DevicePrefix + Disk]));
    }
}
