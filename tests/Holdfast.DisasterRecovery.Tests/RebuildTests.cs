using System.Collections.Immutable;
using Holdfast.Agent.Backups;
using Holdfast.Agent.Declarations;
using Holdfast.Agent.DisasterRecovery;
using Holdfast.Cluster.Data;
using Holdfast.Cluster.Nodes;
using Holdfast.Cluster.Planning;
using Holdfast.Cluster.Replication;
using Holdfast.Cluster.Roles;
using Holdfast.Cluster.Settings;
using Holdfast.Configuration;
using Holdfast.Contracts.DisasterRecovery;
using Holdfast.DisasterRecovery.Rebuilds;
using Holdfast.DisasterRecovery.Volumes;
using Holdfast.Protection.Databases;
using Holdfast.Store;
using Holdfast.Store.Backup;
using Holdfast.Store.Registry;
using Holdfast.Vault.Snapshots;

namespace Holdfast.DisasterRecovery.Tests;

[Tier(Tier.Quick), Area(Area.Disaster)]
public sealed partial class RebuildTests
{
    private const string Job = "kind: Job\nschedule: on-demand\nvault: /vault\npassword-file: /password";
    private const string Declaration = $$"""
        roles:
          orders:
            possible-owners: [a, b, c]
            resources:
              db: { type: postgresql, adopt: a }
              address: { type: ip-address, address: 10.0.0.1/24 }
          files:
            resources:
              disk: { type: disk, device: /dev/sdb, target: /srv/files }
          web:
            resources:
              app: { type: process, command: [serve, "10.0.0.1:80", 10.0.0.10] }
          fleet:
            possible-owners: [c]
            resources:
              server: { type: fleet-server, path: /srv/fleet, address: 10.0.0.3 }
        ---
        {{Job}}
        name: of-disk
        run: backup
        paths: [/srv/files]
        ---
        {{Job}}
        name: of-directory
        run: backup
        paths: [/var/www]
        placement: { with: web }
        ---
        {{Job}}
        name: prune
        run: prune
        keep: { within: 30d }
        """;

    private static readonly DateTimeOffset Noon = new(2026, 5, 1, 12, 0, 0, TimeSpan.Zero);
    private static readonly StoreView Empty = new("s", 1, ImmutableSortedDictionary<string, StoreRecord>.Empty);
    private static readonly ClusterBackup Backup = ReleasedBackup();
    private static readonly DiskFacts Blank = new("/dev/sdx", 1 << 30) { IsBlank = true };
    private static readonly ClusterLayout Former = ClusterLayouts.Of(Backup.ToView()) with
    {
        Nodes = [.. "abc".Select(name => new LayoutNode($"{name}", NodeKind.Member, true, "", 1))],
        RecordFormat = 3,
    };

    private static readonly RebuildMapping Mapping = new(
        ["x"],
        Map("a", "x"),
        Map("files/disk", "/dev/sdx"),
        Map("10.0.0.1", "10.9.0.1"),
        "/vault",
        new("/copy", "/key"),
        new Dictionary<string, Dictionary<string, string>> { ["orders"] = Map("replace-source", "on") },
        IsRehearsal: false
    );

    [Fact]
    public void Wherever_a_restore_is_interrupted_nothing_can_run_without_its_data()
    {
        for (var count = 0; count <= Steps(Backup, Empty).Count; count++)
        {
            var view = ViewOf(Restore(Backup, Empty, count));
            foreach (var role in view.Roles.Values.Select(role => role.Value))
            {
                var first = role.Resources[0];
                Assert.Equal(first.Type is "job" or "process", role.Desired == DesiredState.Online);
                Assert.Equal(first.Type is "job", view.Ledgers.GetValueOrDefault(role.Name).Value?.Hold is not null);
                Assert.Equal(
                    first.Type is "postgresql" or "fleet-server",
                    view.ExpectedData(role.Name, first) is not null
                );
            }
        }
    }

