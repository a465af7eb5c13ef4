using Holdfast.Cluster.Leases;
using Holdfast.Cluster.Planning;

namespace Holdfast.Cluster.Tests.Leases;

/// <summary>Node b considers a takeover of a's lease around an outage of its own (leases rule 28).</summary>
[Tier(Tier.Quick), Area(Area.Cluster)]
public sealed class TakeoverDeferralTests
{
    private static readonly TimingProfile Profile = TimingProfile.Wan; // D is 6 s.

    private static readonly Versioned<LeaseRecord> SilentLease = new(
        new LeaseRecord
        {
            Node = new("a"),
            Incarnation = 1,
            Nonce = "nonce",
            Duration = Profile.LeaseDuration,
            Margin = Profile.Margin,
            State = LeaseState.Live,
            BootId = "boot",
            Promisers = "b,c",
        },
        1
    );

    private readonly PromiseLedger _ledger = new(new("b"), At(-60));

    public TakeoverDeferralTests() => _ledger.OnRenewed(2, At(0), At(0), Profile);

    [Theory]
    [InlineData(2.9, true)]
    [InlineData(3, false)]
    [InlineData(5.9, false)]
    public void Half_a_lease_without_a_renewal_defers_the_takeover(double seconds, bool allowed) =>
        Assert.Equal(allowed, _ledger.TryBeginTakeover(SilentLease, At(seconds)));

    [Theory]
    [InlineData(2.9, 2.9, true)]
    [InlineData(5.5, 6.9, false)]
    [InlineData(5.5, 7, true)]
    public void The_deferral_ends_a_quarter_of_a_lease_after_the_outage(double renewedAt, double seconds, bool allowed)
    {
        _ledger.OnRenewed(3, At(renewedAt), At(renewedAt), Profile);

        Assert.Equal(allowed, _ledger.TryBeginTakeover(SilentLease, At(seconds)));
    }

    [Fact]
    public void A_node_past_its_own_deadline_still_sees_other_leases_as_silent()
    {
        var view = ClusterView.Empty with { Leases = ClusterView.Empty.Leases.Add(new("a"), SilentLease) };

        Assert.NotEmpty(_ledger.Protected(view, At(5.9)));
        Assert.Empty(_ledger.Protected(view, At(6)));
    }

    private static ClockReading At(double seconds) => default(ClockReading).Plus(TimeSpan.FromSeconds(seconds));
}
