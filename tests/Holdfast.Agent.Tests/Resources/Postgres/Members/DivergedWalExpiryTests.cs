using Holdfast.Agent.Resources.Postgres;
using Holdfast.Cluster.Roles;

namespace Holdfast.Agent.Tests.Resources.Postgres.Members;

[Tier(Tier.Quick), Area(Area.Postgres)]
public sealed class DivergedWalExpiryTests
{
    [Theory]
    [InlineData(null, "recent old")]
    [InlineData("forever", "recent old")]
    [InlineData("1s", "recent old")]
    [InlineData("30d", "recent")]
    public async Task Only_a_valid_retention_deletes_WAL_and_only_what_is_older(string? retention, string kept)
    {
        await using var cluster = ClusterWith(retention);

        await cluster.StartMemberAsync();
        await cluster.IdleAsync();

        Assert.Equal(kept, string.Join(' ', cluster.Server.Diverged.Select(wal => wal.Path)));
    }

    [Fact]
    public async Task A_failed_deletion_is_not_repeated_at_once_and_leaves_the_server_running()
    {
        await using var cluster = ClusterWith("30d");
        cluster.Server.Before = call =>
        {
            if (call == "expire")
                throw new HoldfastException(ErrorKind.Conflict, "database.directory-failed", "Read-only.");
        };

        await cluster.StartMemberAsync();
        await cluster.IdleAsync();

        Assert.Single(cluster.Server.Calls, "expire");
        Assert.True(cluster.Server.IsRunning);
    }

    private static MemberCluster ClusterWith(string? retention)
    {
        var (cluster, now) = (new MemberCluster(), TimeProvider.System.GetUtcNow());
        cluster.Server.Diverged =
        [
            new(default, 1, "recent", now.AddDays(-29)),
            new(default, 1, "old", now.AddDays(-31)),
        ];
        if (retention is null)
            return cluster;

        var role = cluster.View.Cluster.Roles[MemberCluster.Role].Value;
        var properties = role.Resources[0]
            .Properties.Add(PostgresKeys.DivergedWalRetention, PropertyValue.Of(retention));
        cluster.Declare(role with { Resources = [role.Resources[0] with { Properties = properties }] });
        return cluster;
    }
}
