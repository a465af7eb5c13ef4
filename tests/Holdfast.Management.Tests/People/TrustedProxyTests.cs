using Holdfast.Contracts.Nodes;
using Holdfast.Management.Settings;
using Microsoft.AspNetCore.Http;

namespace Holdfast.Management.Tests.People;

[Tier(Tier.Quick), Area(Area.Management)]
public sealed class TrustedProxyTests
{
    [Theory]
    [InlineData("192.0.2.9", "192.0.2.1", "http 192.0.2.9")]
    [InlineData("10.0.0.1", "192.0.2.1", "https 192.0.2.1")]
    [InlineData("10.0.0.1", "192.0.2.66, 192.0.2.1, 10.0.0.2", "https 192.0.2.1")]
    [InlineData("10.0.0.1", "192.0.2.66, unknown", "https 10.0.0.1")]
    [InlineData("10.0.0.1", "", "https 10.0.0.1")]
    [InlineData("10.0.0.1", "::ffff:192.0.2.1", "https 192.0.2.1")]
    [InlineData("::1", "[2001:db8::1]:4711", "https 2001:db8::1")]
    public void The_client_is_the_nearest_address_that_is_no_trusted_proxy(string peer, string forwarded, string client)
    {
        var headers = new HeaderDictionary
        {
            [ManagementRole.AddressHeader] = peer,
            [ManagementRole.SchemeHeader] = "http",
            ["X-Forwarded-For"] = forwarded,
            ["X-Forwarded-Proto"] = "https",
        };

        TrustedProxies.Apply(headers, ["10.0.0.0/28", "::1"]);

        Assert.Equal(client, $"{headers[ManagementRole.SchemeHeader]} {headers[ManagementRole.AddressHeader]}");
    }

    [Theory]
    [InlineData("proxy")]
    [InlineData("10.1")]
    [InlineData("10.0.0.0/33")]
    [InlineData("0.0.0.0/0")]
    [InlineData(null)]
    public void An_invalid_or_unlimited_network_is_refused(string? proxy) =>
        Assert.Equal("trustedProxies[0]", Assert.Single(SettingsRules.Validate(new(TrustedProxies: [proxy!]))).Field);
}
