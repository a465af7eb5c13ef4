using Holdfast.Cluster.Nodes;
using Holdfast.Cluster.Planning;
using Holdfast.Cluster.ReplicatedDisks;
using Holdfast.Cluster.Settings;
using Holdfast.Contracts.DisasterRecovery;
using Holdfast.Contracts.Nodes;
using Holdfast.Contracts.ReplicatedDisks;
using Holdfast.DisasterRecovery.Rebuilds;
using Holdfast.DisasterRecovery.Storage;
using Holdfast.DisasterRecovery.Tests.Steps;

namespace Holdfast.DisasterRecovery.Tests;

/// <summary>What a failback and a rebuild plan for replicated disk <c>data</c>, which was on a and b.</summary>
[Tier(Tier.Quick), Area(Area.Disaster)]
public sealed class ReplicatedRecoveryTests
{
    private const string Device = "/dev/drbd/holdfast/data";

    private static readonly LayoutVolume Volume = new("db", "data", Device, "/srv/db") { Owners = ["x", "y"] };
    private static readonly ClusterLayout Layout = new(
        "office",
        "c1",
        [new("a", NodeKind.Member, true, "192.0.2.1", 1), new("b", NodeKind.Member, true, "fd00::2", 1)],
        [Volume, new("web", "disk", "/dev/sdc", "/srv/web")]
    )
    {
        RecordFormat = DiskRecords.ServingFormat,
    };

    private readonly FakeClusterClient _cluster = new(new());
    private readonly List<ReplicatedDisk> _disks = [];
    private readonly List<string> _created = [];

    public ReplicatedRecoveryTests()
    {
        _cluster.Query(DiskApi.List, _ => new ReplicatedDiskList(_disks));
        _cluster.Map(DiskApi.Create, (call, request) =>
        {
            if (request.Copies.Any(copy => copy.Device == "/dev/used"))
                throw new HoldfastException(ErrorKind.Conflict, "disk.unsuitable", "It holds data.", "Erase it.");
            if (!call.Target.Contains("dryRun=true", StringComparison.Ordinal))
                _created.Add(request.Name);
            return new Done("Done.");
        });
        _cluster.Map(DisasterRecoveryApi.InspectDisk, (_, request) =>
            new DiskFacts(request.Device, request.Device == "/dev/small" ? 32 << 20 : 1 << 30)
        );
    }

    [Theory]
    [InlineData("a b", "a b", null, 5, "iscsi://192.0.2.1:8900/")]
    [InlineData("a b", "b", null, 5, "iscsi://[fd00::2]:8900/")]
    [InlineData("b", "a b", null, 5, "iscsi://[fd00::2]:8900/")]
    [InlineData("a", "b", null, 5, "is down. Start it.")]
    [InlineData("x", "b", null, 5, "No possible owner")]
    [InlineData("a b", "a b", "web", 5, "Role web uses")]
    [InlineData("a b", "a b", null, 4, "cluster upgrade --finish")]
    public void A_failback_needs_an_unused_disk_and_an_owner_that_is_up(
        string owners,
        string up,
        string? user,
        int format,
        string expected
    )
    {
        var (export, problem) = DiskExport.Plan(
            Layout with
            {
                RecordFormat = format,
            },
            StoragePlannerTests.StandIn,
            Disk("a", "b") with
            {
                Role = user,
            },
            owners.Split(' '),
            up.Split(' ')
        );

        Assert.Contains(expected, export?.Url ?? problem);
    }

    [Fact]
    public async Task A_rebuild_plans_the_disk_with_its_former_settings_and_creates_nothing_yet()
    {
        var result = await SurveyAsync("db/data=x:/dev/small+y:/dev/sdb");

        Assert.Equal(
            [new("x", "/dev/small", Address: "10.9.1.1"), new("y", "/dev/sdb", Address: "10.0.1.2")],
            result!.Disk!.Request.Copies
        );
        Assert.Equal((7905, 1L << 20), (result.Disk.Request.Port, result.Disk.ResyncRate));
        Assert.All(result.Targets, target => Assert.Equal(DrbdLayout.UsableBytes(32 << 20), target.Disk.Bytes));
        Assert.Empty(_created);
    }

