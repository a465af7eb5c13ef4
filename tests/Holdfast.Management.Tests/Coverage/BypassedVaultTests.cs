using Holdfast.Cluster.Jobs;
using Holdfast.Contracts.Policies;
using Holdfast.Management.Compliance;
using Holdfast.Management.Policies;
using Holdfast.Management.Tests.Policies;
using static Holdfast.Management.Tests.Coverage.CoverageWorld;

namespace Holdfast.Management.Tests.Coverage;

[Tier(Tier.Quick), Area(Area.Management)]
public sealed class BypassedVaultTests
{
    [Theory, InlineData(Far, ComplianceState.Unknown), InlineData("/former", ComplianceState.Broken)]
    public void Only_a_run_at_the_location_of_the_vault_can_await_its_listing(string location, ComplianceState expected)
    {
        var policy = PolicySamples.Gold with { Vaults = ["far"] };
        var item = new ProtectedThing(ThingKind.Tree, "/srv/shop", null, "shop", ["/srv/shop"], []);
        var world = new CoverageWorld();
        world.Job("nightly", "shop", location, "run=backup", "paths=/srv/shop", "policy=gold", $"thing={item.Key}");
        world.PolicyItems.Add((policy, item));
        world.Snapshot(hoursAgo: 100);
        var run = new JobRun
        {
            Id = "r2",
            Due = Now,
            State = JobState.Completed,
            Reason = "",
        };
        var copy = new VaultCopy("far", "nightly", [new(Now, Now)], [run], null, null, CanMove: false);
        var facts = new ThingFacts
        {
            Policy = policy,
            Thing = item,
            Copies = [copy],
        };

        Assert.Equal(expected, ComplianceReport.Of(CopyVerdicts.WithListings(facts, world.Judge()), Now).State);
    }
}
