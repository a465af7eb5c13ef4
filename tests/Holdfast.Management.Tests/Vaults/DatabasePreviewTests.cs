using System.Text.Json;
using Holdfast.Cluster;
using Holdfast.Contracts.Helpers.Vaults;
using Holdfast.Contracts.Vaults;
using Holdfast.Management.Vaults;

namespace Holdfast.Management.Tests.Vaults;

[Tier(Tier.Quick), Area(Area.Management)]
public sealed class DatabasePreviewTests
{
    private const string FirstReleasePlan = """
        { "base": "0123456789abcdef", "baseTime": "2026-01-01T00:00:00Z", "logs": 2, "bytes": 100 }
        """;

    private static readonly RestoreAsked Request = new("vault", null, null, "/srv/new", "a", Database: new("main"));

    [Fact]
    public void A_preview_has_its_facts_in_fields_and_keeps_its_released_text()
    {
        var plan = JsonSerializer.Deserialize(FirstReleasePlan, PreviewHelpers.PreviewDatabaseRestore.ResultType)!;
        plan = plan with { Notes = ["Copy."], Warnings = ["Gap."], StartCommand = "run" };

        var answer = DatabasePreview.Of(Request, plan with { ReusedTimelines = [new(2, "ab")] });

        Assert.EndsWith(
            "Copy. Warning: Gap. Nothing was changed. After the restore, start the server with: run",
            answer.Reason,
            StringComparison.Ordinal
        );
        Assert.Equal(("Copy.", "Gap.", "run"), (answer.Notes![^1], answer.Warnings![0], answer.StartCommand));
        Assert.Equal("ab", Assert.Single(answer.ReusedTimelines!).UntilSnapshot);
        Assert.Null(DatabasePreview.Of(Request, plan).ReusedTimelines);
    }

    [Fact]
    public void A_node_that_is_not_upgraded_may_dump_a_database_but_not_restore_it()
    {
        var plan = JsonSerializer.Deserialize(FirstReleasePlan, PreviewHelpers.PreviewDatabaseRestore.ResultType)!;
        var dumpPlan = JsonSerializer.Deserialize(FirstReleasePlan, PreviewHelpers.PreviewDatabaseDump.ResultType)!;

        var error = Assert.Throws<HoldfastException>(() => DatabasePreview.Of(Request, plan));
        var dump = DatabasePreview.Of(Request with { Database = new("main", Only: "orders") }, dumpPlan).Reason;
        var upgraded = DatabasePreview.Of(Request, plan with { Notes = [] }).Reason;

        Assert.Equal((ErrorKind.Conflict, "database.node-too-old"), (error.Kind, error.Code));
        Assert.Contains("is dumped", dump, StringComparison.Ordinal);
        Assert.Contains("is restored", upgraded, StringComparison.Ordinal);
    }
}
