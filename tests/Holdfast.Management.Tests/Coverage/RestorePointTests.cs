using Holdfast.Contracts.Coverage;
using Holdfast.Management.Repository.Rows;
using static Holdfast.Contracts.Coverage.CoverageGap;
using static Holdfast.Management.Tests.Coverage.CoverageWorld;

namespace Holdfast.Management.Tests.Coverage;

[Tier(Tier.Quick), Area(Area.Management)]
public sealed class RestorePointTests
{
    private const string Disk = "disk:shop/data";
    private readonly CoverageWorld _world = new();

    [Fact]
    public void Everything_that_holds_data_is_listed_once_and_has_a_gap_without_a_backup()
    {
        _world.Resource("shop", "server", "process", "command=/usr/bin/postgres -D /srv/shop/pg");
        _world.Servers.AddRange([("a", new("postgresql", "/srv/shop/pg")), ("b", new("mariadb", "/var/lib/mysql"))]);
        _world.Resource("orders", "database", "postgresql");
        _world.Disk("vms", "disk", "/srv/vms");
        _world.Change("vms", role => role with { Volume = new(new("volume")) });
        _world.Resource("guest", "guest", "virtual-machine", "disks=/srv/vms/guest.raw");
        _world.Job("disk", "shop", Far, "run=backup", "paths=/srv/shop/");
        _world.Job("home", "a", Far, "run=backup", "paths=[/home,/data/docs]");
        _world.Job("image", "b", Far, "run=image", "path=/dev/sdc");
        _world.Syncs.Add(
            new()
            {
                Name = "docs",
                Rule = "mirror",
                Schedule = "monitor",
                State = default,
                Reason = "",
                Totals = null!,
                Failures = [],
                Endpoints =
                [
                    new()
                    {
                        Name = "office",
                        Kind = "node",
                        Node = "a",
                        Path = "/data/docs",
                        User = "root",
                    },
                ],
            }
        );

        var items = _world.Evaluate().Items;

        Assert.Equal(
            [
                "cluster:lab",
                "machine:a",
                "machine:b",
                "database:/var/lib/mysql@b",
                "database:orders",
                "database:shop",
                "directory:/home@a",
                Disk,
                "image:/dev/sdc@b",
                "sync-endpoint:docs/office",
                "vm:guest",
                "volume:vms",
            ],
            items.Select(item => item.Id)
        );
        Assert.All(items, item =>
            Assert.Equal((false, NoRestorePoint), (item.Protected, Assert.Single(item.Gaps).Kind))
        );
    }

    [Fact]
    public void The_newest_usable_snapshot_of_each_vault_is_a_copy()
    {
        _world.Vaults.Add(new("/data/vault", null) { ListedOn = ["a"] });
        _world.Snapshot(hoursAgo: 9, proof: new("completed", Now.AddHours(-8)));
        var far = _world.Snapshot(hoursAgo: 5, proof: new("failed", Now.AddHours(-4)));
        var near = _world.Snapshot(new() { Consistency = "crash" }, hoursAgo: 2, vault: "/data/vault");
        _world.Snapshot(hoursAgo: 1, inTrash: true);

        var item = _world[Disk];

        Assert.Equal([("/data/vault", near), ("far", far)], item.Copies.Select(copy => (copy.Vault, copy.Snapshot)));
        Assert.Equal(Now.AddHours(-2), item.RestorePoint);
        Assert.Equal(("crash", "failed", false), (item.Consistency, item.LastVerification?.State, item.Protected));
    }

    [Theory]
    [InlineData("is incomplete")]
    [InlineData("is in the trash")]
    [InlineData("was repaired")]
    [InlineData("is a safety copy")]
    [InlineData("is dated in the future")]
    [InlineData("belongs to another cluster")]
    public void A_snapshot_is_no_restore_point_if_it(string fault)
    {
        var facts = new CatalogFacts
        {
            Incomplete = fault == "is incomplete",
            Repaired = fault == "was repaired",
            SafetyCopy = fault == "is a safety copy",
            Cluster = fault == "belongs to another cluster" ? "2" : "1",
        };
        _world.Snapshot(
            facts,
            hoursAgo: fault == "is dated in the future" ? -1 : 1,
            inTrash: fault == "is in the trash"
        );

        var gap = Assert.Single(_world[Disk].Gaps);

        Assert.Equal(NoRestorePoint, gap.Kind);
        Assert.EndsWith($"{fault}.", gap.Reason);
    }

