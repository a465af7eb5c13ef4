using Holdfast.Contracts.Policies;
using Holdfast.Management.Compliance;
using Holdfast.Management.Policies;
using Holdfast.Management.Tests.Policies;
using static Holdfast.Management.Tests.Coverage.CoverageWorld;

namespace Holdfast.Management.Tests.Coverage;

[Tier(Tier.Quick), Area(Area.Management)]
public sealed class PolicyCoverageTests
{
    private static readonly Policy Gold = PolicySamples.Gold with { Vaults = ["far"], Rpo = null };
    private static readonly ProtectedThing Shop = new(ThingKind.Tree, "/srv/shop", null, "shop", ["/srv/shop"], []);
    private readonly CoverageWorld _world = new();

    public PolicyCoverageTests()
    {
        string[] keys = ["run=backup", "paths=/srv/shop", "policy=gold", $"thing={Shop.Key}", "schedule=every 24h"];
        _world.Job("nightly", "shop", Far, keys);
        _world.PolicyItems.Add((Gold, Shop));
    }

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

    [Fact]
    public void A_backup_of_an_items_former_path_does_not_protect_its_new_one()
    {
        _world.Snapshot(paths: ["/srv/shop/old"]);

        Assert.Equal(PolicyStatus.Missed, Status());
    }

    private PolicyStatus Status()
    {
        var coverage = _world.Judge();
        VaultCopy copy = new("far", "nightly", [], [], null, null, CanMove: false);
        ThingFacts facts = new()
        {
            Policy = Gold,
            Thing = Shop,
            Copies = [copy],
            Since = Now.AddDays(-30),
        };
        var item = ComplianceReport.Of(CopyVerdicts.WithListings(facts, coverage), Now);
        return PolicyCoverage.Annotate(new("gold", PolicyStatus.Active), Gold, coverage.Report, [item]).Status;
    }
}
