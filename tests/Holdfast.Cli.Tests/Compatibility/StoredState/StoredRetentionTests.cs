namespace Holdfast.Cli.Tests.Compatibility.StoredState;

/// <summary>Retention after an upgrade from 448f6733. It expires snapshots, so it has its own cluster.</summary>
[Tier(Tier.Integration), Area(Area.Upgrade), Slow]
public sealed class StoredRetentionTests(RetentionSandbox site) : IClassFixture<RetentionSandbox>
{
    [Postgres15Fact]
    public async Task The_prune_jobs_expire_nothing_that_the_release_keeps_and_nothing_of_a_deleted_policy()
    {
        var (stored, kept, ofDeletedPolicy) = (
            site.Expected("points"),
            site.Expected("kept"),
            site.Expected("deleted-policy")
        );

        // Newer rules may apply only once the cluster has this build's record format.
        await site.RunAsync("prune_by_policies; on a holdfast cluster upgrade --finish; prune_by_policies");

        // The listing omits the trash, so a point that is missing from it has been removed or moved there.
        var left = (await site.RunAsync("describe_points")).Split('\n');
        Assert.NotEmpty(kept);
        Assert.NotEmpty(ofDeletedPolicy);
        Expiry.RequireNone("that the release keeps", kept.Except(left));
        Expiry.RequireNone("of the deleted policy", ofDeletedPolicy.Except(left.Select(point => point.Split(' ')[^1])));

        // The release lets the policy 'daily' expire these too.
        var shared = stored.Where(point => point.StartsWith("snapshot vault ledger ", StringComparison.Ordinal));
        Assert.Contains(shared, point => point.EndsWith(site.Expected("manual-backup")[0], StringComparison.Ordinal));
        Expiry.RequireNone("that the policy 'archive' keeps", shared.Except(left));

        // This build may keep more than the release, but not everything.
        Assert.Contains(stored.Except(left), point => point.StartsWith("snapshot vault ", StringComparison.Ordinal));

        // By now, a build that undoes the changes made by hand has had the time to do so.
        await site.RunAsync("describe_records actual/cluster");
        new ReportComparer().AssertNothingIsLost(site.Resolve("expected/cluster"), site.Resolve("actual/cluster"));

        await site.RunAsync(
            """
            holdfast vault check --read-data
            recover_postgres orders | same expected/orders
            recover_postgres billing | same expected/orders
            recover_shop | tr '\t' '|' | same expected/orders
            """
        );
    }
}
