using Holdfast.Management.Alerts;

namespace Holdfast.Management.Tests.Alerts;

[Tier(Tier.Quick), Area(Area.Management)]
public sealed class OAuthTokenClientTests
{
    [Theory]
    [InlineData(401, """{"error_description":"s3cret has expired"}""", "*** has expired")]
    [InlineData(307, "", "redirects are not followed")]
    [InlineData(200, "<html>", "is not JSON")]
    [InlineData(200, "[]", "has no access_token")]
    public async Task A_response_without_a_token_is_explained_and_retried(int status, string response, string reason)
    {
        await using var provider = await HttpReceiver.StartAsync(status, response);

        var failure = await Assert.ThrowsAsync<AlertDeliveryException>(() =>
            OAuthTokenClient.RequestAsync(new() { TokenUrl = provider.Url, ClientId = "c" }, "s3cret", default)
        );

        Assert.Contains(reason, failure.Reason);
        Assert.False(failure.Permanent);
        Assert.Single(provider.Requests);
    }
}
