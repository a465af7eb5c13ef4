using System.Collections.Immutable;
using Holdfast.Cluster.Migration;
using Holdfast.Cluster.Nodes;
using Holdfast.Cluster.Planning;
using Holdfast.Cluster.Roles;
using Holdfast.Cluster.Upgrades;
using static Holdfast.Cluster.Tests.Planning.Scene;

namespace Holdfast.Cluster.Tests.Planning;

[Tier(Tier.Quick), Area(Area.Volumes)]
public sealed class LiveMigrationTests
{
    private static readonly ResourceSpec Guest = new() { Name = new("guest"), Type = VirtualMachineRoles.ResourceType };
    private static readonly Scene Running = WithGuest(Of("a", "b", "c"), "vm", "a");
    private static readonly Scene Requested = Running.Committed(
        Planner.PlanMove(Running.View, Running.Seen, R("vm"), N("b"))
    );
    private static readonly long Id = Requested.PlacementOf("vm").Migration!.Id;
    private static readonly Epoch SourceEpoch = Running.PlacementOf("vm").Epoch;

    public static TheoryData<MigrationStage> PendingStages =>
        [MigrationStage.Requested, MigrationStage.Listening, MigrationStage.Received];

    [Theory]
    [MemberData(nameof(PendingStages))]
    public void The_source_owns_the_role_until_the_handover_and_the_target_waits(MigrationStage stage)
    {
        var scene = At(stage);
        var placement = scene.PlacementOf("vm");

        Assert.Equal(
            (PlacementPhase.Assigned, N("a"), SourceEpoch),
            (placement.Phase, placement.Owner!.Value, placement.Epoch)
        );
        scene.StaysAsItIs("vm");
        Assert.Equal(CopyFate.Keep, Fate(scene));
        Assert.False(MigrationRules.MayResume(placement, SourceEpoch, Id));
        Assert.False(MigrationRules.MayBoot(placement, SourceEpoch));
        Assert.Equal(stage == MigrationStage.Received, MigrationRules.HandOver(placement, Id, Noon) is not null);
        Assert.Contains("is migrating to b", RefusedMove(scene), StringComparison.Ordinal);
    }

    [Fact]
    public void The_copy_resumes_only_after_the_source_has_released_the_role()
    {
        var releasing = At(MigrationStage.HandedOver);
        releasing.StaysAsItIs("vm");
        Assert.Equal(CopyFate.Keep, Fate(releasing));
        Assert.False(MigrationRules.MayResume(releasing.PlacementOf("vm"), SourceEpoch, Id));
        Assert.False(MigrationRules.MayBoot(releasing.PlacementOf("vm"), SourceEpoch));
        Assert.Null(MigrationRules.Fail(releasing.PlacementOf("vm"), Id, "too late", Noon));

        var released = releasing.Released("vm");
        Assert.Equal(CopyFate.Keep, Fate(released));

        var assigned = released.Planned();
        Assert.Equal(
            (N("b"), ChangeKind.PlannedMove),
            (assigned.PlacementOf("vm").Owner!.Value, assigned.PlacementOf("vm").Kind)
        );
        Assert.Equal(CopyFate.Resume, Fate(assigned));
        Assert.False(MigrationRules.MayResume(assigned.PlacementOf("vm"), SourceEpoch, Id));
        Assert.Equal(CopyFate.Discard, MigrationRules.FateOfCopy(assigned.View, R("vm"), Id - 1, N("b"), 1));
        Assert.Equal(CopyFate.Discard, MigrationRules.FateOfCopy(assigned.View, R("vm"), Id, N("b"), 2));
    }

    [Theory]
    [MemberData(nameof(PendingStages))]
    public void A_target_that_is_lost_or_unavailable_fails_the_migration_and_the_guest_stays(MigrationStage stage)
    {
        var scene = At(stage);
        (Scene Scene, string Error)[] faults =
        [
            (scene.Lost("b"), "the lease of b ended"),
            (scene.Lease("b", lease => lease with { Incarnation = 2 }).Observed("b"), "the lease of b ended"),
            (scene.Node("b", NodeIntent.Draining), "b is being drained"),
            (
                scene.Role("vm", role => role with { PossibleOwners = [N("a"), N("c")] }),
                "b is no longer a possible owner"
            ),
            (scene.Role("vm", WithRestart), "the role's configuration changed"),
        ];
        foreach (var (fault, error) in faults)
        {
            var after = fault.Planned();
            var placement = after.PlacementOf("vm");

            Assert.Equal((MigrationStage.Failed, error), (placement.Migration!.Stage, placement.Migration.Error));
            Assert.EndsWith("It stays on a.", placement.History[0].Because.Sentence, StringComparison.Ordinal);
            Assert.True(MigrationRules.MayResume(placement, SourceEpoch, Id));
            Assert.Null(MigrationRules.HandOver(placement, Id, Noon));
            Assert.Equal(CopyFate.Discard, Fate(after));
        }
    }

