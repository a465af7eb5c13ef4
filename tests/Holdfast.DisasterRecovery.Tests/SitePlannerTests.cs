using System.Collections.Immutable;
using System.Net;
using Holdfast.Cluster.Nodes;
using Holdfast.Cluster.Planning;
using Holdfast.Cluster.Settings;
using Holdfast.Contracts.DisasterRecovery;
using Holdfast.DisasterRecovery.Drills;
using Holdfast.DisasterRecovery.Sites;
using Holdfast.Protection.Machines;
using Holdfast.Store.Backup;
using Holdfast.Store.Registry;
using Holdfast.Vault.Snapshots;

namespace Holdfast.DisasterRecovery.Tests;

[Tier(Tier.Quick), Area(Area.Disaster)]
public sealed class SitePlannerTests
{
    private static readonly RecoverySnapshot Manifest = new(
        new('f', 64),
        "configuration",
        "manifest",
        "h",
        DateTimeOffset.UnixEpoch,
        1
    );
    private static readonly NodeFacts A = Lost("a", 1),
        B = Lost("b", 2),
        C = Lost("c", 3);

    [Fact]
    public void A_site_starts_from_its_newest_voter_and_starts_the_cluster_last()
    {
        var plan = SitePlanner.Plan(Facts(A, B, C), Manifest, null);

        Assert.Empty(plan.Blockers);
        Assert.Equal(
            "boot:c boot:a boot:b store join settings start-cluster roles".Split(' '),
            new SiteScenario().StepsOf(plan).Select(step => step.Id)
        );
    }

    [Fact]
    public void A_plan_names_skipped_backups_and_what_a_guest_loses()
    {
        var machine = B.Backup!.Machine with
        {
            Devices = SampleMachines.Encrypted.Devices,
            Volumes = SampleMachines.Encrypted.Volumes,
        };
        var lost = B with { Backup = B.Backup with { Machine = machine }, SelectionWarnings = ["Skipped."] };

        var plan = NodesPlanner.Plan(Facts(Running(A), lost, C));

        Assert.Contains("Skipped.", plan.Warnings);
        Assert.Contains(plan.Warnings, one => one.StartsWith("Node b: Encryption is lost", StringComparison.Ordinal));
    }

    [Fact]
    public void A_bond_becomes_one_card_on_the_bridge_of_its_subnet()
    {
        var plan = NodesPlanner.Plan(Facts(Running(A), B, C));

        Assert.Equal(["52:54:00:00:00:02=br0", "52:54:00:00:01:02"], Guest.ListOf(plan)[0].Cards);
        Assert.Contains("Node b: interface eno3 (10.1.0.0/16) stays unconnected.", plan.Warnings);
    }

    [Theory]
    [InlineData("Answers", "b", "A machine responds at 10.0.0.2")]
    [InlineData("AddressTaken", "b", "A machine responds at 10.0.0.2")]
    [InlineData("Answers", "a", "Node b is running")]
    public void A_site_with_a_running_node_is_refused(string presence, string chosen, string expected)
    {
        var facts = Facts(A, B with { Presence = Enum.Parse<Presence>(presence) }, C);

        var plan = SitePlanner.Plan(facts with { Options = facts.Options with { Nodes = [chosen] } }, Manifest, null);

        Assert.Contains(plan.Blockers, blocker => blocker.StartsWith(expected, StringComparison.Ordinal));
    }

    [Fact]
    public void A_node_that_the_appliance_already_has_is_never_built_again()
    {
        Assert.Contains(
            "already has a virtual machine of node b",
            Blockers(Facts(Running(A), B with { HasGuest = true }, C))
        );
        Assert.Contains(
            "already has a virtual machine of node b",
            string.Concat(SitePlanner.Plan(Facts(A, Running(B) with { HasGuest = true }, C), Manifest, null).Blockers)
        );
    }

    [Fact]
    public void Quorum_is_restored_only_when_most_voters_are_lost()
    {
        var scenario = new NodesScenario();

        Assert.Equal("quorum", scenario.StepsOf(NodesPlanner.Plan(Facts(Running(A), B, C)))[0].Id);
        Assert.Equal("evict", scenario.StepsOf(NodesPlanner.Plan(Facts(Running(A), Running(B), C)))[0].Id);
        Assert.Equal("roles", scenario.StepsOf(NodesPlanner.Plan(Facts(Running(A), B, C)))[^1].Id);
        Assert.Contains("No voter responds", Blockers(Facts(A, B, C)));
    }

    [Fact]
    public void A_voter_that_is_only_stopped_is_not_evicted()
    {
        var stopped = C with { Presence = Presence.AddressTaken, Backup = null };

        Assert.Contains("Start Holdfast on node c", Blockers(Facts(Running(A), B, stopped)));
    }

