using Holdfast.Agent.Upgrades;
using Holdfast.Cluster.Access;

namespace Holdfast.Agent.Tests.Upgrades;

[Tier(Tier.Quick), Area(Area.Upgrade)]
public sealed class AccessUpgradeTests
{
    [Theory]
    [InlineData("admin", false)]
    [InlineData("user root", false)]
    [InlineData("user daemon", false)]
    [InlineData("sso:1234", false)]
    [InlineData("lowered", true)]
    [InlineData("disabled", true)]
    [InlineData("deleted", true)]
    [InlineData("user bin", true)]
    [InlineData("certificate gone", true)]
    public void A_stored_token_stops_the_upgrade_if_it_would_lose_rights(string owner, bool isNamed)
    {
        var now = DateTimeOffset.UnixEpoch;
        StoredUser[] users =
        [
            new("admin", AccessLevel.Admin, false),
            new("lowered", AccessLevel.Viewer, false),
            new("disabled", AccessLevel.Admin, true),
        ];
        var token = new StoredToken("t1", "ci", AccessLevel.Admin, now.AddDays(1), owner, FollowsOwner: false);
        var grants = AccessRecord.Empty.With(new AccessGrant("user:daemon", AccessLevel.Admin, null));

        Assert.Equal(isNamed, AccessUpgrade.DescribeTokens(new(users, [token]), grants, now).Any());
        Assert.Empty(AccessUpgrade.DescribeTokens(new(users, [token]), grants, now.AddDays(2)));
    }
}
