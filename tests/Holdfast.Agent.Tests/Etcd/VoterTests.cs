using Holdfast.Agent.Etcd;
using Holdfast.Store.Etcd;

namespace Holdfast.Agent.Tests.Etcd;

[Tier(Tier.Quick), Area(Area.Membership)]
public sealed class VoterTests
{
    private static readonly EtcdStatus Healthy = new(1, 1, 1, "3.5.16", 0, 0, 1, 1, 1, []);

    [Fact]
    public void Only_a_promoted_member_that_answers_and_has_a_leader_votes()
    {
        EtcdStatus?[] statuses = [Healthy, null, Healthy with { LeaderId = 0, Version = "3.4.23" }, Healthy, Healthy];

        var observed = VoterRules.Judge(
            [.. statuses.Select((status, i) => (new IntendedVoter(new($"n{i}"), $"10.0.1.{i}", 1), status))],
            [Member(0), Member(1), Member(2), Member(3) with { IsLearner = true }]
        );

        Assert.Equal((3, new Version(3, 4)), (observed.Count, observed.OldestVersion));
        Assert.Equal(
            [("n1", true), ("n2", true), ("n3", false), ("n4", false)],
            observed.Problems.Select(problem => (problem.Key.Value, problem.Value.IsVoter))
        );

        static EtcdMember Member(ulong i) => new(i, $"n{i}", [new($"https://10.0.1.{i}:2380")], []);
    }

    [Theory]
    [InlineData("etcd Version: 3.4.23", "3.5.16", false)]
    [InlineData("3.6.0", "3.4.23", false)]
    [InlineData("3.5.16-4", "3.4.23", true)]
    [InlineData("3.5.1", "3.5.16", true)]
    [InlineData("(none)", "3.5.16", true)]
    public void A_voter_joins_with_the_same_minor_version_or_the_next(string joining, string cluster, bool joins) =>
        Assert.Equal(
            joins,
            EtcdVersions.FindProblem("c", EtcdVersions.Parse(joining), EtcdVersions.Parse(cluster)) is null
        );

    [Fact]
    public void Only_silent_connections_to_voters_are_closed()
    {
        const string Listing = """
            0      0      10.0.0.1:40001 10.0.0.2:2380 cubic lastsnd:90000 lastrcv:4100 lastack:4100
            0      0      10.0.0.1:40002 10.0.0.2:2380 cubic lastsnd:90000 lastrcv:1600 lastack:1600
            0      0      10.0.0.1:40003 10.0.0.2:2380 cubic lastsnd:90000
            0      0      10.0.0.1:40004 10.0.0.9:2380 cubic lastsnd:90000 lastrcv:9000 lastack:9000
            0      0      [fd00::1]:40005 [fd00::3]:2380 cubic lastsnd:90000 lastrcv:9000 lastack:9000
            """;

        Assert.Equal(
            ["( sport = :40001 and dst 10.0.0.2:2380 )", "( sport = :40005 and dst [fd00::3]:2380 )"],
            SilentStreamCloser.FindSilent(Listing, ["10.0.0.2", "fd00::3"])
        );
    }
}