    [Fact]
    public void A_database_always_has_either_its_identity_or_a_backup_to_restore()
    {
        var rebuilt = Restore(new ConfigurationMapper(Mapping).Map(Backup, null), Restore(Backup, Empty));
        var (view, orders) = (ViewOf(rebuilt), Mapped("orders"));
        var database = orders.Resources[0] with { Properties = orders.Resources[0].Properties.Remove("restore") };

        Assert.Null(view.ExpectedDatabase(orders.Name));
        Assert.True(view.Roles[orders.Name].Value.Replication!.IsRestored);
        Assert.EndsWith(
            ".restore",
            Assert.Single(DatabaseChanges.Validate(orders, orders with { Resources = [database] }, view)).Path
        );
        Assert.Equal("42", Assert.Single(ViewOf(Restore(Backup, rebuilt)).ExpectedDatabase(orders.Name)!.Ids));
    }

    [Fact]
    public void A_new_device_need_not_have_the_file_system_of_the_lost_one()
    {
        var lost = Backup.ToView().Roles[new("files")].Value;
        var record = DataWrites.Put(DataRecords.Expect(lost.Name, lost.Resources[0], DataKind.FileSystem, "lost"));
        var backup = Backup with { Records = Backup.Records.Add(record.Key, record.Value!.Value) };

        var rebuilt = ViewOf(Restore(new ConfigurationMapper(Mapping).Map(backup, null), Empty));

        Assert.Null(rebuilt.ExpectedData(lost.Name, Mapped("files").Resources[0]));
    }

    [Fact]
    public void A_cluster_with_other_roles_refuses_the_backup() =>
        Assert.Equal(
            "restore.not-empty",
            Assert
                .Throws<HoldfastException>(() =>
                    RestoreTarget.RequireEmpty(
                        Backup,
                        Restore(new ConfigurationMapper(Mapping).Map(Backup, null), Empty)
                    )
                )
                .Code
        );

    [Theory]
    [InlineData("management", true)]
    [InlineData("web", false)]
    public void The_management_role_is_skipped_only_if_the_nodes_cannot_run_it(string role, bool isSkipped)
    {
        var backup = Backup with { Records = Backup.Records.Add("roles/management", "{}"u8.ToArray()) };

        var (kept, problems) = RestoreTarget.SkipUnusableManagement(backup, [new(role, "ip", "address", "No subnet.")]);

        Assert.Equal((isSkipped ? Backup : backup).Records.Keys, kept.Records.Keys);
        Assert.Equal(isSkipped, Assert.Single(problems).Message.Contains("not restored", StringComparison.Ordinal));
    }

    [Fact]
    public void Roles_get_the_new_nodes_devices_addresses_and_vault()
    {
        Assert.Equal("x", Assert.Single(Mapped("fleet").PossibleOwners).Value);
        Assert.Equal("/dev/sdx", Mapped("files").Resources[0].Text("device"));
        Assert.Equal("serve 10.9.0.1:80 10.0.0.10", Mapped("web").Resources[0].Properties["command"].ToString());
        Assert.Equal("/copy", Mapped("prune").Resources[0].Text("vault"));
        Assert.Equal(StandbyLossPolicy.Continue, Mapped("orders").Replication!.OnStandbyLoss);
        Assert.Empty(Mapped("orders").Resources[0].Properties["pg-hba"].Items!.Value);
    }

    [Theory]
    [InlineData("/second", "/copy", "/key")]
    [InlineData("/copy", "/vault", "/password")]
    public void Jobs_of_other_vaults_read_from_the_moved_vault(string target, string source, string password)
    {
        var role = Backup.ToView().Roles[new("prune")].Value;
        var keys = role.Resources[0].Properties.ToBuilder();
        keys["vault"] = PropertyValue.Of(target);
        keys["from-vault"] = PropertyValue.Of("/vault");
        keys["from-password-file"] = PropertyValue.Of("/password");
        keys["heal-from"] = PropertyValue.Of(["/third", "/vault"]);
        keys["heal-password-files"] = PropertyValue.Of(["/other", "/password"]);
        role = role with { Resources = [role.Resources[0] with { Properties = keys.ToImmutable() }] };

        var job = new RoleMapper(Mapping).Map(role).Resources[0];

        Assert.Equal((source, password), (job.Text("from-vault"), job.Text("from-password-file")));
        Assert.Equal($"/third {source}", job.Properties["heal-from"].ToString());
        Assert.Equal($"/other {password}", job.Properties["heal-password-files"].ToString());
    }

