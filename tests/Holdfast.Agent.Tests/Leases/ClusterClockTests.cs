using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Holdfast.Agent.Jobs;
using Holdfast.Agent.Local;
using Holdfast.Agent.Trust;
using Holdfast.Cluster.Jobs;
using Holdfast.Cluster.Leases;
using Holdfast.Cluster.Planning;
using Holdfast.Store;

namespace Holdfast.Agent.Tests.Leases;

[Tier(Tier.Quick), Area(Area.Cluster)]
public sealed class ClusterClockTests
{
    private static readonly DateTimeOffset Noon = new(2026, 11, 21, 12, 0, 0, TimeSpan.Zero);

    private readonly Machine _machine = new();
    private readonly ClusterClock _clock;

    public ClusterClockTests() => _clock = new(_machine, _machine);

    [Theory]
    [InlineData(365, "ahead of")]
    [InlineData(-365, "behind")]
    public void The_majority_overrules_a_clock_from_the_moment_that_it_steps(int days, string direction)
    {
        _clock.Observe(new("b"), Noon);
        _clock.Observe(new("c"), Noon);

        (_machine.Uptime, _machine.Error) = (TimeSpan.FromSeconds(3), TimeSpan.FromDays(days));

        Assert.Equal(Noon.AddSeconds(3), _clock.GetUtcNow());
        Assert.Equal($"has a clock that is about 365 days {direction} the other nodes'", _clock.Doubt);
        Assert.Null(_clock.SkewOf(new("b")));
    }

    [Fact]
    public void One_other_clock_overrules_nothing()
    {
        _clock.Observe(new("b"), Noon.AddHours(2));
        Assert.Equal(Noon, _clock.GetUtcNow());
        Assert.Equal("has a clock that is about 2 hours behind another node's", _clock.Skew);

        _clock.Observe(new("c"), Noon.AddSeconds(20));
        Assert.Equal((Noon, null), (_clock.GetUtcNow(), _clock.Doubt));
        Assert.NotNull(_clock.SkewOf(new("b")));

        _machine.Uptime = TimeSpan.FromMinutes(2);
        Assert.Null(_clock.SkewOf(new("b")));
    }

    [Fact]
    public void A_single_node_doubts_a_step_forward_until_it_is_undone_or_a_day_old()
    {
        _machine.Error = TimeSpan.FromDays(365);
        Assert.NotNull(_clock.Doubt);
        _machine.Error = TimeSpan.Zero;
        Assert.Null(_clock.Doubt);

        (_machine.Uptime, _machine.Error) = (TimeSpan.FromHours(23), TimeSpan.FromDays(365));
        Assert.NotNull(_clock.Doubt);
        _machine.Uptime = TimeSpan.FromHours(25);
        Assert.Null(_clock.Doubt);
    }

    [Theory]
    [InlineData("prune", true)]
    [InlineData("backup", false)]
    public void Only_pruning_waits_for_a_clock_in_doubt(string kind, bool waits)
    {
        var job = new JobSpec
        {
            Name = new("nightly"),
            Kind = kind,
            Schedule = new JobSchedule.OnDemand(),
        };

        var around = JobSurroundingsReading.Of(ClusterView.Empty, job, new("a"), "has a wrong clock");

        Assert.Equal(waits, around.Obstacle is not null);
    }

    [Theory]
    [InlineData(10)]
    [InlineData(-10)]
    public void A_certificate_signed_at_a_wrong_time_is_valid_at_the_right_one(int years)
    {
        var now = TimeProvider.System.GetUtcNow();
        var authority = ClusterAuthority.Create("test", now);
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest("CN=a", key, HashAlgorithmName.SHA256).CreateSigningRequest();

        using var certificate = authority.Sign(request, new("a"), "10.0.0.1", now.AddYears(years));

        Assert.True(AuthorityTrust.IsGood(certificate, [authority.Certificate]));
    }

    private sealed class Machine : TimeProvider, INodeClock
    {
        public TimeSpan Uptime { get; set; }

        public TimeSpan Error { get; set; }

        public ClockReading Now => new(Uptime, Uptime);

        public override DateTimeOffset GetUtcNow() => Noon + Uptime + Error;
    }
}