    [Fact]
    public void A_released_snapshot_without_cluster_or_consistency_counts_for_files()
    {
        _world.Snapshot(new());

        Assert.Equal((true, "unknown"), (_world[Disk].Protected, _world[Disk].Consistency));
    }

    [Theory]
    [InlineData(3, true)]
    [InlineData(1, false)]
    public void A_predecessors_snapshot_counts_only_from_before_the_restore(double hoursAgo, bool counts)
    {
        _world.Predecessors["2"] = Now.AddHours(-2);
        _world.Snapshot(new() { Cluster = "2" }, hoursAgo: hoursAgo);

        Assert.Equal(counts, _world[Disk].Protected);
    }

    [Fact]
    public void The_catalog_of_a_vault_that_could_not_be_listed_does_not_count()
    {
        _world.Snapshot();
        _world.Vaults[0] = _world.Vaults[0] with { Problem = "It did not answer." };

        Assert.Equal([NoRestorePoint], _world.GapsOf(Disk));
        Assert.Contains("vault far is unknown", Assert.Single(_world.Evaluate().Warnings));
    }

    [Fact]
    public void A_vault_that_a_check_found_damaged_does_not_count_and_is_not_suggested()
    {
        _world.Job("nightly", "shop", Far, "run=backup", "paths=/srv/shop");
        _world.Job("weekly", "a", Far, "run=check");
        _world.Snapshot();
        Assert.True(_world[Disk].Protected);

        var failed = Info("weekly").Last! with { Reason = "the vault is damaged: a pack is missing" };
        _world.Runs = job => job with { FailedCheck = job.Name == "weekly" ? failed : null };

        var gap = Assert.Single(_world[Disk].Gaps);
        Assert.EndsWith("is in a vault that job weekly found damaged.", gap.Reason);
        Assert.StartsWith("holdfast vault create backup ", gap.Command);
        Assert.EndsWith("a pack is missing", Assert.Single(_world.Evaluate().Warnings));
    }

    [Theory, InlineData("/dev/former", "1", true), InlineData("UUID=1", "2", false)]
    public void A_snapshot_counts_for_its_file_system_on_any_device(string device, string uuid, bool counts)
    {
        _world.Job("nightly", "shop", Far, "run=backup", "paths=/srv/shop");
        _world.Snapshot(new() { Devices = OfDisk(device), FileSystems = OfDisk(uuid) });

        Assert.Equal(counts, _world[Disk].Protected);

        static Dictionary<string, string> OfDisk(string value) => new() { ["shop/data"] = value };
    }

    [Theory]
    [InlineData("UUID=1", true)]
    [InlineData("UUID=2", false)]
    public void A_snapshot_counts_only_for_the_device_that_it_was_made_of(string device, bool counts)
    {
        _world.Job("nightly", "shop", Far, "run=backup", "paths=/srv/shop");
        _world.Snapshot(new() { Devices = new Dictionary<string, string> { ["shop/data"] = device } });

        Assert.Equal(counts, _world[Disk].Protected);
        Assert.All(_world[Disk].Gaps, gap => Assert.StartsWith("holdfast job run nightly ", gap.Command));
    }

    [Theory]
    [InlineData("crash", "/srv/shop/a.raw")]
    [InlineData("live", "/srv/shop/a.raw")]
    [InlineData("application", "/srv/shop/other.raw")]
    public void A_vm_is_not_in_a_snapshot_from_before_it_had_a_disk(string consistency, string captured)
    {
        _world.Resource("shop", "guest", "virtual-machine", "disks=[/srv/shop/b.raw,/srv/shop/a.raw]");
        _world.Job("nightly", "shop", Far, "run=backup", "paths=/srv/shop");
        var levels = new Dictionary<string, string> { [captured] = "application" };
        _world.Snapshot(new() { Consistency = consistency, PathConsistency = levels });

        var gap = Assert.Single(_world["vm:shop"].Gaps);

        Assert.EndsWith("has no record of /srv/shop/b.raw.", gap.Reason);
        Assert.StartsWith("holdfast job run nightly ", gap.Command);
    }

