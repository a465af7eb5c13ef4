using Holdfast.Cluster.Fencing;
using Holdfast.Cluster.Leases;
using Holdfast.Cluster.Nodes;
using Holdfast.Cluster.Planning;
using Holdfast.Cluster.Roles;
using Holdfast.Cluster.Tests.Planning;
using static Holdfast.Cluster.Tests.Planning.Scene;

namespace Holdfast.Cluster.Tests.Fencing;

/// <summary>Who switches a lost node off, and when nobody does.</summary>
[Tier(Tier.Quick), Area(Area.Resources)]
public sealed class PowerFencingTests
{
    private static readonly Scene OrdersOnA = Of("a", "b", "c").Node("a", change: Switched)
        .Role("orders", s => s with { NeedsConfirmedEnd = true, FencedByPower = true }).OnlineOn("orders", "a");

    /// <summary>The lease of a is recorded as ended, and its time to come back by itself is over.</summary>
    private static readonly Scene AIsGone = Later(OrdersOnA.Lost("a").Planned().Observed("a"), PowerFencing.Patience);

    [Fact]
    public void A_lost_node_is_switched_off_by_one_of_the_others_and_its_role_goes_on()
    {
        var turn = Assert.Single(TurnsOf(AIsGone, "b"));

        Assert.Empty(TurnsOf(AIsGone, "c"));
        Assert.Equal((N("a"), new PowerCut(N("b"), 1, 1)), (turn.Node, turn.Next.PowerCut));
        Assert.Equal(AIsGone.View.Leases[N("a")].Revision, turn.JudgedRevision);
        Assert.Equal(PowerFencing.Rule, AIsGone.WaitingOf("orders").Rule);
        var off = AIsGone.Lease("a", _ => PowerFencing.After(turn.Next, trouble: null));
        Assert.Equal(N("b"), off.Decided("orders").Owner);
        Assert.Contains("b powered the machine off", string.Join('\n', off.Plan().Steps[0].Because.Evidence), StringComparison.Ordinal);
        Assert.Empty(TurnsOf(off, "b"));
    }

    [Fact]
    public void Silence_that_is_not_in_the_store_gives_no_right_to_act() // The majority's word: a node that is cut off sees everybody else as silent.
    {
        var cutOff = Later(OrdersOnA.Lost("a"), TimeSpan.FromHours(1));

        Assert.Empty(TurnsOf(cutOff, "b"));
    }

    [Fact]
    public void A_node_without_a_live_lease_does_not_act() => Assert.Empty(TurnsOf(AIsGone.After(TimeSpan.FromMinutes(1), "c"), "b"));

    [Fact]
    public void A_node_that_came_back_is_left_alone()
    {
        var back = AIsGone.Lease("a", l => l with { Incarnation = 2, State = LeaseState.Live }).Observed("a");

        Assert.Empty(TurnsOf(back, "b"));
        Assert.Empty(TurnsOf(Later(back.Lease("a", l => l with { State = LeaseState.Ended }).Observed("a"), TimeSpan.FromMinutes(1)), "b")); // The role was the first incarnation's.
    }

    [Fact]
    public void It_is_given_time_to_come_back_by_itself()
    {
        var ended = OrdersOnA.Lost("a").Planned().Observed("a");

        var plan = PowerFencing.Plan(ended.View, ended.Seen, N("b"));

        Assert.Empty(plan.Turns);
        Assert.Equal(PowerFencing.Patience, plan.LookAgainIn);
    }

    [Fact]
    public void Nobody_else_is_given_the_name_of_a_machine_that_a_role_waits_to_hear_of()
    {
        // A new machine of that name has the next incarnation, as the old one would when it came back with nothing left.
        var named = AIsGone.Lease("a", l => l with { Incarnation = 2, State = LeaseState.Live, BootId = "another" }).Observed("a");
        Assert.Equal(ChangeKind.NodeLost, named.Decided("orders").Kind);

        Assert.Equal(R("orders"), PowerFencing.WaitingToHearOf(OrdersOnA.View, N("a")));
        Assert.Equal(R("orders"), PowerFencing.WaitingToHearOf(AIsGone.View, N("a")));
        Assert.Null(PowerFencing.WaitingToHearOf(AIsGone.View, N("b")));
        Assert.Null(PowerFencing.WaitingToHearOf(AIsGone.Lease("a", l => l with { ConfirmedDown = true }).View, N("a")));
        Assert.Null(PowerFencing.WaitingToHearOf(AIsGone.Lease("a", l => l with { EndedClean = true }).View, N("a")));
        Assert.Null(PowerFencing.WaitingToHearOf(AIsGone.Role("orders", s => s with { NeedsConfirmedEnd = false }).View, N("a")));
    }

    public static TheoryData<string, Func<object, object>> Reasons => new()
    {
        { "its leash had ended everything", s => ((Scene)s).Lease("a", l => l with { EndedClean = true }) },
        { "an operator said that it is off", s => ((Scene)s).Lease("a", l => l with { ConfirmedDown = true }) },
        { "the store began anew", s => ((Scene)s).Lease("a", l => l with { Nonce = "" }) },
        { "the role wants an operator's word", s => ((Scene)s).Role("orders", r => r with { FencedByPower = false }) },
        { "the role is in maintenance", s => ((Scene)s).Role("orders", r => r with { Maintenance = new Maintenance { Since = Noon, Until = Noon.AddDays(1) } }) },
        { "the role shall be offline", s => ((Scene)s).Role("orders", r => r with { Desired = DesiredState.Offline }) },
        { "nobody else may have the role", s => ((Scene)s).Role("orders", r => r with { PossibleOwners = [N("a")] }) },
        { "it has no power switch", s => ((Scene)s).Node("a") },
    };

