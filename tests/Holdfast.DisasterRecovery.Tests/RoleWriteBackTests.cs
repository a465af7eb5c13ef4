using System.Text;
using Holdfast.Agent.Declarations;
using Holdfast.Agent.Operations;
using Holdfast.Agent.Roles;
using Holdfast.Cluster.Roles;
using Holdfast.Cluster.Upgrades;
using Holdfast.Store.Registry;
using static Holdfast.Cluster.Roles.WriteBackRules;

namespace Holdfast.DisasterRecovery.Tests;

/// <summary>The hold of record format 3, which lists its disks.</summary>
[Tier(Tier.Quick), Area(Area.Disaster)]
public sealed class RoleWriteBackTests
{
    private const string Yaml = """
        roles:
          db:
            resources:
              data: { type: disk, device: /dev/sdb, target: /srv/db }
              wal: { type: disk, device: /dev/sdc, target: /srv/wal }
              service: { type: process, command: [/bin/service] }
        """;

    private static readonly WriteBackOrder Data = new("data", "/vault", "/key", new('a', 64), "/srv/db", "/dev/sdb", 1);
    private static readonly WriteBackOrder Wal = Data with { Disk = "wal", Path = "/srv/wal", Device = "/dev/sdc" };
    private static readonly WriteBackOrder Older = Data with { Snapshot = new('b', 64) };
    private static readonly SafetyCopy Copy = new(new('1', 64), "/vault");
    private static readonly SafetyCopy LateCopy = new(new('2', 64), "/vault");
    private static readonly RoleSpec Running = DeclarationReader.Read(Yaml, "test", null).Roles[0];
    private static readonly RoleSpec Reserved = Hold(Running, Data, Wal);
    private static readonly RoleSpec Prepared = Prepare(Prepare(Reserved, Data, Copy), Wal, Copy);
    private static readonly RoleSpec Writing = BeginAttempt(Start(Prepared, Data, isFree: true, 1), Data, 1);
    private static readonly RoleSpec Between = End(Writing, null);

    [Fact]
    public void No_disk_is_written_until_all_are_prepared()
    {
        var preparing = WriteBackRules.Prepare(Reserved, Data, isFree: true, 1);

        Assert.Equal(preparing, BeginAttempt(preparing, Data, 1));
        Assert.Equal(preparing, EndPreparation(preparing, preparing.WriteBack!.Attempt, copy: null, 1));
        Refused("role.recovering", () => Start(Prepare(Reserved, Data, Copy), Data, isFree: true, 1));
    }

    [Fact]
    public void The_role_is_released_between_two_disks_only_by_force_and_stays_stopped()
    {
        Refused("role.recovering", () => Release(Between, isFree: true, force: false));
        Refused("role.recovering", () => Release(Hold(Between, Wal), isFree: true, force: false));

        Assert.Equal(DesiredState.Offline, Release(Between, isFree: true, force: true).Desired);
        Assert.Equal(Running with { Recoveries = 1 }, Release(Write(Between, Wal), isFree: true, force: false));
        Assert.Equal(Running, Release(Prepared, isFree: true, force: false));
    }

    [Fact]
    public void No_service_starts_between_two_stages_or_disks()
    {
        foreach (var role in (RoleSpec[])[Prepared, Between, Hold(Between, Data, Wal)])
        {
            var (_, actions) = RoleMachine.For(role).On(new RoleInput.Begin(), default);

            Assert.DoesNotContain(new RoleAction.Start(new("service")), actions);
        }
    }

    [Fact]
    public void The_next_disk_begins_only_while_no_node_owns_the_role()
    {
        Refused("role.not-stopped", () => Start(Between, Wal, isFree: false, 1));
        Refused("role.not-stopped", () => Start(Writing, Wal, isFree: true, 1));
        Refused("role.recovering", () => Hold(Writing, Older, Wal));
    }

    [Fact]
    public void The_former_owner_of_one_disk_cannot_report_success_for_the_next()
    {
        var next = Start(Between, Wal, isFree: true, 1);

        Assert.Equal(next, EndAttempt(next, Writing.WriteBack!.Attempt, null));
    }

