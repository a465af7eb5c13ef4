using Holdfast.Cluster.Data;
using Holdfast.Cluster.Planning;

namespace Holdfast.Management.Tests.Policies;

[Tier(Tier.Quick), Area(Area.Management)]
public sealed class MovedVaultAliasTests
{
    [Fact]
    public void The_claims_at_a_former_location_count_before_a_job_has_opened_the_new_one()
    {
        var moved = PolicySamples.Applied(PolicySamples.Gold)[0];
        var record = DataRecords.Expect(moved.Name, moved.Resources[0], DataKind.JobVault, "1") with
        {
            Location = "/former",
        };
        var view = ClusterView.Empty with
        {
            Roles = ClusterView.Empty.Roles.Add(moved.Name, new(moved, 1)),
            Data = ClusterView.Empty.Data.Add(record.Unit(), new(record, 1)),
        };

        Assert.Equal(["/former"], JobVaultRules.AliasesOf(view, PolicySamples.Office.Location));
        Assert.Empty(JobVaultRules.AliasesOf(view, "/elsewhere"));
    }
}
