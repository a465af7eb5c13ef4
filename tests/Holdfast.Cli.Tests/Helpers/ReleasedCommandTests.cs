using System.Text.Json;
using System.Text.Json.Nodes;
using Holdfast.Cluster.Roles;
using Holdfast.Contracts.Nodes;

namespace Holdfast.Cli.Tests.Helpers;

/// <summary>During an upgrade, an older agent runs these hidden commands and reads their last line.</summary>
[Tier(Tier.Quick), Area(Area.Upgrade)]
public sealed class ReleasedCommandTests
{
    [Fact]
    public async Task Database_member_prints_its_answer_or_its_error_and_exits_with_0()
    {
        using var directory = new TempDirectory();
        await File.WriteAllTextAsync(directory["file"], "");

        var inspected = await MemberAsync("Inspect", directory["data"]);
        var failed = await MemberAsync("Stage", directory["file/data"]);

        Assert.Equal("Empty", (string?)inspected["Directory"]?["State"]);
        Assert.Equal("database.directory-failed", (string?)failed["Error"]?["Code"]);
    }

    [Fact]
    public async Task Write_back_prints_its_error_as_JSON()
    {
        using var scratch = await ScratchVault.MakeAsync();
        var order = new WriteBackOrder("data", scratch.Vault, "", new('0', 64), "/srv/data", scratch["disk"], 1);

        var ran = await scratch.RunAsync(
            "write-back",
            "check",
            "--json",
            $"--order={JsonSerializer.Serialize(order, ApiJson.Default.WriteBackOrder)}",
            $"--directory={scratch.Folder}",
            $"--progress-file={scratch["progress"]}"
        );

        Assert.Equal((4, "vault.snapshot-missing"), (ran.Exit, (string?)JsonNode.Parse(ran.Error)?["code"]));
    }

    private static async Task<JsonNode> MemberAsync(string step, string data)
    {
        var request =
            $$"""{"Step":"{{step}}","Cluster":"c","Role":"r","Node":"a","Credentials":{},"Data":"{{data}}"}""";
        var ran = await CommandLineRun.OfAsync(["database", "member"], environment: name =>
            name == "HOLDFAST_MEMBER_REQUEST" ? request : null
        );
        Assert.True(ran.Exit == 0, ran.Error);
        return JsonNode.Parse(ran.Lines[^1])!;
    }
}