    [Fact]
    public void What_the_appliance_lacks_blocks_the_plan()
    {
        var facts = Facts(Running(A), B, C);

        Assert.Equal("", Blockers(facts));
        Assert.Contains("--bridges eno1=BRIDGE", Blockers(facts with { Host = facts.Host with { Bridges = [] } }));
        Assert.Contains("of memory", Blockers(facts with { Host = facts.Host with { FreeMemory = 3L << 30 } }));
        Assert.Contains("free", Blockers(facts with { Host = facts.Host with { FreeBytes = 150 } }));
        Assert.Contains(
            "no bridge br9",
            Blockers(
                facts with
                {
                    Options = GuestOptions.Read(new Dictionary<string, string> { ["bridges"] = "eno1=br9" }),
                }
            )
        );
    }

    [Theory]
    [InlineData("memory", "1K")]
    [InlineData("cpus", "0")]
    [InlineData("disk-bus", "ide")]
    [InlineData("bridges", "br0")]
    [InlineData("bridges", "eno1=br0,eno1=br1")]
    public void Bad_options_are_refused(string name, string value) =>
        Assert.StartsWith(
            name,
            Assert
                .Throws<HoldfastException>(() => GuestOptions.Read(new Dictionary<string, string> { [name] = value }))
                .Message
        );

    [Fact]
    public void A_drill_uses_only_its_own_bridge_and_directory_and_an_address_that_the_nodes_reach()
    {
        var real = Facts(A, B, C);
        var facts = DrillPlanner.Isolate(
            real with
            {
                Host = real.Host with { Appliance = real.Host.Appliance with { Address = "192.0.2.1" } },
            }
        );

        var plan = DrillPlanner.Plan(SitePlanner.Plan(facts, Manifest, null), facts, "/srv/vault");

        Assert.Empty(plan.Blockers);
        Assert.Empty(plan.Overwrites);
        Assert.Equal("10.0.0.254", DrillPlanner.ApplianceOf(plan)!.Address);
        Assert.All(Guest.ListOf(plan), guest =>
            Assert.StartsWith("/srv/appliance/drills/office.work/", guest.Directory)
        );
        Assert.All(Guest.ListOf(plan).SelectMany(guest => guest.Cards), card => Assert.EndsWith("=drill0", card));
        Assert.Equal("drill", Assert.Single(new SiteScenario().StepsOf(plan)).Id);
        Assert.Equal("10.0.0.5", $"{GuestNetwork.FreeAddress(IPNetwork.Parse("10.0.0.0/29"), ["10.0.0.6"])}");
    }

    [Fact]
    public void A_drill_fails_if_a_role_is_not_online_at_its_end()
    {
        var plan = SitePlanner.Plan(Facts(A, B, C), Manifest, null);
        RoleResult[] online = [new("db", 40, null), new("web", 70, null)];

        var passed = DrillReport.Of(plan, DateTimeOffset.UnixEpoch.AddHours(5), online, null);
        var failed = passed with { Roles = [.. online, new("mail", 50, "failed")] };

        Assert.Equal((true, 70, 5 * 3600), (passed.Passed, passed.RtoSeconds, passed.RpoSeconds));
        Assert.Equal((false, null), (failed.Passed, failed.RtoSeconds));
    }

    [Fact]
    public void A_drill_that_tests_no_service_fails()
    {
        var plan = SitePlanner.Plan(Facts(A, B, C), Manifest, null);

        Assert.False(DrillReport.Of(plan, DateTimeOffset.UnixEpoch, [], null).Passed);
        Assert.False(DrillReport.Of(plan, DateTimeOffset.UnixEpoch, [new("management", 9, null)], null).Passed);
    }

    [Fact]
    public void A_site_recovery_fails_if_a_role_is_not_online()
    {
        RoleResult[] roles = [new("db", 40, null), new("mail", null, "failed (no disk)")];

        var error = Assert.Throws<HoldfastException>(() => RoleCheck.RequireOnline(roles));

        Assert.EndsWith("online: mail is failed (no disk).", error.Message);
    }

    [Fact]
    public void The_plan_names_the_volumes_and_interfaces_that_it_omits()
    {
        var spares = Enumerable
            .Range(10, 15)
            .Select(n => new MachineInterface($"eth{n}", $"52:54:00:00:02:{n}", true, []));
        var machine = A.Backup!.Machine with { Interfaces = [.. spares, .. A.Backup.Machine.Interfaces] };
        var facts = Facts(A with { Backup = A.Backup with { Machine = machine } });
        var cluster = facts.Cluster with { Volumes = [new("db", "data", "/dev/sdb", "/srv/db")] };

        var plan = SitePlanner.Plan(facts with { Cluster = cluster }, Manifest, null);

        Assert.Equal("52:54:00:00:00:01=br0", Guest.ListOf(plan)[0].Cards[0]);
        Assert.Equal(
            [
                "Node a: interface eno3 is omitted, because a virtual machine has at most 16 interfaces.",
                "db/data is not restored. Role db starts only if the nodes reach /dev/sdb.",
            ],
            plan.Warnings
        );
    }