    [Fact]
    public void Named_nodes_are_mapped_first_and_then_equal_names() =>
        Assert.Equal(
            new Dictionary<string, string>
            {
                ["a"] = "y",
                ["b"] = "b",
                ["c"] = "a",
            },
            new RebuildOptions(Map("nodes", "c=a"), Former).Nodes(["a", "b", "y"])
        );

    [Theory]
    [InlineData("nodes", "a=x,b=x")]
    [InlineData("nodes", "a=z")]
    [InlineData("nodes", "a")]
    [InlineData("devices", "files/disk=sdb")]
    [InlineData("addresses", "1=2")]
    public void An_invalid_mapping_is_refused(string option, string value)
    {
        var options = new RebuildOptions(Map(option, value), Former);
        Assert.StartsWith(
            option,
            Assert
                .Throws<HoldfastException>(() => (options.Nodes(["x"]), options.Devices(), options.Addresses()))
                .Message
        );
    }

    [Fact]
    public void Only_roles_and_backups_whose_data_is_restored_start()
    {
        var order = RebuildOrder.Of(RebuildPlanner.Plan(Facts(Blank, Mapping)));
        var skipping = RebuildOrder.Of(RebuildPlanner.Plan(Facts(Blank, Mapping) with { Skipped = ["files"] }));

        Assert.Equal(["orders", "files", "of-disk"], [.. order.StartFirst, .. order.StartNext, .. order.Backups]);
        Assert.Empty(skipping.StartNext.Concat(skipping.Backups));
    }

    [Theory]
    [InlineData(false, false, 1)]
    [InlineData(true, false, 0)]
    [InlineData(true, true, 1)]
    public void A_surviving_disk_is_erased_only_on_request_and_never_in_a_rehearsal(
        bool overwrite,
        bool rehearse,
        int blockers
    )
    {
        var survivor = Blank with { IsBlank = false, Content = "ext4", Uuid = "u" };
        Assert.Equal(
            blockers,
            RebuildPlanner.Plan(Facts(survivor, Mapping with { IsRehearsal = rehearse }, overwrite)).Blockers.Count
        );
    }

    [Fact]
    public void A_missing_package_blocks_the_restore_of_a_database() =>
        Assert.Contains(
            "install it",
            Assert.Single(
                RebuildPlanner
                    .Plan(Facts(Blank, Mapping) with { Problems = [new("orders", "db", "bin", "install it")] })
                    .Blockers
            )
        );

    [Fact]
    public void A_rehearsal_has_no_addresses_applications_jobs_or_alert_channels()
    {
        var backup = new ConfigurationMapper(Mapping with { IsRehearsal = true }).Map(Backup, null);
        var resources = backup.ToView().Roles.Values.SelectMany(role => role.Value.Resources);

        Assert.Equal(
            ["disk", "postgresql"],
            resources.Where(one => one.Desired == DesiredState.Online).Select(one => one.Type)
        );
        Assert.DoesNotContain("management/alert-channels", backup.Records.Keys);
    }

