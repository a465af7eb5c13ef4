using Holdfast.Blocks.VirtualMachines;
using Holdfast.Contracts.DisasterRecovery;
using Holdfast.DisasterRecovery.Sites;
using Holdfast.DisasterRecovery.Storage;

namespace Holdfast.DisasterRecovery.Tests;

[Tier(Tier.Quick), Area(Area.Disaster)]
public sealed class NodeFailbackTests : IDisposable
{
    private static readonly DiskFacts Disk = new("/dev/sdx", 100)
    {
        Wwid = "naa.1",
        Uuid = "ab-cd",
        StablePath = "/dev/disk/by-id/wwn-0x1",
    };

    private readonly TempDirectory _state = new("holdfast-failback-");

    private NodeFailback Failback =>
        new("b", "/d", new FailbackTarget("node-b", "Node b", Disk.Path, _state.Path), 100, Overwrite: true);

    [Theory]
    [InlineData("/dev/sdx", null, null)]
    [InlineData("/dev/disk/by-id/wwn-0x1", null, null)]
    [InlineData("/dev/disk/by-uuid/ab-cd", null, null)]
    [InlineData("UUID=AB-CD", null, null)]
    [InlineData("/dev/sdb", "naa.1", null)]
    [InlineData("/dev/sdb", "naa.2", "ab-cd")]
    public void A_node_never_fails_back_onto_a_shared_disk(string device, string? wwid, string? uuid) =>
        Assert.Contains("is the shared disk db/data", Assert.Single(BlockersBeside(device, wwid, uuid)));

    [Fact]
    public void A_disk_that_may_belong_to_a_role_is_refused()
    {
        var cluster = new ClusterLayout("office", "c1", [], [new("db", "data", "/dev/sdb", "/srv/db")]);

        Assert.Contains(
            "may be the disk of db/data",
            Assert.Single(NodeFailbackPlanner.Plan(cluster, Failback, Disk, null).Blockers)
        );
    }

    [Fact]
    public void Another_disk_is_accepted() => Assert.Empty(BlockersBeside("/dev/sdb", "naa.2", "ef-01"));

    [Fact]
    public void A_power_cut_fails_the_failback_once()
    {
        var steps = new NodeFailbackSteps(Failback);
        _state.CreateSubdirectory("recovery-data");
        new UncleanShutdownMarker(_state.Path).Set();

        Assert.Equal("recover.unclean-shutdown", Assert.Throws<HoldfastException>(steps.RequireCleanShutdown).Code);
        Assert.Null(Record.Exception(steps.RequireCleanShutdown));
    }

    public void Dispose() => _state.Dispose();

    private IReadOnlyList<string> BlockersBeside(string device, string? wwid, string? uuid)
    {
        var volume = new LayoutVolume("db", "data", device, "/srv/db")
        {
            Disk = new(device, 100) { Wwid = wwid, Uuid = uuid },
        };
        return NodeFailbackPlanner.Plan(new("office", "c1", [], [volume]), Failback, Disk, null).Blockers;
    }
}
