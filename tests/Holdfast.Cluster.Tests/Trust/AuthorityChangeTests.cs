using Holdfast.Cluster.Leases;
using Holdfast.Cluster.Nodes;
using Holdfast.Cluster.Tests.Planning;
using Holdfast.Cluster.Trust;
using static Holdfast.Cluster.Tests.Planning.Scene;

namespace Holdfast.Cluster.Tests.Trust;

[Tier(Tier.Quick), Area(Area.Membership)]
public sealed class AuthorityChangeTests
{
    private static readonly Authority Old = new("OLD", "old");
    private static readonly Authority New = new("NEW", "new");
    private static readonly AuthorityRecord Begun = new() { Present = Old, Next = New };
    private static readonly AuthorityRecord Signing = new() { Present = New, Former = Old };

    [Fact]
    public void Whatever_happens_in_whatever_order_everybody_trusts_whom_they_meet_until_nobody_trusts_the_old_one()
    {
        for (var seed = 0; seed < 300; seed++) Walk(new Random(seed), seed);
    }

    [Fact]
    public void The_new_one_signs_only_when_everybody_trusts_it()
    {
        var all = Three(Begun).Says("a", Begun.Trust(), "OLD").Says("b", Begun.Trust(), "OLD").Says("c", Begun.Trust(), "OLD");

        Assert.Equal(Signing, Assert.IsType<AuthorityStep.Advance>(AuthorityChange.Next(all.View, null)).Record with { Replaced = Signing.Replaced });
        Assert.Equal([N("c")], Waits(all.Says("c", "OLD", "OLD", member: "OLD")));
        Assert.Equal([N("d")], Waits(all.Node("d", kind: NodeKind.Client, change: node => node with { Voter = false }))); // It has not said anything yet.
    }

    [Fact]
    public void The_old_one_is_trusted_while_a_node_has_a_certificate_of_it_also_one_that_is_away()
    {
        var all = Three(Signing).Says("a", Signing.Trust(), "NEW").Says("b", Signing.Trust(), "NEW").Says("c", Signing.Trust(), "OLD");

        Assert.Equal([N("c")], Waits(all));
        Assert.Equal([N("c")], Waits(all.Lease("c", lease => lease with { State = LeaseState.Ended })));
        var done = Assert.IsType<AuthorityStep.Advance>(AuthorityChange.Next(all.Node("c", NodeIntent.Evicted).View, null)).Record;
        Assert.Equal(("NEW", "OLD"), (done.Trust(), Assert.Single(done.Replaced)));
        Assert.True(done.Knows("OLD"));
        Assert.False(done.Knows("another cluster's"));
    }

    [Fact]
    public void Members_of_etcd_restart_one_at_a_time_the_leader_last()
    {
        var all = Three(Begun).Says("a", Begun.Trust(), "OLD", "OLD").Says("b", Begun.Trust(), "OLD", "OLD").Says("c", Begun.Trust(), "OLD", "OLD");

        Assert.Equal(new AuthorityStep.Member(N("b")), AuthorityChange.Next(all.View, N("a")));
        Assert.Equal(new AuthorityStep.Member(N("b")), AuthorityChange.Next(all.Authority(Begun with { Restarting = N("b") }).View, N("b"))); // Somebody else asks meanwhile, and sees another leader.
        Assert.Equal([N("b")], Waits(all.Authority(Begun with { Restarting = N("b") }).Lease("b", lease => lease with { State = LeaseState.Ended })));
        all = all.Says("b", Begun.Trust(), "OLD");
        Assert.Equal(new AuthorityStep.Member(N("c")), AuthorityChange.Next(all.View, N("a")));
        all = all.Says("c", Begun.Trust(), "OLD");
        Assert.Equal(new AuthorityStep.Member(N("a")), AuthorityChange.Next(all.View, N("a")));
    }

    [Fact]
    public void No_member_of_etcd_restarts_when_the_store_would_stop()
    {
        var all = Three(Begun).Says("a", Begun.Trust(), "OLD", "OLD").Says("b", Begun.Trust(), "OLD", "OLD").Lease("c", lease => lease with { State = LeaseState.Ended });

        var down = Assert.Throws<HoldfastException>(() => AuthorityChange.Next(all.View, null));
        Assert.Equal("authority.node-down", down.Code);
        Assert.StartsWith("c is down", down.Message, StringComparison.Ordinal);
        Assert.Equal("authority.quorum", Assert.Throws<HoldfastException>(() => AuthorityChange.RequireSpare(Of("a", "b").View, N("a"))).Code);
        Assert.Contains("profile wan", Assert.Throws<HoldfastException>(() => AuthorityChange.RequireSpare(Of("a").View, N("a"))).Hint, StringComparison.Ordinal);
        AuthorityChange.RequireSpare(Of("a").Lease("a", lease => lease with { Duration = TimingProfile.Wan.LeaseDuration }).View, N("a"));
    }