    [Fact]
    public void A_newer_database_of_the_same_name_is_used_only_if_it_is_the_upgrade_of_the_recorded_one()
    {
        var facts = new DatabaseFacts
        {
            Engine = "postgresql",
            Id = "42",
            Name = "orders",
            Type = DatabaseBackupType.Full,
        };
        DatabaseSnapshot own = new(SnapshotOf('a', -3), facts);
        DatabaseSnapshot upgrade = new(
            SnapshotOf('b', -2),
            facts with
            {
                Id = "43",
                Details = [new("replaces", "42")],
            }
        );
        DatabaseSnapshot other = new(SnapshotOf('c', -1), facts with { Id = "44" });

        var selected = DatabaseSurvey.SelectBase(new(Noon), [own, upgrade, other], ["orders"], "42");

        Assert.Equal(upgrade.Snapshot, selected.Snapshot);
        Assert.Contains("44", Assert.Single(selected.Warnings));
    }

    private static Dictionary<string, string> Map(string key, string value) => new() { [key] = value };

    private static RoleSpec Mapped(string role) => new RoleMapper(Mapping).Map(Backup.ToView().Roles[new(role)].Value);

    private static Snapshot SnapshotOf(char id, int hours) =>
        new()
        {
            Id = new(id, 64),
            Time = Noon.AddHours(hours),
            Tree = default,
            Paths = ["/dev/sdb"],
        };

    private static RebuildFacts Facts(DiskFacts target, RebuildMapping mapping, bool overwrite = false)
    {
        var roles = new ConfigurationMapper(mapping).Map(Backup, null).ToView().Roles.Values.Select(role => role.Value);
        var disk = new VolumeFacts(
            Former,
            Former.Volumes[0] with
            {
                Device = target.Path,
            },
            new("files", null, "", default, "", "", DesiredState.Online, "", []),
            new(Overwrite: overwrite)
        )
        {
            Declared = target,
            Targets = [("x", target)],
            Snapshot = SnapshotOf('d', -1),
            Content = new(IsImage: true, "/dev/sdb", 1 << 20),
            NodeVault = mapping.Vault,
        };
        return new(SnapshotOf('e', -1), Former, Backup.ToView(), mapping, [.. roles], "new")
        {
            Disks = [new([disk], "/copy")],
        };
    }

    private static List<RestoreStep> Steps(ClusterBackup backup, StoreView present)
    {
        var guards = new RestoreGuards(backup.ToView(), present, intoAnother: true);
        return [.. guards.AddTo(RestorePlan.Steps(guards.StopRoles(backup.Records), present, intoAnother: true), Noon)];
    }

    private static StoreView Restore(ClusterBackup backup, StoreView present, int steps = int.MaxValue) =>
        present with
        {
            Records = Steps(backup, present)
                .Take(steps)
                .Aggregate(present.Records, (records, step) =>
                    step.Value is { } value
                        ? records.SetItem(step.Key, new(step.Key, value, 1))
                        : records.Remove(step.Key)
                ),
        };

    private static ClusterView ViewOf(StoreView store) =>
        (
            Backup with
            {
                Records = store.Records.ToImmutableSortedDictionary(one => one.Key, one => one.Value.Value),
            }
        ).ToView();

    // Released builds wrote no data records.
    private static ClusterBackup ReleasedBackup(string yaml = Declaration)
    {
        var declared = DeclarationReader.Read(yaml, "test", null);
        declared.ThrowIfInvalid();
        var records = ImmutableSortedDictionary.CreateBuilder<string, ReadOnlyMemory<byte>>(StringComparer.Ordinal);
        foreach (var role in declared.Roles)
            records[RegistryKeys.Role(role.Name)] = RegistryJson.Encode(role, RegistryJson.Default.RoleSpec);
        var replication = new ReplicationRecord
        {
            SystemId = "42",
            Primary = new(new("a"), "copy"),
            Epoch = Epoch.None,
            Timeline = 1,
        };
        records["replication/orders"] = RegistryJson.Encode(replication, RegistryJson.Default.ReplicationRecord);
        records["management/alert-channels"] = "{}"u8.ToArray();
        var settings = new ClusterSettings
        {
            Id = "old",
            Name = "office",
            Profile = "lan",
            Generation = 1,
        };
        return new(settings, Noon, "a", "s", 1, records.ToImmutable());
    }
}
