using System.Text.Json;
using Holdfast.Cluster;
using Holdfast.Contracts.Helpers.Vaults;
using Holdfast.Contracts.Nodes;
using Holdfast.Management.Vaults;

namespace Holdfast.Management.Tests.Vaults;

[Tier(Tier.Quick), Area(Area.Management)]
public sealed class DatabasePreviewTextTests
{
    private const string FirstReleasePlan = """
        { "base": "0123456789abcdef", "baseTime": "2026-01-01T00:00:00Z", "logs": 2, "bytes": 100 }
        """;

    [Fact]
    public void A_node_that_is_not_upgraded_may_dump_a_database_but_not_restore_it()
    {
        var plan = JsonSerializer.Deserialize(FirstReleasePlan, PreviewHelpers.PreviewDatabaseRestore.ResultType)!;
        var dumpPlan = JsonSerializer.Deserialize(FirstReleasePlan, PreviewHelpers.PreviewDatabaseDump.ResultType)!;
        var database = new DatabaseWanted("main");

        var error = Assert.Throws<HoldfastException>(() => DatabasePreviewText.Describe(database, plan));
        var dump = DatabasePreviewText.Describe(database with { Only = "orders" }, dumpPlan);
        var upgraded = DatabasePreviewText.Describe(database, plan with { Notes = [] });

        Assert.Equal((ErrorKind.Conflict, "database.node-too-old"), (error.Kind, error.Code));
        Assert.Contains("is dumped", dump, StringComparison.Ordinal);
        Assert.Contains("is restored", upgraded, StringComparison.Ordinal);
    }
}