    [Fact]
    public void In_the_end_a_client_machine_that_is_away_is_not_waited_for_and_a_voter_is()
    {
        var after = new AuthorityRecord { Present = New, Replaced = ["OLD"] };
        var all = Three(after).Says("a", "NEW", "NEW").Says("b", "NEW", "NEW").Says("c", "NEW", "NEW")
            .Node("d", kind: NodeKind.Client, change: node => node with { Voter = false }).Says("d", Signing.Trust(), "NEW");

        Assert.Null(AuthorityChange.Next(all.View, null));
        Assert.Equal(N("d"), Assert.Single(AuthorityChange.Behind(all.View)));
        Assert.Equal([N("c")], Waits(all.Says("c", Signing.Trust(), "NEW").Lease("c", lease => lease with { State = LeaseState.Ended })));
    }

    [Fact]
    public void A_replacement_is_over_when_no_voter_trusts_others_and_who_has_just_joined_opens_none()
    {
        var over = Three(new AuthorityRecord { Present = New, Replaced = ["OLD"] }).Says("a", "NEW", "NEW").Says("b", "NEW", "NEW").Says("c", "NEW", "NEW");

        Assert.False(AuthorityChange.IsUnderWay(over.View));
        Assert.False(AuthorityChange.IsUnderWay(over.Node("d").View));
        Assert.True(AuthorityChange.IsUnderWay(over.Says("c", "NEW", "NEW", member: Signing.Trust()).View));
        Assert.True(AuthorityChange.IsUnderWay(over.Says("c", Signing.Trust(), "NEW").View));
        Assert.All([Begun, Signing], record => Assert.True(AuthorityChange.IsUnderWay(Three(record).View)));
    }

    [Fact]
    public void Without_a_record_nothing_is_being_replaced() => Assert.Null(AuthorityChange.Next(Of("a", "b", "c").View, null));

    private static Scene Three(AuthorityRecord record) => Of("a", "b", "c").Authority(record);

    private static IEnumerable<Naming.NodeName> Waits(Scene scene) => Assert.IsType<AuthorityStep.Wait>(AuthorityChange.Next(scene.View, null)).Nodes;

    /// <summary>A replacement in which nodes go, come back and do their part at any moment, and the command is run now and then.</summary>
    private static void Walk(Random random, int seed)
    {
        string[] nodes = ["a", "b", "c", "d"]; // The last is a client machine.
        var scene = Three(Begun).Node("d", kind: NodeKind.Client, change: node => node with { Voter = false }).Renewed("d");
        // What is so, which the store hears of only from the node itself.
        var agents = nodes.ToDictionary(node => node, _ => "OLD");
        var members = nodes[..3].ToDictionary(node => node, _ => "OLD");
        var shown = nodes.ToDictionary(node => node, _ => "OLD");
        var down = "";
        for (var step = 0; step < 2000; step++)
        {
            var record = scene.View.Authority!.Value.Value;
            var node = nodes[random.Next(nodes.Length)];
            switch (random.Next(6))
            {
                case 0 when down.Length == 0 && step < 1000:
                    down = node;
                    scene = scene.Lease(node, lease => lease with { State = LeaseState.Ended });
                    break;
                case 1 when down.Length > 0:
                    if (members.ContainsKey(down)) members[down] = agents[down]; // It starts with what the file says.
                    scene = scene.Lease(down, lease => lease with { State = LeaseState.Live });
                    down = "";
                    break;
                case 2 when node != down:
                    agents[node] = record.Trust();
                    break;
                case 3 when node != down && agents[node].Contains(record.Present.Fingerprint, StringComparison.Ordinal):
                    shown[node] = record.Present.Fingerprint;
                    break;
                case 4 when node != down:
                    scene = scene.Says(node, agents[node], shown[node], members.GetValueOrDefault(node));
                    break;
                case 5:
                    try
                    {
                        var next = AuthorityChange.Next(scene.View, null);
                        if (next is AuthorityStep.Member member)
                        {
                            members[member.Node.Value] = agents[member.Node.Value];
                            scene = scene.Authority(record with { Restarting = member.Node });
                        }

                        if (next is AuthorityStep.Advance advance) scene = scene.Authority(advance.Record);
                        if (next is null && down.Length == 0 && step > 1000)
                        {
                            Assert.All(members.Values, trusted => Assert.Equal("NEW", trusted));
                            return;
                        }
                    }
                    catch (HoldfastException refused) when (refused.Code == "authority.node-down")
                    {
                    }

                    break;
            }

            foreach (var trusted in agents.Values.Concat(members.Values))
                Assert.True(shown.Values.All(signer => trusted.Contains(signer, StringComparison.Ordinal)), $"seed {seed}, step {step}: somebody trusts {trusted}, and is shown certificates of {string.Join(", ", shown.Values)}");
        }

        Assert.Fail($"seed {seed}: it did not come to an end");
    }
}
