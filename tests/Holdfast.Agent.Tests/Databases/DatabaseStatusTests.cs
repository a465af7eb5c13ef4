using System.Collections.Immutable;
using Holdfast.Agent.Databases;
using Holdfast.Agent.Doctor;
using Holdfast.Agent.Operations;
using Holdfast.Agent.Status;
using Holdfast.Cluster.Naming;
using Holdfast.Cluster.Planning;
using Holdfast.Cluster.Replication;
using Holdfast.Cluster.Roles;
using Holdfast.Cluster.Tests.Planning;
using Holdfast.Cluster.Tests.Replication;
using Holdfast.Cluster.Upgrades;
using Holdfast.Contracts.Databases;
using Holdfast.Contracts.Nodes;
using static Holdfast.Cluster.Tests.Replication.DatabaseScene;

namespace Holdfast.Agent.Tests.Databases;

/// <summary>The primary is a, b is synchronous, and c is not.</summary>
[Tier(Tier.Quick), Area(Area.Postgres)]
public sealed class DatabaseStatusTests
{
    private static Scene Serving => Admitting(Running());

    [Fact]
    public void A_database_whose_standbys_stream_is_healthy()
    {
        var status = StatusOf(Serving.Links(Link("b"), Link("c", lag: 100)));

        Assert.Equal((DatabaseHealth.Healthy, "a", true), (status.Health, status.Primary, status.CanFailOver));
        Assert.Equal(
            [("primary", false, null), ("standby", true, 0), ("standby", false, 100)],
            status.Members.Select(member => (member.State.ToWord(), member.CanTakeOver, member.LagBytes))
        );
        Assert.Equal(FindingLevel.Ok, DatabaseFinding.Of(new("a"), status)!.Level);
    }

    [Fact]
    public void Its_members_are_ready_although_the_cluster_cannot_lose_a_voter()
    {
        var silent = new VoterProblem("does not answer", IsVoter: true);
        var problems = ImmutableSortedDictionary<NodeName, VoterProblem>
            .Empty.Add(new("v"), silent)
            .Add(new("w"), silent);
        var scene = Serving with { View = Serving.View with { ObservedVoters = new(5, problems, null) } };

        Assert.Equal((DatabaseHealth.Degraded, true), (StatusOf(scene).Health, StatusOf(scene).MembersReady));
        Assert.False(StatusOf(scene.Links(Link("b"))).MembersReady);
    }

    [Fact]
    public void It_is_not_healthy_while_a_standby_streams_but_refuses_clients()
    {
        var status = StatusOf(Serving.Report("c", report => report with { AdmitsClients = false }));

        Assert.Equal(DatabaseHealth.Degraded, status.Health);
        Assert.Equal(["Member c does not admit clients yet."], status.Problems);
    }

    [Fact]
    public void It_is_not_healthy_while_no_standby_can_take_over()
    {
        var status = StatusOf(Serving.Record(record => record with { Synchronous = [] }));

        Assert.Equal((DatabaseHealth.Degraded, true, false), (status.Health, status.AcceptsWrites, status.CanFailOver));
        Assert.Equal(FindingLevel.Problem, DatabaseFinding.Of(new("a"), status)!.Level);
    }

    [Fact]
    public void A_member_on_an_unknown_timeline_prevents_failover_until_it_is_reinitialized()
    {
        var scene = Serving.Standby("c", timeline: 3);
        var status = StatusOf(scene);

        Assert.False(status.CanFailOver);
        Assert.DoesNotContain(status.Members, member => member.CanTakeOver);
        Assert.Contains("database reinit db --node c", status.Members[2].Problem, StringComparison.Ordinal);
        Assert.True(StatusOf(scene.Record(_ => Reinit(scene, "c").Record)).CanFailOver);
    }

    [Fact]
    public void It_is_not_healthy_while_writes_are_blocked()
    {
        var status = StatusOf(Serving.Report("a", report => report with { WritesBlocked = true }));

        Assert.Equal((DatabaseHealth.Blocked, false), (status.Health, status.AcceptsWrites));
    }

    [Fact]
    public void The_last_report_of_a_node_that_is_down_is_stale()
    {
        var status = StatusOf(Serving.Down("a"));

        Assert.Equal((DatabaseHealth.Unavailable, null), (status.Health, status.Primary));
        Assert.Equal((DatabaseMemberState.Down, true), (status.Members[0].State, status.Members[0].IsStale));
        Assert.All(status.Members, member => Assert.Null(member.LagBytes));
        Assert.False(StatusOf(Serving.Down("b")).CanFailOver);
    }