    [Theory]
    [MemberData(nameof(PendingStages))]
    public void A_source_that_is_lost_before_the_handover_restarts_the_guest_even_on_the_target(MigrationStage stage)
    {
        var after = At(stage).Role("vm", role => role with { PreferredOwners = [N("b")] }).Lost("a").Planned();

        Assert.Equal(N("b"), after.PlacementOf("vm").Owner);
        Assert.Null(after.PlacementOf("vm").Migration);
        Assert.Equal(CopyFate.Discard, Fate(after));
    }

    [Fact]
    public void A_source_that_is_lost_after_the_handover_does_not_cost_the_guest() =>
        Assert.Equal(CopyFate.Resume, Fate(At(MigrationStage.HandedOver).Lost("a").Planned()));

    [Fact]
    public void A_copy_is_never_resumed_after_another_owner()
    {
        var elsewhere = At(MigrationStage.HandedOver).Released("vm").Node("b", NodeIntent.Paused).Planned();

        Assert.NotEqual(N("b"), elsewhere.PlacementOf("vm").Owner);
        Assert.Null(elsewhere.PlacementOf("vm").Migration);
        Assert.Equal(CopyFate.Discard, Fate(elsewhere));
    }

    [Fact]
    public void A_late_target_neither_fails_the_migration_nor_loses_the_guest()
    {
        At(MigrationStage.Listening).AfterMilliseconds(500, "a", "c").StaysAsItIs("vm");
        var late = At(MigrationStage.HandedOver).Released("vm").AfterMilliseconds(500, "a", "c");

        Assert.Equal("migration-target", late.WaitingOf("vm").Rule);
        Assert.Equal(CopyFate.Resume, Fate(late.Renewed("b").Planned()));
        Assert.Equal(N("a"), late.Lost("b").Decided("vm").Owner);
    }

    [Fact]
    public void A_paused_guest_does_not_wait_for_a_lower_start_tier()
    {
        var scene = At(MigrationStage.HandedOver).Released("vm").Role("vm", role => role with { StartTier = 1 });

        Assert.Equal(N("b"), scene.Role("base").OwnedBy("base", "c").Decided("vm").Owner);
    }

    [Fact]
    public void A_stop_discards_the_copy()
    {
        var stopping = At(MigrationStage.Received).Role("vm", Stopped).Planned();

        Assert.Equal(CopyFate.Discard, Fate(stopping));
        Assert.True(MigrationRules.MayResume(stopping.PlacementOf("vm"), SourceEpoch, Id));
        Assert.Equal(CopyFate.Discard, Fate(At(MigrationStage.HandedOver).Released("vm").Role("vm", Stopped)));

        static RoleSpec Stopped(RoleSpec role) => role with { Desired = DesiredState.Offline };
    }

    [Fact]
    public void A_drain_migrates_and_retries_another_target_after_a_minute()
    {
        var draining = Running.Node("a", NodeIntent.Draining).Planned();
        var first = draining.PlacementOf("vm").Migration!;
        Assert.Equal((N("b"), ChangeKind.Drain), (first.Target, first.Kind));

        var failed = draining.Place("vm", placement => MigrationRules.Fail(placement, first.Id, "no memory", Noon)!);
        Assert.Contains("failed (no memory)", failed.WaitingOf("vm").Sentence, StringComparison.Ordinal);

        var second = failed.After(TimeSpan.FromMinutes(1), "a", "b", "c").Decided("vm").Migration!;
        Assert.Equal(N("c"), second.Target);
        Assert.True(second.Id > first.Id);
        Assert.Equal(PlacementPhase.Releasing, failed.Role("vm", WithRestart).Decided("vm").Phase);
    }

