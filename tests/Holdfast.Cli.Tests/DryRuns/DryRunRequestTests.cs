namespace Holdfast.Cli.Tests.DryRuns;

/// <summary>The dry runs that need more than one node, against an agent that records its requests.</summary>
[Tier(Tier.Quick), Area(Area.Management)]
public sealed class DryRunRequestTests
{
    [Theory]
    [InlineData("node evict b", "Remaining voters: a (up), c (down).")]
    [InlineData("node evict b", "that name it as a possible owner: db.")]
    [InlineData("node revoke b", "Roles that would lose this node: web.")]
    [InlineData("node confirm-down c", "Would record that node c is powered off.")]
    [InlineData("node confirm-down b", "[node.still-up]")]
    [InlineData("cluster recover", "Voters that would be evicted: b, c.")]
    [InlineData("cluster move-store --address 127.0.0.1", "[store.not-embedded]")]
    public async Task A_dry_run_only_reads(string line, string expected)
    {
        var nodes = $"[{Node("a", "up")},{Node("b", "up")},{Node("c", "down")}]";
        await using var agent = await FakeAgent.StartAsync();
        agent.On("GET /v1/nodes", nodes);
        agent.On("GET /v1/agent", """{"version":"1","node":"a","cluster":"x","state":"no-quorum","reason":""}""");
        agent.On(
            "GET /v1/cluster",
            $$"""
            {"name":"x","id":"1","profile":"lan","revision":1,"answeredBy":"a","store":"ok",
             "nodes":{{nodes}},"warnings":[],
             "roles":[{"name":"db","owner":null,"epoch":"1.1","phase":"released","state":"offline","reason":"",
                       "desired":"offline","because":"","resources":[],"possibleOwners":["b"]}]}
            """
        );

        var ran = await agent.RunAsync([.. line.Split(' '), "--dry-run", "--yes"]);

        Assert.Contains(expected, ran.Out + ran.Error, StringComparison.Ordinal);
        Assert.All(agent.Asked, request => Assert.Matches("^(GET|POST /v1/restore-quorum/plan) ", request));
    }

    private static string Node(string name, string state) =>
        $$"""
            {"name":"{{name}}","kind":"member","voter":true,"storeLeader":false,"address":"127.0.0.1",
             "state":"{{state}}","intent":"active","incarnation":1,"leaseAgeMs":1,"roles":["web"]}
            """;
}
