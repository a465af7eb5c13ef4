using Holdfast.Contracts.Policies;
using Holdfast.Management.Policies;
using Holdfast.Management.Tests.Policies;
using static Holdfast.Management.Tests.Coverage.CoverageWorld;

namespace Holdfast.Management.Tests.Coverage;

[Tier(Tier.Quick), Area(Area.Management)]
public sealed class PolicyCoverageTests
{
    private static readonly Policy Gold = PolicySamples.Gold with { Vaults = ["far"], Rpo = null };
    private readonly CoverageWorld _world = new();

    public PolicyCoverageTests() =>
        _world.Job("nightly", "shop", Far, "run=backup", "paths=/srv/shop", "policy=gold", "schedule=every 24h");

    [Theory, InlineData(20, PolicyStatus.Active), InlineData(60, PolicyStatus.Missed)]
    public void A_policy_without_an_rpo_is_held_to_its_schedule(int hours, PolicyStatus expected)
    {
        _world.Snapshot(hoursAgo: hours);

        Assert.Equal(expected, Status());
    }

    [Fact]
    public void The_shorter_rpo_of_another_policy_does_not_count_against_it()
    {
        _world.Policy("hourly", TimeSpan.FromHours(1));
        _world.Job("often", "shop", "/other", "run=backup", "paths=/srv/shop", "policy=hourly");
        _world.Snapshot(hoursAgo: 20);

        Assert.Equal(PolicyStatus.Active, Status());
    }

    [Fact]
    public void Damage_that_any_check_found_fails_the_policy()
    {
        _world.Job("weekly", "a", Far, "run=check");
        _world.Snapshot();
        _world.Runs = job => job with { FailedCheck = job.Name == "weekly" ? Info("weekly").Last : null };

        Assert.Equal(PolicyStatus.Failed, Status());
    }

    private PolicyStatus Status() =>
        PolicyCoverage.Annotate(new("gold", PolicyStatus.Active), Gold, _world.Evaluate(), Now).Status;
}