    [Fact]
    public void A_database_is_not_in_a_volume_snapshot_from_before_it_was_created()
    {
        _world.Resource("shop", "server", "process", "command=postgres -D /srv/shop/pg");
        _world.Snapshot(new() { Consistency = "crash", Volumes = ["shop/data"] });
        Assert.Equal([Disk], Protected());

        var levels = new Dictionary<string, string> { ["/srv/shop/pg"] = "crash" };
        _world.Snapshot(new() { Consistency = "crash", PathConsistency = levels });
        Assert.Equal(["database:shop", Disk], Protected());
    }

    [Fact]
    public void One_snapshot_of_a_role_protects_each_of_its_disks_and_no_others()
    {
        _world.Disk("shop", "wal", "/srv/wal");
        _world.Disk("other", "data", "/srv/other");
        _world.Snapshot(new() { Volumes = ["shop/data", "shop/wal"] }, ["/srv/shop", "/srv/wal"]);

        Assert.Equal(
            [Disk, "disk:shop/wal"],
            _world.Evaluate().Items.Where(item => item.Protected).Select(item => item.Id)
        );
    }

    [Theory]
    [InlineData("/srv/shop", false)]
    [InlineData("/srv/shop/part", true)]
    [InlineData("/srv/shop2", true)]
    [InlineData("/srv", true)]
    public void A_disk_is_not_in_a_backup_of_its_empty_mount_point_a_part_or_a_parent(string path, bool attached)
    {
        _world.Snapshot(paths: [path], attached: attached);

        Assert.Equal([NoRestorePoint], _world.GapsOf(Disk));
    }

    [Theory]
    [InlineData("/data", "a", "*.tmp", true)]
    [InlineData("/data/docs", "b", "*.tmp", false)]
    [InlineData("/", "a", "*.tmp", false)]
    [InlineData("/data", "a", "docs", false)]
    [InlineData("/data", "a", "/data/docs/*", false)]
    [InlineData("/data", "a", "/data/**/docs", false)]
    [InlineData("/data", "a", "/data", false)]
    public void A_directory_is_in_a_backup_of_its_file_system_on_its_node_unless_excluded(
        string path,
        string node,
        string exclude,
        bool counts
    )
    {
        _world.Job("docs", "a", Far, "run=backup", "paths=/data/docs");
        _world.Snapshot(new() { Excludes = [exclude] }, [path], node: node);

        Assert.Equal(counts, _world["directory:/data/docs@a"].Protected);
    }

    [Theory]
    [InlineData("*.TMP", "/data/docs/cache", true)]
    [InlineData("DOCS", "/data/other", false)]
    [InlineData("*.TMP", "/data/docs", false)]
    [InlineData("*.TMP", "/data", false)]
    public void Patterns_that_ignore_case_and_marker_files_exclude_a_directory_too(
        string pattern,
        string skipped,
        bool counts
    )
    {
        _world.Job("docs", "a", Far, "run=backup", "paths=/data/docs");
        _world.Snapshot(new() { ExcludesIgnoringCase = [pattern], SkippedPaths = [skipped] }, ["/data"], node: "a");

        Assert.Equal(counts, _world["directory:/data/docs@a"].Protected);
    }

    [Fact]
    public void A_machine_needs_all_its_volumes_and_the_cluster_its_own_manifest()
    {
        _world.Snapshot(paths: ["/"]);
        _world.Snapshot(paths: ["/holdfast-cluster/lab/2/manifest.json"]);
        _world.Snapshot(new() { Machine = true }, ["/"], node: "b");
        Assert.Equal(["machine:b"], Protected());

        _world.Snapshot(paths: ["/", "/data"]);
        _world.Snapshot(paths: ["/holdfast-cluster/lab/1/manifest.json"]);
        Assert.Equal(["cluster:lab", "machine:a", "machine:b"], Protected());
    }

