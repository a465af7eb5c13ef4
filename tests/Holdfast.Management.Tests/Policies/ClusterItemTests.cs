using Holdfast.Cluster.Jobs;
using Holdfast.Configuration;
using Holdfast.Configuration.Jobs;
using Holdfast.Contracts.Policies;
using Holdfast.Management.Policies;

namespace Holdfast.Management.Tests.Policies;

[Tier(Tier.Quick), Area(Area.Disaster)]
public sealed class ClusterItemTests
{
    private static readonly PolicyThing Item = new() { Kind = ThingKind.Cluster, Name = "*" };

    [Fact]
    public void A_cluster_item_becomes_a_manifest_job_with_the_policys_retention()
    {
        var compiled = Compile(Item);

        Assert.Empty(compiled.Problems);
        var backup = compiled.Jobs.Single(job => job.Purpose == "backup");
        Assert.Equal(("manifest", "cluster:office"), (JobReading.Find(backup.Role)!.Value.Job.Kind, backup.Thing));
        var prune = compiled.Jobs.Single(job => job.Purpose == "prune");
        Assert.Equal(backup.Name, JobReading.Find(prune.Role)!.Value.Resource.Text("host"));
    }

    [Fact]
    public void A_cluster_item_names_this_cluster_and_nothing_else()
    {
        Assert.Contains("office", Assert.Single(Compile(Item with { Name = "ofice" }).Problems).Message);
        Assert.NotEmpty(Compile(Item with { Exclude = ["*.tmp"] }).Problems);
    }

    private static CompiledPolicy Compile(PolicyThing item) =>
        PolicyCompiler.Compile(
            PolicySamples.Gold with
            {
                Things = [item],
                Schedule = new() { When = "every 1h", Rules = PolicySamples.Rules(("full-every", "7d")) },
            },
            [PolicySamples.Office],
            PolicySamples.Inventory with
            {
                Things = [new(ThingKind.Cluster, "office", null, null, [])],
            },
            PolicySamples.Schema
        );
}
