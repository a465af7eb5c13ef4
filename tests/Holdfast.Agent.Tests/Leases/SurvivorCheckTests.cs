using System.Net;
using Holdfast.Agent.Failsafe;
using Holdfast.Agent.Recovery;
using Holdfast.Cluster;
using Holdfast.Cluster.Nodes;

namespace Holdfast.Agent.Tests.Leases;

[Tier(Tier.Quick), Area(Area.Membership)]
public sealed class SurvivorCheckTests
{
    // One letter for each other node that answers: a voter (v) or another member (m), in capitals if it has quorum.
    [Theory]
    [InlineData("", 3, null)]
    [InlineData("vm", 3, null)]
    [InlineData("vv", 5, null)]
    [InlineData("mm", 0, null)]
    [InlineData("V", 5, "recover.cut-off")]
    [InlineData("M", 3, "recover.cut-off")]
    [InlineData("vv", 3, "recover.voters-alive")]
    public void A_recovery_is_refused_while_the_old_store_can_work(string answers, int voters, string? code)
    {
        var sightings = answers.Select(answer => new NodeSighting(
            Node(answer is 'v' or 'V'),
            IPAddress.Loopback,
            char.IsUpper(answer)
        ));

        var refusal = Record.Exception(() => SurvivorCheck.RequireNone([.. sightings], voters));

        Assert.Equal(code, ((HoldfastException?)refusal)?.Code);
    }

    private static NodeRecord Node(bool voter) =>
        new()
        {
            Name = new("b"),
            Kind = NodeKind.Member,
            Voter = voter,
            Address = "10.0.0.2",
            ApiPort = 1,
            Intent = NodeIntent.Active,
            CertificateFingerprint = "",
        };
}