    [Theory]
    [InlineData("live", false)]
    [InlineData("unknown", false)]
    [InlineData("crash", true)]
    [InlineData("application", true)]
    public void An_image_counts_for_a_database_or_vm_only_if_it_is_of_one_instant(string consistency, bool counts)
    {
        _world.Resource("shop", "server", "process", "command=[/usr/sbin/mariadbd,--datadir=/srv/shop/db]");
        _world.Resource("shop", "guest", "virtual-machine", "disks=[/srv/shop/a.raw,/srv/shop/b.raw]");
        _world.Snapshot(new() { Consistency = consistency, Volumes = ["shop/data"] }, ["/dev/sdc"]);

        string[] expected = counts ? ["database:shop", Disk, "vm:shop"] : [Disk];
        Assert.Equal(expected, Protected());
    }

    [Fact]
    public void A_snapshot_that_the_recovery_of_a_vm_rejected_counts_only_for_its_volume()
    {
        _world.Resource("shop", "guest", "virtual-machine", "disks=/srv/shop/a.raw");
        var levels = new Dictionary<string, string> { ["/srv/shop/a.raw"] = "crash" };
        foreach (var age in (int[])[5, 2])
            _world.Snapshot(
                new()
                {
                    Consistency = "live",
                    PathConsistency = levels,
                    Volumes = ["shop/data"],
                },
                hoursAgo: age
            );
        var now = CoverageWorld.Now;

        _world.Forks.Add(new(["vm:shop@volume:shop/data"], now.AddHours(-5)) { At = now.AddHours(-1) });

        Assert.Equal(now.AddHours(-5), Assert.Single(_world["vm:shop"].Copies).Time);
        Assert.Equal(now.AddHours(-2), Assert.Single(_world[Disk].Copies).Time);
    }

    [Fact]
    public void A_vm_that_qemu_captured_counts_beside_live_files_only_with_all_its_disks()
    {
        _world.Resource("shop", "guest", "virtual-machine", "disks=[/srv/shop/a.raw,/srv/shop/b.raw]");
        var levels = new Dictionary<string, string> { ["/srv/shop/a.raw"] = "application" };
        _world.Snapshot(new() { Consistency = "live", PathConsistency = levels });
        Assert.False(_world["vm:shop"].Protected);

        levels["/srv/shop/b.raw"] = "crash";
        Assert.Equal(
            (true, "crash", "live"),
            (_world["vm:shop"].Protected, _world["vm:shop"].Consistency, _world[Disk].Consistency)
        );
    }

    [Fact]
    public void An_instant_of_one_disk_does_not_protect_a_database_whose_role_has_two()
    {
        _world.Disk("shop", "wal", "/srv/wal");
        _world.Resource("shop", "server", "process", "command=postgres -D/srv/shop/pg");
        _world.Snapshot(new() { Consistency = "crash", Volumes = ["shop/data"] }, ["/dev/sdc"]);

        Assert.EndsWith("only some of the role's disks.", Assert.Single(_world["database:shop"].Gaps).Reason);
    }

    [Fact]
    public void A_database_backup_protects_the_database_but_not_the_rest_of_its_disk()
    {
        _world.Job("base", "shop", Far, "run=database", "database=sales", "data=/srv/shop/pg");
        _world.Snapshot(new() { DatabaseBackup = "full", Volumes = ["shop/data"] }, ["/stream"], host: "sales");

        Assert.Equal(["database:shop"], Protected());
    }

    [Fact]
    public void The_backup_of_another_database_does_not_count()
    {
        _world.Servers.Add(("a", new("postgresql", "/data")));
        _world.Job("base", "b", Far, "run=database", "database=sales", "data=/srv/pg");
        _world.Snapshot(new() { DatabaseBackup = "full" }, ["/data"], host: "sales", node: "a");

        Assert.Empty(Protected());
    }

    [Fact]
    public void A_new_database_does_not_inherit_the_backups_of_its_name()
    {
        _world.Resource("orders", "database", "postgresql");
        _world.Snapshot(new() { DatabaseBackup = "full", DatabaseId = "71" }, ["/pg"], host: "orders");
        _world.SystemIds["orders"] = "71";
        Assert.Empty(_world.GapsOf("database:orders"));

        _world.SystemIds["orders"] = "72";
        Assert.EndsWith("71, but orders now has 72.", Assert.Single(_world["database:orders"].Gaps).Reason);
    }