    [Fact]
    public async Task A_rebuild_does_not_advise_erasing_what_may_be_a_surviving_copy()
    {
        var result = await SurveyAsync("db/data=x:/dev/used+y:/dev/sdb");

        Assert.Null(result!.Disk);
        Assert.Contains("holdfast cluster restore", result.Problem);
        Assert.DoesNotContain("Erase", result.Problem);
    }

    [Fact]
    public async Task A_rebuild_uses_a_disk_that_exists_unless_other_devices_were_named()
    {
        _disks.Add(Disk("x", "y"));

        Assert.Null(await SurveyAsync(null));
        Assert.Null(await SurveyAsync("db/data=x:/dev/sdb+y:/dev/sdb"));
        Assert.Contains("already exists", (await SurveyAsync("db/data=x:/dev/sdb+y:/dev/sdc"))!.Problem);
    }

    [Fact]
    public async Task A_resumed_rebuild_takes_over_only_the_disk_that_it_planned()
    {
        var planned = (await SurveyAsync(null))!.Disk!;
        _cluster.Command(DiskApi.Schedule, (_, _) => { });
        _cluster.Command(DiskApi.SetRate, (_, _) => { });
        await planned.CreateAsync(_cluster, default);
        _disks.Add(Disk("x", "y"));
        await planned.CreateAsync(_cluster, default);
        _disks[0] = Disk("x", "z");

        var error = await Assert.ThrowsAsync<HoldfastException>(() => planned.CreateAsync(_cluster, default));

        Assert.Equal("recover.target-refused", error.Code);
        Assert.Equal(["data"], _created);
    }

    [Theory]
    [InlineData("db/data=x:/dev/sdb")]
    [InlineData("db/data=sdb")]
    [InlineData("web/disk=x:/dev/sdb+y:/dev/sdb")]
    public void Two_copies_are_accepted_only_for_a_replicated_disk(string devices) =>
        Assert.Throws<HoldfastException>(() => Options(devices).Devices());

    private static RebuildOptions Options(string? devices) =>
        new(devices is null ? new() : new Dictionary<string, string> { ["devices"] = devices }, Layout);

    private static ReplicatedDisk Disk(params string[] nodes) =>
        new(
            "data",
            Device,
            7900,
            DiskHealth.Healthy,
            null,
            null,
            [.. nodes.Select(node => new ReplicatedDiskCopy(node, "/dev/sdb", null, "", ReplicaState.Current, null))],
            [],
            null,
            null,
            0
        );

    private static DiskReplica Copy(string node, string address) =>
        new()
        {
            Node = new(node),
            Id = node,
            Device = "/dev/sdb",
            Address = address,
        };

    private Task<NewDiskSurvey.Result?> SurveyAsync(string? devices)
    {
        var lost = new DiskRecord
        {
            Name = "data",
            Port = 7905,
            Generation = 1,
            ResyncRate = 1 << 20,
            Copies = [Copy("a", "10.0.1.1"), Copy("b", "10.0.1.2")],
        };
        var former = ClusterView.Empty with
        {
            Settings = new ClusterSettings
            {
                Id = "c0",
                Name = "office",
                Profile = "wan",
                Generation = 1,
            },
            Disks = ClusterView.Empty.Disks.Add("data", new(lost, 1)),
        };
        var mapping = new RebuildMapping(
            ["x", "y"],
            new Dictionary<string, string> { ["a"] = "x", ["b"] = "y" },
            Options(devices).Devices(),
            new Dictionary<string, string> { ["10.0.1.1"] = "10.9.1.1" },
            "/vault",
            new("/vault", "/key"),
            new Dictionary<string, Dictionary<string, string>>(),
            IsRehearsal: false
        );
        return new NewDiskSurvey(_cluster, Layout, former, mapping, Options(devices).Copies()).GatherAsync(
            Volume,
            default
        );
    }
}
