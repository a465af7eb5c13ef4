using Holdfast.Agent.Declarations;
using Holdfast.Cluster.Roles;
using Holdfast.Configuration;
using Holdfast.Contracts.Nodes;
using Holdfast.Workers.Recoveries.InstantRestores;

namespace Holdfast.Workers.Tests.Recoveries;

[Tier(Tier.Quick), Area(Area.Postgres)]
public sealed class RoleRestorePlannerTests
{
    private const string Disk = "data: { type: disk, device: /dev/sdb, target: /srv/orders }";

    [Fact]
    public void A_new_role_gets_a_valid_restore_and_a_server_that_listens_only_on_its_address()
    {
        var empty = RoleRestorePlanner.NewRole(new("orders"), "/dev/sdb", "/srv/orders", "lease", "10.0.0.5/24");

        var role = RoleRestorePlanner.Add(empty, Restore());

        Assert.Equal(["data:", "address:", "restore:data", "database:restore,address"], Dependencies(role));
        Assert.Contains("listen_addresses=10.0.0.5", role.Resources[^1].Properties["command"].Items!);
        Assert.Empty(DeclarationReader.Check(DeclarationWriter.Write(role), "role", (_, _) => []).Problems);
    }

    [Fact]
    public void A_copy_without_an_address_opens_no_port()
    {
        var role = RoleRestorePlanner.Add(Role(Disk), Restore());

        Assert.Contains("listen_addresses=", role.Resources[^1].Properties["command"].Items!);
    }

    [Theory]
    [InlineData("command: [/bin/postgres, -D, /srv/orders/db]")]
    [InlineData("command: [/bin/postgres, -D/srv/orders/db/]")]
    [InlineData("command: [/bin/sh, -c, 'exec postgres -D /srv/orders/db -p 1']")]
    [InlineData("command: [/bin/postgres], environment: { PGDATA: /srv/orders/db }")]
    public void An_existing_server_waits_for_the_restore_and_its_neighbours_do_not(string properties)
    {
        var before = Role(
            Disk,
            $"server: {{ type: process, depends-on: [data], {properties} }}",
            "other: { type: process, depends-on: [data], command: [/bin/x, /srv/orders/db2, /old/srv/orders/db] }"
        );

        var role = RoleRestorePlanner.Add(before, Restore());

        Assert.Equal(["data:", "server:data,restore", "other:data", "restore:data"], Dependencies(role));
    }

    [Theory]
    [InlineData("/srv")]
    [InlineData("/srv/orders-2/db")]
    public void A_target_that_would_not_fail_over_is_refused(string target) =>
        AssertRefused("role.no-disk", Role(Disk), Restore(target));

    [Fact]
    public void A_tablespace_that_would_not_fail_over_is_refused() =>
        AssertRefused("role.no-disk", Role(Disk), Restore() with { OtherTargets = ["/fast/orders"] });

    [Fact]
    public void A_second_restore_into_the_same_directory_is_refused() =>
        AssertRefused("role.restore-exists", RoleRestorePlanner.Add(Role(Disk), Restore()), Restore());

    [Fact]
    public void A_postgresql_service_is_refused_because_its_directory_is_unknown() =>
        AssertRefused("role.has-server", Role(Disk, "db: { type: service, service: postgresql@15-main }"), Restore());

    [Fact]
    public void The_mount_point_of_the_disk_is_refused_as_a_target() =>
        AssertRefused("role.target-is-disk", Role(Disk), Restore("/srv/orders"));

    [Theory]
    [InlineData(PlacementPhase.Assigned, DesiredState.Online, "online", null)]
    [InlineData(PlacementPhase.Assigned, DesiredState.Online, "offline", "role.disk-offline")]
    [InlineData(PlacementPhase.Releasing, DesiredState.Offline, "online", "role.disk-offline")]
    [InlineData(PlacementPhase.Failed, DesiredState.Online, "online", "role.disk-offline")]
    public void The_disk_must_be_online(PlacementPhase phase, DesiredState desired, string disk, string? code)
    {
        var status = new RoleSummary("orders", "a", "1", phase, "", "", desired, "", [new("data", "disk", disk, "")]);

        var error = Record.Exception(() => RoleRestorePlanner.RequireMounted(Role(Disk), Restore(), status));

        Assert.Equal(code, ((HoldfastException?)error)?.Code);
    }

    private static void AssertRefused(string code, RoleSpec role, RoleRestore restore) =>
        Assert.Equal(code, Assert.Throws<HoldfastException>(() => RoleRestorePlanner.Add(role, restore)).Code);

    private static IEnumerable<string> Dependencies(RoleSpec role) =>
        role.Resources.Select(resource => $"{resource.Name}:{string.Join(',', resource.DependsOn)}");

    private static RoleSpec Role(params string[] resources)
    {
        var yaml = $"roles: {{ orders: {{ resources: {{ {string.Join(", ", resources)} }} }} }}";
        var declaration = DeclarationReader.Read(yaml, "role", nodes: null);
        declaration.ThrowIfInvalid();
        return declaration.Roles[0];
    }

    private static RoleRestore Restore(string target = "/srv/orders/db") =>
        new(
            target,
            new Dictionary<string, PropertyValue>
            {
                ["target"] = PropertyValue.Of(target),
                ["database"] = PropertyValue.Of("orders"),
                ["vault"] = PropertyValue.Of("/srv/vault"),
                ["password-file"] = PropertyValue.Of("/etc/vault.password"),
            }
        )
        {
            Server = new("/usr/lib/postgresql/15/bin", "postgres", "postgres", "5432") { IsCopy = true },
        };
}