    [Fact]
    public void A_vault_that_counts_as_protection_shows_that_it_has_no_check()
    {
        _world.Snapshot();
        Assert.StartsWith("No job checks vault far", Assert.Single(_world.Evaluate().Notices));

        _world.Job("check", "shop", Far, "run=check");
        Assert.Empty(_world.Evaluate().Notices);
    }

    [Theory, InlineData(false), InlineData(true)]
    public void A_copy_of_a_database_is_held_to_the_rpo_of_its_log_only_if_it_gets_the_log(bool copiesLog)
    {
        string[] own = ["policy=gold", "thing=database:orders"];
        _world.Resource("orders", "database", "postgresql");
        _world.Policy("gold", TimeSpan.FromMinutes(15));
        _world.Policies[0] = _world.Policies[0] with { Copies = [new() { Vault = "far" }] };
        _world.Job("base", "orders", "/near", ["run=database", "role=orders", "schedule=every 24h", .. own]);
        _world.Job("wal", "orders", "/near", ["run=database", "role=orders", "type=log", .. own]);
        string[] copy = ["run=copy", "from-vault=/near", "from-password-file=/key", "from-host=orders", .. own];
        _world.Job(
            "copy",
            "orders",
            Far,
            ["schedule=every 1h", .. copy, .. copiesLog ? ["log-job=wal"] : Array.Empty<string>()]
        );
        _world.Snapshot(new() { DatabaseBackup = "full" }, ["/pg"], hoursAgo: 20, host: "orders");

        Assert.Equal(copiesLog, Assert.Single(_world["database:orders"].Copies).Stale);

        _world.Runs = job => job with { WalSaved = Now.AddMinutes(-30) };
        Assert.Empty(_world.GapsOf("database:orders"));
    }

    [Fact]
    public void Wal_backups_extend_only_a_base_backup_in_the_same_vault()
    {
        _world.Resource("orders", "database", "postgresql");
        _world.Policy("gold", TimeSpan.FromHours(1));
        _world.Job("base", "orders", Far, "run=database", "role=orders", "policy=gold");
        _world.Job("wal", "orders", "/other", "run=database", "role=orders", "type=log");
        _world.Runs = job => job with { WalSaved = Now.AddMinutes(-1) };
        _world.Snapshot(new() { DatabaseBackup = "log" }, ["/wal"], host: "orders");
        Assert.Equal([NoRestorePoint], _world.GapsOf("database:orders"));

        _world.Snapshot(new() { DatabaseBackup = "full" }, ["/pg"], hoursAgo: 20, host: "orders");
        Assert.Equal([RpoMissed], _world.GapsOf("database:orders"));

        _world.Job("wal2", "orders", Far, "run=database", "role=orders", "type=log");
        Assert.Empty(_world.GapsOf("database:orders"));
        Assert.Equal(Now.AddMinutes(-1), _world["database:orders"].RestorePoint);
    }

    [Fact]
    public void The_shortest_rpo_applies_and_a_safety_copy_does_not_meet_it()
    {
        _world.Policy("gold", TimeSpan.FromHours(2));
        _world.Policy("silver", TimeSpan.FromHours(24));
        _world.Job("gold-1", "shop", Far, "run=backup", "paths=/srv/shop", "policy=gold");
        _world.Job("silver-1", "shop", Far, "run=backup", "paths=/srv/shop", "policy=silver");
        _world.Snapshot(hoursAgo: 3);
        _world.Snapshot(new() { SafetyCopy = true });

        Assert.Equal(["gold", "silver"], _world[Disk].Policies);
        Assert.Equal(
            new CoverageGap(
                RpoMissed,
                "The newest usable restore point is 3 h old; the RPO is 2 h.",
                "holdfast job run gold-1 --wait --timeout 24h",
                Job: "gold-1"
            ),
            Assert.Single(_world[Disk].Gaps)
        );

        _world.Snapshot(hoursAgo: 2, host: "by-hand");
        Assert.True(_world[Disk].Protected);
    }

    private string[] Protected() => [.. _world.Evaluate().Items.Where(item => item.Protected).Select(item => item.Id)];
}
