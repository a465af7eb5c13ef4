namespace Holdfast.Cli.Tests;

[Tier(Tier.Quick), Area(Area.Management)]
public sealed class HistoryTests
{
    private const string Api = "/v1/management/service/api/v1/history";

    [Theory]
    [InlineData("", 0, "a:/state/history.db")]
    [InlineData("""{"source":"file","name":"c","problem":"Node c is down."}""", 4, "Node c is down.")]
    [InlineData("""{"source":"file","name":"c"}""", 7, "Copying the history.")]
    public async Task A_move_succeeds_only_when_nothing_is_missing(string gap, int exit, string printed)
    {
        await using var agent = await FakeAgent.StartAsync();
        agent.On($"POST {Api}/move", """{"message":"The history is moving."}""");
        agent.On(
            $"GET {Api}",
            $$"""
            {"storage":"replicated","location":"database role history","database":"history","available":true,
             "missing":[{{gap}}],"warnings":[],
             "importedFiles":[{"node":"a","path":"/state/history.db","imported":"2026-11-01T12:00:00Z"}]}
            """
        );

        var ran = await agent.RunAsync("history", "move", "--nodes", "a,b,c", "--timeout", "1ms");

        Assert.Equal(exit, ran.Exit);
        Assert.Contains(printed, ran.Out, StringComparison.Ordinal);
    }
}