    [Fact]
    public void A_half_written_disk_never_becomes_or_replaces_the_safety_copy()
    {
        var unsaved = Reserve(Running, new RoleRecovery([new(Data)], 0, false), isFree: true);
        var unsavedWriting = BeginAttempt(Start(Prepare(unsaved, Data, null), Data, isFree: true, 1), Data, 1);

        Assert.Equal(Copy, CopyAfterTakeover(Writing));
        Assert.Null(CopyAfterTakeover(unsavedWriting));

        static SafetyCopy? CopyAfterTakeover(RoleSpec writing) =>
            Prepare(Hold(End(writing, "It failed."), Older, Wal), Older, LateCopy).WriteBack!.Find("data")!.SafetyCopy;
    }

    [Fact]
    public void A_takeover_must_include_the_half_written_disk() =>
        Refused("role.recovering", () => Hold(End(Writing, "It failed."), Wal));

    [Fact]
    public void A_role_that_is_to_stay_stopped_starts_only_if_nothing_was_written()
    {
        var prepared = Prepare(
            Reserve(Running, new RoleRecovery([new(Data)], 0, LeaveStopped: true), isFree: true),
            Data,
            null
        );

        Assert.Equal(DesiredState.Online, Release(prepared, isFree: true, force: false).Desired);
        Assert.Equal(DesiredState.Offline, Release(Write(prepared, Data), isFree: true, force: false).Desired);
    }

    [Fact]
    public void A_hold_of_record_format_2_is_taken_over_with_its_half_written_disk()
    {
        var released = End(
            BeginAttempt(Start(Reserve(Running, Data, isFree: true), Data, isFree: true, 1), Data, 1),
            "No."
        );

        var held = Hold(released, Data, Wal).WriteBack!;

        Assert.True(held.IsPartial());
        Assert.Equal([false, true], held.Disks!.Select(disk => disk.NeedsSafetyCopy()));
    }

    [Fact]
    public void Only_a_hold_with_disks_needs_record_format_3()
    {
        var old = Write(Reserve(Running, Data, isFree: true), Data);
        var stored = Encoding.UTF8.GetString(RegistryJson.Encode(old, RegistryJson.Default.RoleSpec).Span);

        RecordFormat.Require(old, 2, "Role db");
        RecordFormat.Require(Release(old, isFree: true, force: false), 2, "Role db");
        Assert.DoesNotMatch("disks|leaveStopped|recoveries", stored);
        Refused("format.not-yet", () => RecordFormat.Require(Reserved, 2, "Role db"));
        Assert.Equal(
            Between,
            RegistryJson.Decode(
                RegistryJson.Encode(Between, RegistryJson.Default.RoleSpec),
                RegistryJson.Default.RoleSpec
            )
        );
    }

    [Fact]
    public void Applying_the_role_again_keeps_its_count_of_recoveries() =>
        Assert.Equal(
            2,
            DeclarationReader.Read(Yaml, "test", null).Over(Running with { Recoveries = 2 }, Running).Recoveries
        );

    [Fact]
    public void Disks_with_a_service_between_them_are_not_written_together()
    {
        var yaml = Yaml.Replace("/srv/wal", "/srv/wal, depends-on: [service]", StringComparison.Ordinal)
            .Replace("[/bin/service]", "[/bin/service], depends-on: [data]", StringComparison.Ordinal);
        var role = DeclarationReader.Read(yaml, "test", null).Roles[0];

        Refused("recover.blocked", () => WriteBackOperations.RequireDisks(role, new([new(Data), new(Wal)], 0, false)));
    }

    private static RoleSpec Hold(RoleSpec role, params WriteBackOrder[] orders) =>
        Reserve(
            role,
            new RoleRecovery(
                [.. orders.Select(order => new WriteBackDisk(order) { WantsSafetyCopy = true })],
                0,
                false
            ),
            isFree: true
        );

    private static RoleSpec Prepare(RoleSpec role, WriteBackOrder order, SafetyCopy? copy)
    {
        var preparing = WriteBackRules.Prepare(role, order, isFree: true, 1);
        return EndPreparation(preparing, preparing.WriteBack!.Attempt, copy, 1);
    }

    private static RoleSpec Write(RoleSpec role, WriteBackOrder order) =>
        End(BeginAttempt(Start(role, order, isFree: true, 1), order, 1), null);

    private static RoleSpec End(RoleSpec role, string? error) => EndAttempt(role, role.WriteBack!.Attempt, error);

    private static void Refused(string code, Action action) =>
        Assert.Equal(code, Assert.Throws<HoldfastException>(action).Code);
}
