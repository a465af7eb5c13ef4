using System.Text.Json;
using Dapper;
using Holdfast.Contracts.Nodes;
using Holdfast.Linux.Native;
using Holdfast.Management.Repository;
using Microsoft.Data.Sqlite;

namespace Holdfast.Management.Tests.Service;

[Tier(Tier.Integration), Area(Area.Management), Slow]
public sealed class MaskedSearchTests(DevService dev) : IClassFixture<DevService>
{
    private static readonly string[] OldRows =
    [
        "cannot reach postgres://app:hunter2@db",
        "first hunter2",
        "cannot reach postgres://app:hunter2@db",
        "second hunter2",
        "cannot reach postgres://app:hunter2@db",
    ];

    [Theory]
    [InlineData("events", "message", "events (at, node, kind, message) VALUES (@at, 'a', 'old', @text)")]
    [InlineData(
        "history/audit",
        "what",
        "audit (at, who, origin, node, what) VALUES (@at, 'root', 'socket', 'a', @text)"
    )]
    public async Task A_viewers_search_does_not_match_a_secret_that_an_older_version_stored(
        string list,
        string field,
        string insert
    )
    {
        await Wait.AssertAsync(() => dev.Admin.GetAsync(list));
        SqliteLibrary.Load();
        await using var history = new SqliteConnection(
            $"Data Source={ManagementRole.HistoryIn(dev.State)};Pooling=false"
        );
        var at = Stamp.Of(TimeProvider.System.GetUtcNow());
        await history.ExecuteAsync($"INSERT INTO {insert}", OldRows.Select(text => new { at, text }));
        using var viewer = await dev.WithTokenAsync("viewer");

        var first = await viewer.GetAsync($"{list}?text=hunter&limit=1");
        var last = await viewer.GetAsync($"{list}?text=hunter&limit=1&after={first.GetProperty("next")}");

        Assert.Equal(["second hunter2"], Texts(first));
        Assert.Equal(["first hunter2"], Texts(last));
        Assert.Equal(JsonValueKind.Null, last.GetProperty("next").ValueKind);
        Assert.Empty(Texts(await viewer.GetAsync($"{list}?text=app:h")));
        Assert.Equal(3, Texts(await viewer.GetAsync($"{list}?text=postgres://app")).Count);
        Assert.Equal(3, Texts(await dev.Admin.GetAsync($"{list}?text=app:h")).Count);

        List<string> Texts(JsonElement page) =>
            [.. page.GetProperty("items").EnumerateArray().Select(row => row.GetProperty(field).ToString())];
    }
}
