using Holdfast.Cluster.Leases;

namespace Holdfast.Cluster.Tests.Leases;

[Tier(Tier.Quick), Area(Area.Cluster)]
public sealed class StandardProfileTests
{
    [Fact]
    public void It_is_refused_while_a_node_may_run_a_build_that_does_not_know_it()
    {
        var error = Assert.Throws<HoldfastException>(() => TimingProfile.Standard.RequireFormat(1));

        Assert.Equal("format.not-yet", error.Code);
        TimingProfile.Standard.RequireFormat(2);
        TimingProfile.Wan.RequireFormat(1);
    }

    [Fact]
    public void The_doctor_states_the_trade_off_and_offers_it_to_clusters_with_shorter_leases()
    {
        Assert.Equal(
            "It detects a failed node after 4.4 s and tolerates a node pause of 3 s.",
            TimingFit.Explain(TimingProfile.Standard)
        );
        Assert.EndsWith("cluster profile standard", TimingFit.Explain(TimingProfile.Lan), StringComparison.Ordinal);
    }
}
