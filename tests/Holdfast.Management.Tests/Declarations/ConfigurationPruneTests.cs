using System.Net;
using Holdfast.Management.Tests.Service;
using static Holdfast.Management.Tests.Declarations.ConfigurationFolder;
using static Holdfast.Management.Tests.Declarations.ConfigurationSamples;

namespace Holdfast.Management.Tests.Declarations;

[Tier(Tier.Integration), Area(Area.Management), Slow]
public sealed class ConfigurationPruneTests : IAsyncLifetime, IDisposable
{
    private readonly ConfigurationFolder _folder = new();
    private readonly DevService _dev = new();

    public Task InitializeAsync() => _dev.InitializeAsync();

    public Task DisposeAsync() => _dev.DisposeAsync();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task A_prune_needs_confirmation_and_keeps_the_data_the_service_and_the_last_administrator()
    {
        var empty = await ExportAsync(_dev);
        _folder.Write("mirror/.keep");
        var all = _folder.Write(
            "all.yaml",
            VaultYaml("office", _folder.Path),
            PolicyYaml("gold", _folder.Path),
            ClusterYaml(_folder.Path, await NodeOfAsync(_dev)),
            ChannelYaml("ops"),
            "{ kind: AlertRule, name: mine, trigger: node-down, escalation: [{ channels: ops }] }\n",
            "{ kind: User, name: maria, level: viewer }\n"
        );
        await _dev.RunAsync(0, ["secret", "set", "shop-db"], Password);
        await _dev.RunAsync(0, ["apply", "-f", all, "--create-vault", "office"]);
        await _dev.RunAsync(0, ["policy", "run", "gold", "--wait"]);
        var full = await ExportAsync(_dev);
        string[] prune = ["apply", "-f", _folder.Write("none.yaml", "kind: Settings\n"), "--prune"];

        Assert.Contains("- policy gold", await _dev.RunAsync(2, prune));
        Assert.Equal(full, await ExportAsync(_dev));
        var first = await _dev.RunAsync(0, [.. prune, "--yes"]);

        Assert.Contains("Sync mirror: deleted", first);
        Assert.Contains("User admin is not in the files, but stays", first);
        Assert.Contains("Role management is not in the files, but stays", first);
        Assert.Contains("its recovery sheet has not been saved", first);
        await _dev.RunAsync(0, ["vault", "sheet", "office"]);
        await _dev.RunAsync(0, ["vault", "sheet", "office", "--saved"]);
        await Wait.AssertAsync(async () => Assert.Empty((await _dev.Admin.GetAsync("jobs")).EnumerateArray()));
        Assert.Contains("deletes its sealed password", await _dev.RunAsync(0, [.. prune, "--yes"]));
        Assert.Equal(empty, await ExportAsync(_dev));
        Assert.Single(Directory.GetFiles($"{_folder.Path}/office/snapshots"));
        Assert.True(File.Exists($"{_folder.Path}/data/report.txt"));
    }

    [Fact]
    public async Task A_prune_deletes_nothing_that_is_needed_unconfirmed_or_in_an_unreadable_file()
    {
        var policy = PolicyYaml("gold", _folder.Path) + "alert-channels: [ops]\n";
        var all = _folder.Write(
            "all.yaml",
            VaultYaml("office", _folder.Path),
            ChannelYaml("ops"),
            ChannelYaml("spare"),
            policy
        );
        await _dev.RunAsync(0, ["apply", "-f", all, "--create-vault", "office"]);
        await _dev.RunAsync(0, ["vault", "sheet", "office"]);
        await _dev.RunAsync(0, ["vault", "sheet", "office", "--saved"]);
        var before = await ExportAsync(_dev);
        var files = new[] { new { name = "gold.yaml", text = policy } };

        foreach (var text in (string[])["", "# nothing\n", "---\n", "{ kind: Settings"])
            await _dev.RunAsync(2, ["apply", "-f", _folder.Write("bad.yaml", text), "--prune", "--yes"]);
        var unconfirmed = await _dev.Admin.RefusedAsync(HttpMethod.Post, "configuration", new { files, prune = true });
        var plan = await JsonAsync(_dev, "diff", "-f", _folder.Write("gold.yaml", policy), "--prune");

        Assert.Equal((HttpStatusCode.Conflict, "configuration.prune-unconfirmed"), unconfirmed);
        Assert.Equal(["Channel/spare"], plan.GetProperty("removals").EnumerateArray().Select(one => one.GetString()));
        Assert.Equal(before, await ExportAsync(_dev));
    }

    [Fact]
    public async Task A_policy_that_a_file_renames_is_not_pruned()
    {
        var all = _folder.Write("all.yaml", VaultYaml("office", _folder.Path), PolicyYaml("gold", _folder.Path));
        await _dev.RunAsync(0, ["apply", "-f", all, "--create-vault", "office"]);
        _folder.Write(
            "all.yaml",
            VaultYaml("office", _folder.Path),
            PolicyYaml("documents", _folder.Path) + "id: gold\n"
        );

        var done = await JsonAsync(_dev, "apply", "-f", all, "--prune", "--yes");

        Assert.Empty(done.GetProperty("removals").EnumerateArray());
        Assert.Contains("name: documents\nid: gold", await ExportAsync(_dev));
    }
}