    [Fact]
    public void Without_the_store_nothing_is_claimed()
    {
        var status = StatusOf(Serving, isViewCurrent: false);

        Assert.Equal((DatabaseHealth.Unknown, false, false), (status.Health, status.AcceptsWrites, status.CanFailOver));
        Assert.All(status.Members, member => Assert.True(member.IsStale));
    }

    [Fact]
    public void Only_a_standby_of_a_running_primary_is_reinitialized()
    {
        Assert.Equal([Copy("b")], Reinit(Serving, "b").Record.Discarded.AsEnumerable());
        Assert.Equal("database.is-primary", CodeOf(() => Reinit(Serving, "a")));
        Assert.Equal("database.no-primary", CodeOf(() => Reinit(Serving.Down("a"), "b")));
        Assert.Equal("database.no-copy", CodeOf(() => Reinit(Serving.Empty("c"), "c")));
        Assert.Equal("member.not-found", CodeOf(() => Reinit(Serving, "w")));
    }

    [Fact]
    public void Reinitializing_the_last_standby_warns_that_writes_block()
    {
        Assert.DoesNotContain("writes block", Reinit(Serving, "b").Message, StringComparison.Ordinal);
        Assert.Contains("writes block", Reinit(Serving.Links(Link("b")), "b").Message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_promotion_is_forced_only_when_no_copy_is_safe()
    {
        var lost = Serving.Standby("c", lag: 4096).Down("a", "b");

        Assert.Equal("database.has-primary", CodeOf(() => Force(Serving)));
        Assert.Equal("database.force-unneeded", CodeOf(() => Force(Serving.Down("a"))));
        Assert.Equal(Copy("c"), Force(lost).Forced);
        var preview = MemberRequests.Preview(lost.View, lost.Seen, Db, new("c"));
        Assert.Equal((true, 4096), (preview.CanForce, preview.LostBytes));
    }

    [Fact]
    public void Every_reported_state_keeps_its_name() =>
        Assert.All(Enum.GetValues<MemberState>(), state =>
            Assert.Equal(
                $"{state}",
                $"{StatusOf(Serving.Report("c", report => report with { State = state })).Members[2].State}"
            )
        );

    [Fact]
    public void Only_members_are_named_as_failures_that_would_block_writes()
    {
        static string Named(Scene scene) =>
            string.Concat(
                Outlooks
                    .Failures(scene.View, scene.Seen, pairs: false)
                    .Where(one => one.WritesBlocked.Count > 0)
                    .SelectMany(one => one.Down)
            );

        Assert.Equal("ab", Named(Serving.Links(Link("b"))));
        Assert.Equal("", Named(Serving.Links())); // Writes are blocked whatever fails.
    }

    [Theory]
    [InlineData("a", "Database db switches over to b")]
    [InlineData("c", "The standby of database db on c stops")]
    public void A_reboot_says_what_happens_to_the_database(string node, string note) =>
        Assert.Contains(Outlooks.Reboot(Serving.View, Serving.Seen, new(node)).Reasons, reason =>
            reason.StartsWith(note, StringComparison.Ordinal)
        );

    [Fact]
    public void An_upgrade_waits_for_the_member_that_it_has_just_restarted()
    {
        static IEnumerable<string> Pending(Scene scene, string next) => StandbyReadiness.Pending(scene.View, new(next));

        var catchingUp = Serving.Links(Link("b"));
        Assert.Equal(["in database db, c is not streaming from the primary"], Pending(catchingUp, "b"));
        Assert.Single(Pending(Serving.Links(Link("b"), Link("c", lag: 20 << 20)), "a"));
        Assert.Empty(Pending(catchingUp, "c"));
        Assert.Empty(Pending(catchingUp, "w"));
        Assert.Empty(Pending(catchingUp.Down("c"), "b"));
        Assert.Empty(Pending(Serving, "b"));
    }

    private static Scene Admitting(Scene scene) =>
        "abc".Aggregate(scene, (next, node) => next.Report($"{node}", report => report with { AdmitsClients = true }));

    private static ReplicatedDatabase StatusOf(Scene scene, bool isViewCurrent = true)
    {
        RoleSpec role = DatabaseDeclarationTests.Role();
        return new DatabaseStatus(scene.View, scene.Seen, role, roleProblem: null, isViewCurrent).Describe();
    }

    private static (ReplicationRecord Record, string Message) Reinit(Scene scene, string node) =>
        MemberRequests.Reinit(scene.View, scene.Seen, Db, new(node));

    private static ReplicationRecord Force(Scene scene) =>
        MemberRequests.Force(scene.View, scene.Seen, Db, new("c")).Record;

    private static string CodeOf(Action request) => Assert.Throws<HoldfastException>(request).Code;
}
