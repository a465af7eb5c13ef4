using Holdfast.Cluster.Roles;
using Holdfast.Contracts.Policies;
using Holdfast.Management.Histories;

namespace Holdfast.Management.Tests.Policies;

[Tier(Tier.Quick), Area(Area.Management)]
public sealed class ReplacedPruneJobTests
{
    [Theory, InlineData("a", false), InlineData("b", true)]
    public void A_new_prune_job_for_the_same_database_is_previewed_because_it_ends_a_pause(string node, bool expected)
    {
        var changes = new ClaimChanges(["gold"], PolicySamples.Office.Location, JobsOn("a"), JobsOn(node));

        Assert.Equal(expected, changes.HasEffect);
    }

    [Fact]
    public void Deleting_a_database_policy_whose_jobs_have_a_former_location_is_previewed() =>
        Assert.True(new ClaimChanges(["gold"], "/moved", JobsOn("a"), [], registered: ["/moved"]).HasEffect);

    private static RoleSpec[] JobsOn(string node)
    {
        var database = new PolicyThing
        {
            Kind = ThingKind.Database,
            Name = "orders",
            Node = node,
            Server = new() { Data = "/var/lib/orders" },
        };
        return PolicySamples.Applied(PolicySamples.Gold with { Things = [database] });
    }
}
