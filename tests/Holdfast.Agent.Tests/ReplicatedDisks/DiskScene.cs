using Holdfast.Agent.Declarations;
using Holdfast.Cluster.ReplicatedDisks;
using Holdfast.Cluster.Roles;
using Holdfast.Cluster.Tests.Planning;

namespace Holdfast.Agent.Tests.ReplicatedDisks;

/// <summary>Nodes a, b and c. Disk <c>data</c> is on a and b, and role <c>files</c> mounts it on a.</summary>
internal static class DiskScene
{
    public static Scene With(ReplicaState a, ReplicaState b, string device = "/dev/drbd/holdfast/data")
    {
        var resource = new ResourceSpec { Name = new("disk"), Type = "disk" };
        resource = resource with { Properties = resource.Properties.Add("device", PropertyValue.Of(device)) };
        var scene = Scene
            .Of("a", "b", "c")
            .Role("files", role =>
                role with
                {
                    Resources = [resource],
                    NeedsConfirmedEnd = SpecCompiler.NeedsConfirmedEnd(resource),
                }
            )
            .OnlineOn("files", "a");
        var settings = scene.View.Settings! with { Format = DiskRecord.SinceFormat };
        var disk = new DiskRecord
        {
            Name = "data",
            Port = 7900,
            Generation = settings.Generation,
            SectorBytes = 512,
            Copies = [Copy("a", a), Copy("b", b)],
        };
        return scene with
        {
            View = scene.View with { Settings = settings, Disks = scene.View.Disks.Add("data", new(disk, 1)) },
        };
    }

    private static DiskReplica Copy(string node, ReplicaState state) =>
        new()
        {
            Node = new(node),
            Id = node,
            Device = "/dev/sdb",
            Address = $"fd00::{node}",
            State = state,
        };
}
