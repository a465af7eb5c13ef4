using Holdfast.Agent.Doors;
using Microsoft.AspNetCore.Http;

namespace Holdfast.Agent.Tests.Hosting;

[Tier(Tier.Quick), Area(Area.Cluster)]
public sealed class ForwarderTests
{
    [Theory]
    [InlineData("/api/v1/roles/web", "/api/v1/roles/web")]
    [InlineData("/api/v1/roles/web#old", "/api/v1/roles/web%23old")]
    [InlineData("/api/v1/roles/web?old", "/api/v1/roles/web%3Fold")]
    [InlineData("/api/v1/access/group%2Fops", "/api/v1/access/group%2Fops")]
    [InlineData("/%2e%2e/%2e%2e/roles", "/%252e%252e/%252e%252e/roles")]
    [InlineData(@"/..\..\roles", "/..%5C..%5Croles")]
    public void A_forwarded_path_arrives_whole_and_stays_below_the_peer_prefix(string decoded, string sent)
    {
        var target = Forwarder.Below("https://b" + Forwarder.PeerPrefix, decoded, new QueryString("?limit=1"));

        Assert.Equal($"{Forwarder.PeerPrefix}{sent}?limit=1", target?.PathAndQuery);
    }

    [Theory]
    [InlineData("/../../backup")]
    [InlineData("/api/..")]
    [InlineData("/./api")]
    [InlineData("-other/api")]
    public void A_path_that_could_leave_the_peer_prefix_is_not_forwarded(string decoded) =>
        Assert.Null(Forwarder.Below("https://b" + Forwarder.PeerPrefix, decoded, QueryString.Empty));
}