    [Theory]
    [MemberData(nameof(Reasons))]
    public void Nobody_is_switched_off_without_need(string because, Func<object, object> change)
    {
        var scene = Later(((Scene)change(AIsGone)).Observed("a"), TimeSpan.FromHours(1));

        Assert.True(TurnsOf(scene, "b").IsEmpty && TurnsOf(scene, "c").IsEmpty, because);
    }

    [Fact]
    public void What_one_cannot_switch_off_the_next_tries_after_a_pause_and_the_role_says_so()
    {
        var failed = AIsGone.Lease("a", _ => PowerFencing.After(TurnsOf(AIsGone, "b")[0].Next, "The switch does not answer.")).Observed("a");

        var because = failed.WaitingOf("orders");
        var later = Later(failed, TimeSpan.FromSeconds(5));

        Assert.Equal("unconfirmed-end", because.Rule); // Which is what alerts and people are told of.
        Assert.Contains("The switch does not answer", because.Sentence, StringComparison.Ordinal);
        Assert.Contains("holdfast node confirm-down a", because.Sentence, StringComparison.Ordinal);
        Assert.Empty(TurnsOf(failed, "c"));
        Assert.Empty(TurnsOf(later, "b"));
        var again = Assert.Single(TurnsOf(later, "c"));
        Assert.Equal((N("c"), 2, false), (again.Next.PowerCut!.By, again.Next.PowerCut.Attempt, again.Next.PowerCut.Ended));
        Assert.Equal(N("b"), Assert.Single(TurnsOf(Later(later, PowerFencing.Stagger), "b")).Next.PowerCut!.By); // Should c not do it.
        Assert.Equal(because.Sentence, later.Lease("a", _ => again.Next).WaitingOf("orders").Sentence); // Also while it is tried again: an alert would begin anew each time.
    }

    [Fact]
    public void Who_is_at_it_is_left_to_it_while_it_lives()
    {
        var begun = AIsGone.Lease("a", _ => TurnsOf(AIsGone, "b")[0].Next).Observed("a");
        var minute = Later(begun, TimeSpan.FromMinutes(1));
        var alone = Later(begun.Lost("b").Planned(), TimeSpan.FromSeconds(1));

        Assert.Empty(TurnsOf(minute, "c"));
        Assert.Contains("by b", minute.WaitingOf("orders").Sentence, StringComparison.Ordinal);
        Assert.Equal(N("c"), Assert.Single(TurnsOf(alone, "c")).Next.PowerCut!.By);
        Assert.Equal(2, Assert.Single(TurnsOf(begun, "b")).Next.PowerCut!.Attempt); // Its agent was restarted: what it was at, it begins anew.
    }

    [Fact]
    public void Without_a_switch_the_role_says_how_to_set_one_and_waits_for_a_word()
    {
        var because = AIsGone.Node("a").WaitingOf("orders");

        Assert.Equal("unconfirmed-end", because.Rule);
        Assert.Contains("holdfast node set a power=", because.Sentence, StringComparison.Ordinal);
        Assert.Contains("holdfast node confirm-down a", because.Sentence, StringComparison.Ordinal);
    }

    [Fact]
    public void What_if_knows_that_a_lost_node_is_switched_off()
    {
        Assert.Empty(WhatIf.NodesLost(OrdersOnA.View, OrdersOnA.Seen, N("a")).Waiting);
        Assert.Equal("unconfirmed-end", WhatIf.NodesLost(OrdersOnA.Node("a").View, OrdersOnA.Seen, N("a")).Waiting[R("orders")].Rule);
        Assert.Contains(Planner.Explain(OrdersOnA.View, OrdersOnA.Seen, R("orders")).WouldChange, sentence => sentence.Contains("after a is fenced", StringComparison.Ordinal));
    }

    [Fact]
    public void Every_switch_is_tried_by_one_other_node()
    {
        var all = Of("a", "b", "c").Node("a", change: Switched).Node("b", change: Switched).Node("c", change: Switched);

        Assert.Equal(["c", "a", "b"], new[] { "a", "b", "c" }.Select(by => Assert.Single(PowerFencing.TriedBy(all.View, all.Seen, N(by))).Value));
        var without = all.Lost("b");
        Assert.Equal(["c"], PowerFencing.TriedBy(without.View, without.Seen, N("a")).Select(node => node.Value));
        Assert.Equal(["a", "b"], PowerFencing.TriedBy(without.View, without.Seen, N("c")).Select(node => node.Value));
    }

    private static System.Collections.Immutable.ImmutableArray<PowerTurn> TurnsOf(Scene scene, string by) => PowerFencing.Plan(scene.View, scene.Seen, N(by)).Turns;

    private static NodeRecord Switched(NodeRecord node) => node with { Settings = new() { Power = "fence_dummy" } };

    private static Scene Later(Scene scene, TimeSpan time) =>
        scene.After(time, [.. scene.View.Leases.Values.Where(lease => lease.Value.State == LeaseState.Live && lease.Value.Node != N("a")).Select(lease => lease.Value.Node.Value)]);
}
