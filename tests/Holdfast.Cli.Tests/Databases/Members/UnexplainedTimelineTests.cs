using Holdfast.Testing;
using static Holdfast.Cli.Tests.Databases.Members.DataDirectoryTests;

namespace Holdfast.Cli.Tests.Databases.Members;

[Tier(Tier.Integration), Area(Area.Postgres)]
public sealed class UnexplainedTimelineTests
{
    // Replication rule 18.
    [RootFact]
    [Slow]
    public async Task A_failover_does_not_explain_another_timeline_of_the_same_number()
    {
        await using var lab = await MemberLab.StartAsync();
        var (a, b, c) = (lab.Add("a"), lab.Add("b"), lab.Add("c"));
        await a.CreatePrimaryAsync();
        await b.CloneAndStartAsync(a);
        await c.CloneAndStartAsync(a);
        await c.CatchUpAsync(a);
        await c.PromoteAsync(3);
        await c.SqlAsync("INSERT INTO t VALUES ('only here')");
        await a.SqlAsync("INSERT INTO t VALUES ('1')");
        await b.CatchUpAsync(a);
        await b.PromoteAsync(3);
        await b.Server.CheckpointAsync(default);

        await AssertRefusedAsync(
            "database.diverged-unexplained",
            c.Server.RejoinAsync(await b.AsSourceAsync(), default)
        );

        await c.StartAsync();
        Assert.Equal("only here", await c.RowsAsync());
    }
}
