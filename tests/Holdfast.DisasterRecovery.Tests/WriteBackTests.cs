using System.Collections.Immutable;
using Holdfast.Agent.Declarations;
using Holdfast.Agent.Roles;
using Holdfast.Cluster.Roles;
using Holdfast.Cluster.Settings;
using Holdfast.Cluster.Upgrades;
using Holdfast.Store;
using Holdfast.Store.Backup;
using Holdfast.Store.Registry;
using static Holdfast.Cluster.Roles.WriteBackRules;

namespace Holdfast.DisasterRecovery.Tests;

/// <summary>The hold on a role, and everything that could lift it by accident.</summary>
[Tier(Tier.Quick), Area(Area.Disaster)]
public sealed class WriteBackTests
{
    private const string Yaml = """
        roles:
          db:
            desired: online
            resources:
              login: { type: process, command: [/bin/login] }
              disk: { type: disk, device: /dev/sdb, target: /srv/db, depends-on: [login] }
              service: { type: process, command: [/bin/service] }
        """;

    private static readonly WriteBackOrder Order = new(
        "disk",
        "/vault",
        "/key",
        new('a', 64),
        "/srv/db",
        "/dev/sdb",
        1
    );
    private static readonly WriteBackOrder Other = Order with { Snapshot = new('b', 64) };
    private static readonly RoleSpec Running = DeclarationReader.Read(Yaml, "test", null).Roles[0];
    private static readonly RoleSpec Reserved = Reserve(Running, Order, isFree: false);
    private static readonly RoleSpec Writing = BeginAttempt(Start(Reserved, Order, isFree: true, 1), Order, 1);
    private static readonly RoleSpec Failed = EndAttempt(Writing, 1, "The disk is full.");
    private static readonly RoleSpec Written = EndAttempt(Writing, 1, null);

    [Fact]
    public void A_role_ends_as_it_began_and_repeated_requests_change_nothing()
    {
        Assert.Equal(Running, Release(Written, isFree: true, force: false));
        Assert.Equal(Written, Start(Reserve(Written, Order, isFree: true), Order, isFree: true, 1));
        Assert.Equal(Written, BeginAttempt(Written, Order, 1));

        var stopped = Running with { Desired = DesiredState.Offline };
        Assert.Equal(stopped, Release(Reserve(stopped, Order, isFree: true), isFree: true, force: false));
    }

    [Fact]
    public void The_hold_begins_to_write_and_ends_only_while_no_node_owns_the_role()
    {
        Refused("role.not-stopped", () => Start(Reserved, Order, isFree: false, 1));
        Refused("role.not-stopped", () => Release(Written, isFree: false, force: true));
        Refused("role.recovering", () => Reserve(Writing, Other, isFree: false));
    }

    [Fact]
    public void A_half_written_disk_is_released_only_by_force_and_its_role_stays_stopped()
    {
        Refused("role.recovering", () => Release(Failed, isFree: true, force: false));
        Refused("role.recovering", () => Release(Reserve(Failed, Other, isFree: true), isFree: true, force: false));
        Refused("role.recovering", () => Reserve(Failed, Order with { Disk = "other" }, isFree: true));

        Assert.Equal(DesiredState.Offline, Release(Failed, isFree: true, force: true).Desired);
    }

    [Fact]
    public void A_former_owner_cannot_report_success_once_another_attempt_has_begun()
    {
        var second = BeginAttempt(Writing, Order, 1);

        Assert.Equal(second, EndAttempt(second, 1, null));
    }

    [Fact]
    public void A_stale_recovery_writes_nothing()
    {
        Refused("recover.superseded", () => Start(Running, Order, isFree: true, 1));
        Refused("recover.superseded", () => Start(Reserved, Other, isFree: true, 1));
        Assert.Equal(Writing, BeginAttempt(Writing, Other, 1));
        Assert.Equal(WriteBackState.Failed, BeginAttempt(Writing, Order, generation: 2).WriteBack!.State);
    }

    [Fact]
    public void Only_the_disk_and_what_it_depends_on_start_during_a_write_back()
    {
        var (machine, first) = RoleMachine.For(Writing).On(new RoleInput.Begin(), default);
        var (_, second) = machine.On(new RoleInput.CameOnline(new("login")), default);

        Assert.Equal(
            [new RoleAction.Start(new("login")), new RoleAction.Start(new("disk"))],
            (RoleAction[])[.. first, .. second]
        );
    }

    [Fact]
    public void Applying_the_role_again_neither_lifts_the_hold_nor_starts_it() =>
        Assert.Equal(Failed, DeclarationReader.Read(Yaml, "test", null).Over(Failed, Running));

    [Fact]
    public void A_configuration_restore_neither_lifts_a_hold_nor_brings_one_back()
    {
        Assert.Empty(RestorePlan.Steps(BackUp(Running).Records, StoreOf(Failed)));

        var saved = RegistryJson.Decode(BackUp(Writing).Records["roles/db"], RegistryJson.Default.RoleSpec);
        Assert.Equal(Running with { Desired = DesiredState.Offline }, saved);
    }

    [Fact]
    public void A_hold_is_stored_and_needs_record_format_2()
    {
        Assert.Equal(
            Failed,
            RegistryJson.Decode(
                RegistryJson.Encode(Failed, RegistryJson.Default.RoleSpec),
                RegistryJson.Default.RoleSpec
            )
        );
        Refused("format.not-yet", () => RecordFormat.Require(Reserved, 1, "Role db"));
    }

    private static void Refused(string code, Action action) =>
        Assert.Equal(code, Assert.Throws<HoldfastException>(action).Code);

    private static ClusterBackup BackUp(RoleSpec role) =>
        ClusterBackup.Of(StoreOf(role), "a", DateTimeOffset.UnixEpoch);

    private static StoreView StoreOf(RoleSpec role)
    {
        var settings = new ClusterSettings
        {
            Id = "c1",
            Name = "office",
            Profile = "lan",
            Generation = 1,
        };
        StoreRecord[] records =
        [
            new("roles/db", RegistryJson.Encode(role, RegistryJson.Default.RoleSpec), 1),
            new(RegistryKeys.Settings, RegistryJson.Encode(settings, RegistryJson.Default.ClusterSettings), 1),
        ];
        return new(
            "store",
            1,
            records.ToImmutableSortedDictionary(record => record.Key, record => record, StringComparer.Ordinal)
        );
    }
}
