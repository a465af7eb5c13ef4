using Holdfast.Cluster.Roles;
using Holdfast.Contracts.Policies;
using Holdfast.Management.Histories;
using Holdfast.Management.Policies;
using Holdfast.Model.Items;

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
    public void Jobs_that_wait_at_a_former_location_keep_their_claim_in_the_registered_vault()
    {
        PolicyVault[] vaults = [new("other", "/other", "/password"), PolicySamples.Office with { Location = "/moved" }];

        var marked = JobReconciliation.MarkMisdirected("gold", vaults, ItemHistories.Empty, JobsOn("a")).ToList();

        Assert.NotEmpty(Assert.Single(RetentionClaims.Of(marked, location => location == "/moved")).Keep);
        Assert.Empty(RetentionClaims.Of(marked, location => location == "/other"));
        Assert.True(new ClaimChanges(["gold"], "/moved", marked, []).KeepsLess);
        Assert.Empty(JobReconciliation.MarkMisdirected("gold", vaults, ItemHistories.Empty, marked));
    }

    [Fact]
    public void The_mark_of_a_misdirected_job_is_no_edit_and_goes_when_the_vault_returns()
    {
        var jobs = JobsOn("a").Select(JobDigest.Add).ToList();
        PolicyVault[] moved = [PolicySamples.Office with { Location = "/moved" }];

        var marked = JobReconciliation.MarkMisdirected("gold", moved, ItemHistories.Empty, jobs).ToList();
        var back = JobReconciliation.MarkMisdirected("gold", [PolicySamples.Office], ItemHistories.Empty, marked);

        Assert.All(marked, job => Assert.True(JobDigest.IsIntact(job)));
        Assert.Equal(marked.Select(_ => false), back.Select(job => JobDigest.KeysOf(job).ContainsKey("policy-vault")));
    }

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
