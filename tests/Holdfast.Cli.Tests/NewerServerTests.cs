namespace Holdfast.Cli.Tests;

/// <summary>During a rolling upgrade, responses can have fields that this version does not know.</summary>
[Tier(Tier.Quick), Area(Area.Upgrade)]
public sealed class NewerServerTests
{
    private const string Service = "/v1/management/service/api/v1";

    [Fact]
    public async Task A_response_with_an_unknown_field_is_read_and_printed_without_escapes()
    {
        const string Known = """
            "works":true,"sentence":"'café' works.","hint":null,"database":"h","version":null,"milliseconds":1,"schema":null
            """;
        await using var agent = await FakeAgent.StartAsync();
        agent.On($"POST {Service}/database/test", $$"""{{{Known}},"added":1}""");

        var ran = await agent.RunAsync("settings", "test-database", "--json");

        Assert.Equal(("", 0, $"{{{Known}}}\n"), (ran.Error, ran.Exit, ran.Out));
    }

    [Fact]
    public async Task Unknown_settings_are_shown_and_survive_a_change()
    {
        const string Settings = """{"requestsPerSecond":100,"added":7}""";
        await using var agent = await FakeAgent.StartAsync();
        agent.On($"GET {Service}/settings", Settings).On($"PUT {Service}/settings", """{"message":"Saved."}""");

        var table = await agent.RunAsync("settings", "show");
        var json = await agent.RunAsync("settings", "show", "--json");
        await agent.RunAsync("settings", "set", "requestsPerSecond=50");

        Assert.Matches("added +7", table.Out);
        Assert.Equal(Settings + "\n", json.Out);
        Assert.Equal($$"""PUT {{Service}}/settings {"requestsPerSecond":50,"added":7}""", agent.Asked.Last());
    }
}
