using Holdfast.Agent.Fleet;
using Holdfast.Contracts.Http;
using Microsoft.AspNetCore.Http;

namespace Holdfast.Agent.Tests.Fleet;

[Tier(Tier.Quick), Area(Area.Fleet)]
public sealed class FleetFeatureTests
{
    [Fact]
    public async Task A_request_to_a_fleet_server_that_has_no_socket_yet_is_told_to_try_again()
    {
        using var directory = new TempDirectory();
        using var client = new HttpClient(UnixHttp.HandlerFor(Path.Join(directory.Path, "fleet.sock")));
        var http = new DefaultHttpContext { Request = { Method = HttpMethods.Get } };

        var error = await Assert.ThrowsAsync<HoldfastException>(() =>
            FleetFeature.SendAsync(http, client, "http://fleet/v1/fleet")
        );

        Assert.Equal("fleet.server-unavailable", error.Code);
        Assert.Contains("it is still starting", error.Message, StringComparison.Ordinal);
    }
}