    [Fact]
    public void Every_automatic_move_is_live()
    {
        var spread = Running.Role("vm", role => role with { Failback = new(FailbackPolicy.AtOnce) });
        (Scene Scene, ChangeKind Kind)[] moves =
        [
            (Running.Unwell("a"), ChangeKind.NodeUnhealthy),
            (spread.Role("vm", role => role with { PreferredOwners = [N("b")] }), ChangeKind.Failback),
            (spread.Role("heavy", role => role with { Weight = 5 }).OnlineOn("heavy", "a"), ChangeKind.LoadSpread),
            (
                Running
                    .Role("db")
                    .OnlineOn("db", "b")
                    .Role("vm", role => role with { Affinity = [new(R("db"), true)] }),
                ChangeKind.Affinity
            ),
        ];
        foreach (var (scene, kind) in moves)
        {
            var migration = scene.Decided("vm").Migration!;
            Assert.Equal((N("b"), kind), (migration.Target, migration.Kind));
            scene.Planned().StaysAsItIs("vm");
            scene
                .Planned()
                .Place("vm", placement => MigrationRules.Fail(placement, migration.Id, "no memory", Noon)!)
                .StaysAsItIs("vm");
        }
    }

    [Fact]
    public void A_guest_that_its_owner_has_not_reported_yet_is_not_restarted_by_a_move()
    {
        var arrived = At(MigrationStage.HandedOver).Released("vm").Planned();

        arrived.Node("b", NodeIntent.Draining).StaysAsItIs("vm");
        Assert.Contains("is starting its guest on b", RefusedMove(arrived), StringComparison.Ordinal);
    }

    [Fact]
    public void A_drain_spreads_guests_over_the_targets()
    {
        var scene = WithGuest(Running, "vm2", "a").Node("a", NodeIntent.Draining);

        Assert.Equal((N("b"), N("c")), (scene.Decided("vm").Migration!.Target, scene.Decided("vm2").Migration!.Target));
    }

    [Fact]
    public void The_target_is_reserved_against_a_role_with_anti_affinity()
    {
        var scene = Requested.Role("rival", role =>
            role with
            {
                PreferredOwners = [N("b")],
                AntiAffinity = [new(R("vm"), true)],
            }
        );

        Assert.Equal(N("c"), scene.Decided("rival").Owner);
    }

    [Fact]
    public void A_forecast_follows_the_migration() =>
        Assert.Equal((R("vm"), N("b")), Assert.Single(WhatIf.Reboot(Running.View, Running.Seen, N("a")).Moves));

    [Fact]
    public void Only_a_placement_with_a_migration_needs_the_second_record_format()
    {
        Assert.Null(SinceFormatAttribute.UsedBy(Running.PlacementOf("vm")));
        Assert.Equal((2, "migration"), SinceFormatAttribute.UsedBy(Requested.PlacementOf("vm")));
    }

    internal static Scene WithGuest(Scene scene, string name, string node)
    {
        scene = scene.Role(name, role => role with { Resources = [Guest] }).OnlineOn(name, node);
        var (status, revision) = scene.View.Statuses[R(name)];
        status = status with { Resources = [new(Guest.Name, OnlineState.Online, "running")] };
        return scene with
        {
            View = scene.View with { Statuses = scene.View.Statuses.SetItem(R(name), new(status, revision)) },
        };
    }

    private static RoleSpec WithRestart(RoleSpec role) =>
        role with
        {
            Resources =
            [
                Guest with
                {
                    Properties = ImmutableSortedDictionary<string, PropertyValue>.Empty.Add(
                        "migration",
                        PropertyValue.Of("restart")
                    ),
                },
            ],
        };

    private static Scene At(MigrationStage stage) =>
        stage switch
        {
            MigrationStage.Listening => Requested.Place("vm", placement => MigrationRules.Listen(placement, Id, 7800)!),
            MigrationStage.Received => At(MigrationStage.Listening)
                .Place("vm", placement => MigrationRules.Receive(placement, Id)!),
            MigrationStage.HandedOver => At(MigrationStage.Received)
                .Place("vm", placement => MigrationRules.HandOver(placement, Id, Noon)!),
            _ => Requested,
        };

    private static CopyFate Fate(Scene scene) => MigrationRules.FateOfCopy(scene.View, R("vm"), Id, N("b"), 1);

    private static string RefusedMove(Scene scene) =>
        Assert.Throws<HoldfastException>(() => Planner.PlanMove(scene.View, scene.Seen, R("vm"), N("c"))).Message;
}
