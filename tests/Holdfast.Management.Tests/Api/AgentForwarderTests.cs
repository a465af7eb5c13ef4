using System.Net;
using Holdfast.Management.Tests.Service;

namespace Holdfast.Management.Tests.Api;

[Collection(DevCollection.Name)]
[Tier(Tier.Integration), Area(Area.Management)]
public sealed class AgentForwarderTests(DevService dev)
{
    [Theory]
    [InlineData("management", HttpStatusCode.OK)]
    [InlineData("management%23old", HttpStatusCode.BadRequest)]
    [InlineData("management%3Fold", HttpStatusCode.BadRequest)]
    public async Task A_path_parameter_reaches_the_agent_whole(string role, HttpStatusCode expected)
    {
        using var answer = await dev.Admin.Http.GetAsync($"api/v1/roles/{role}");

        Assert.Equal(expected, answer.StatusCode);
    }
}
