using Microsoft.AspNetCore.Http;

namespace Holdfast.Cli.Tests;

[Tier(Tier.Quick), Area(Area.Membership)]
public sealed class AgentRestartTests
{
    [Theory]
    [InlineData("move-store", "--address", "10.0.0.11")]
    [InlineData("recover")]
    public async Task A_command_that_replaces_the_store_returns_when_the_next_agent_is_a_member(params string[] command)
    {
        Queue<string?> states = new(["starting", null, "fenced", "member"]);
        await using var agent = await FakeAgent.StartAsync();
        agent.Stream($"POST /v1/{command[0]}", ["""{"result":"Done."}"""]);
        agent.On("GET /v1/agent", async http =>
        {
            if (states.Dequeue() is { } state)
                await http.Response.WriteAsync(
                    $$"""{"version":"2","node":"a","cluster":"office","state":"{{state}}","reason":""}"""
                );
            else
                http.Response.StatusCode = StatusCodes.Status503ServiceUnavailable;
        });

        var ran = await agent.RunAsync(["cluster", .. command, "--yes"]);

        Assert.Equal(("", 0), (ran.Error, ran.Exit));
        Assert.Empty(states);
    }
}
