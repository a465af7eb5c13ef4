namespace Holdfast.Cli.Tests;

[Tier(Tier.Quick), Area(Area.Management)]
public sealed class OverviewCommandTests
{
    [Theory]
    [InlineData("up", "ok", "unknown", "1 of 1 online")]
    [InlineData("down", "ok", "no", "web: its node is down")]
    [InlineData("up", "no-quorum", "no", "no quorum")]
    public async Task Without_the_management_service_it_answers_but_never_with_yes(
        string node,
        string store,
        string verdict,
        string evidence
    )
    {
        await using var agent = await FakeAgent.StartAsync();
        agent.On("GET /v1/cluster", Samples.Status(Samples.Role(), Samples.Node(state: node), store));

        var ran = await agent.RunAsync("status");

        Assert.Equal(("", $"Is everything running? {verdict}"), (ran.Error, ran.Lines[0]));
        Assert.Contains("Is everything protected? unknown", ran.Lines);
        Assert.Contains(evidence, ran.Out, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_role_whose_server_is_offline_does_not_count_as_running()
    {
        await using var agent = await FakeAgent.StartAsync();
        var role = Samples.Role().Replace("ip-address\",\"state\":\"online", "ip-address\",\"state\":\"offline");
        agent.On("GET /v1/cluster", Samples.Status(role, Samples.Node(), "ok"));

        var ran = await agent.RunAsync("status");

        Assert.Contains("web: partly offline", ran.Out, StringComparison.Ordinal);
    }
}