    [Fact]
    public void A_volume_that_is_newer_than_the_manifest_is_named()
    {
        var cluster = Facts(A).Cluster with { Volumes = [new("db", "data", "/dev/sdb", "/srv/db")] };
        Snapshot[] snapshots =
        [
            Seen(-1, "a", "old/data"),
            Seen(1, "a", "db/data"),
            Seen(1, "a", "new/data"),
            Seen(1, "z", "foreign/data"),
        ];

        Assert.StartsWith(
            "new/data is not restored",
            Assert.Single(SitePlanner.NewerVolumes(cluster, Manifest.Time, snapshots))
        );

        static Snapshot Seen(int hour, string node, string volume) =>
            new()
            {
                Time = Manifest.Time.AddHours(hour),
                Tree = default,
                Facts = new() { Node = node, SharedVolumes = [volume] },
            };
    }

    [Fact]
    public void The_store_of_a_site_begins_stopped_and_without_fence_devices()
    {
        var settings = new ClusterSettings
        {
            Id = "c1",
            Name = "office",
            Profile = "wan",
            Generation = 1,
        };
        var node = new NodeRecord
        {
            Name = new("a"),
            Kind = NodeKind.Member,
            Voter = true,
            Address = "10.0.0.1",
            ApiPort = 7443,
            Intent = NodeIntent.Draining,
            CertificateFingerprint = "ab",
            Settings = new() { Power = "fence_ipmilan ip=10.0.0.7", Jobs = 3 },
        };
        var records = ImmutableSortedDictionary<string, ReadOnlyMemory<byte>>
            .Empty.Add(RegistryKeys.Settings, RegistryJson.Encode(settings, RegistryJson.Default.ClusterSettings))
            .Add("nodes/a", RegistryJson.Encode(node, RegistryJson.Default.NodeRecord));

        var seed = BackupFile
            .Read(RestoredSettings.ForSite(BackupFile.Write(new(settings, default, "a", "s", 1, records))))
            .Records;

        Assert.True(RegistryJson.Decode(seed[RegistryKeys.Settings], RegistryJson.Default.ClusterSettings).Stopped);
        Assert.Equal(
            node with
            {
                Intent = NodeIntent.Active,
                Settings = new() { Jobs = 3 },
            },
            RegistryJson.Decode(seed["nodes/a"], RegistryJson.Default.NodeRecord)
        );
    }

    private static string Blockers(GuestFacts facts) => string.Concat(NodesPlanner.Plan(facts).Blockers);

    private static NodeFacts Running(NodeFacts node) => node with { Presence = Presence.Answers };

    private static GuestFacts Facts(params NodeFacts[] nodes) =>
        new(
            new("office", "c1", [.. nodes.Select(one => one.Node)], []),
            ClusterView.Empty,
            nodes,
            new(
                new("appliance", "10.0.0.50", 8000, "/srv/appliance"),
                [new("br0", "", false, ["10.0.0.50/24"])],
                1000,
                8L << 30
            )
            {
                PasswordFile = "/etc/password",
            },
            GuestOptions.Read(new Dictionary<string, string>())
        );

    private static NodeFacts Lost(string name, int number)
    {
        var (address, mac) = ($"10.0.0.{number}", $"52:54:00:00:00:0{number}");
        var machine = new MachineDescription
        {
            Version = 1,
            Hostname = name,
            Architecture = "X64",
            Uefi = false,
            KernelRelease = "",
            KernelCommandLine = "",
            Node = new(name, "office", "c1", address, 7443) { EtcdDirectory = "/var/lib/holdfast/etcd" },
            Devices = [],
            Volumes = [],
            Excluded = [],
            SharedDisks = [],
            Interfaces =
            [
                new("bond0", mac, false, [$"{address}/24", "fe80::1%4/64"]),
                new("eno1", mac, true, []),
                new("eno2", mac, true, []),
                new("eno3", $"52:54:00:00:01:0{number}", true, [$"10.1.2.{number}/16"]),
            ],
        };
        var snapshot = new RecoverySnapshot(
            new(name[0], 64),
            name,
            "machine",
            name,
            DateTimeOffset.UnixEpoch.AddHours(number),
            100
        );
        return new(new(name, NodeKind.Member, true, address, 7443), Presence.Silent, new(snapshot, machine));
    }
}
