using System.Net;
using System.Text.Json;

namespace Holdfast.Management.Tests.Service;

/// <summary>It has its own service, because other tests' jobs and vaults would be items too.</summary>
[Tier(Tier.Integration), Area(Area.Management)]
public sealed class CoverageServiceTests(DevService dev) : IClassFixture<DevService>
{
    [Fact]
    [Slow]
    public async Task A_gap_is_closed_by_its_command_and_opens_again_when_the_vault_is_damaged_or_the_snapshot_forgotten()
    {
        await using var vault = await KnownVault.CreateAsync(dev, "office");
        await dev.Admin.SendAsync(HttpMethod.Delete, "vaults/office");
        var data = Directory.CreateDirectory(Path.Join(vault.Folder, "data")).FullName;
        await File.WriteAllTextAsync(Path.Join(data, "file"), "content");
        using var job = new StringContent(
            $"{{ kind: Job, name: by-hand, run: backup, schedule: on-demand, user: {Environment.UserName}, "
                + $"vault: {vault.Location}, password-file: {vault.Folder}/key, paths: [{data}] }}"
        );
        await dev.Admin.PostAsync("apply", job);
        await dev.Admin.WaitForAsync("coverage", report =>
            report.GetRawText().Contains(data, StringComparison.Ordinal)
        );

        var gap = await GapAsync(data);
        Assert.Equal("no-restore-point", gap.Text("kind"));
        await dev.RunAsync(0, gap.Text("command")!.Split(' ')[1..]);

        Assert.Equal("no-off-node-copy", (await GapAsync(data)).Text("kind"));
        var listed = JsonElement.Parse(await vault.RunAsync("snapshots", "--json"))[0];
        var row = (await dev.Admin.GetAsync("snapshots?host=by-hand")).GetProperty("items")[0];
        Assert.Equal((await dev.Admin.GetAsync("cluster")).Text("id"), listed.Text("cluster"));
        Assert.NotNull(listed.Text("consistency"));
        Assert.Equal(listed.Text("consistency"), row.Text("consistency"));

        using var check = new StringContent(
            $"{{ kind: Job, name: check, run: check, schedule: on-demand, user: {Environment.UserName}, "
                + $"vault: {vault.Location}, password-file: {vault.Folder}/key }}"
        );
        await dev.Admin.PostAsync("apply", check);
        var pack = Directory.GetFiles(Path.Join(vault.Location, "data"), "*", SearchOption.AllDirectories)[0];
        File.Move(pack, Path.Join(vault.Folder, "pack"));
        await dev.RunAsync(4, ["job", "run", "check", "--wait"]);
        Assert.EndsWith("job check found damaged.", (await GapAsync(data)).Text("reason"));

        File.Move(Path.Join(vault.Folder, "pack"), pack);
        await dev.RunAsync(0, ["job", "run", "check", "--wait"]);
        Assert.Equal("no-off-node-copy", (await GapAsync(data)).Text("kind"));

        string[] byHand = ["vault", "check", "--vault", vault.Location, "--password-file", $"{vault.Folder}/key"];
        File.Move(pack, Path.Join(vault.Folder, "pack"));
        await dev.RunAsync(4, byHand);
        Assert.EndsWith("a check found damaged.", (await GapAsync(data)).Text("reason"));
        File.Move(Path.Join(vault.Folder, "pack"), pack);
        await dev.RunAsync(0, byHand);

        await vault.RunAsync("forget", listed.Text("id")!, "--delay", "1d");
        Assert.EndsWith("is in the trash.", (await GapAsync(data)).Text("reason"));
    }

    [Fact]
    [Slow]
    public async Task Open_gaps_show_in_the_exit_code_overview_metrics_and_alerts_until_they_are_accepted()
    {
        const string Alerts = "alerts?rule=coverage-gap";
        await dev.RunAsync(0, ["alert", "rule", "set", "coverage-gap", "--for", "0s"]);
        await dev.Admin.WaitForAsync(Alerts, page =>
            page.GetRawText().Contains("coverage:cluster:", StringComparison.Ordinal)
        );
        Assert.Contains("\"/coverage\"", (await dev.Admin.GetAsync("overview")).GetProperty("needs").GetRawText());
        Assert.Contains("holdfast_coverage_gap{kind=\"cluster\"", await dev.Admin.Http.GetStringAsync("metrics"));
        Assert.Contains("It has no backup", await dev.RunAsync(4, ["coverage"]));

        var ids = (await dev.Admin.GetAsync("coverage"))
            .GetProperty("items")
            .EnumerateArray()
            .Select(item => item.Text("id")!)
            .ToList();
        foreach (var id in ids)
            await dev.RunAsync(0, ["coverage", "accept", id, "--reason", "a test cluster"]);

        // Other tests may start a database server on this machine at any time.
        await dev.Admin.WaitForAsync(Alerts, page =>
            !ids.Any(id => page.GetRawText().Contains($"coverage:{id}/", StringComparison.Ordinal))
        );
        var open = (await dev.Admin.GetAsync("coverage")).GetProperty("summary").GetProperty("openGaps").GetInt32();
        Assert.Contains("a test cluster", await dev.RunAsync(open == 0 ? 0 : 4, ["coverage"]));

        foreach (var id in ids)
            await dev.Admin.SendAsync(HttpMethod.Post, "coverage/withdraw", new { item = id });
        Assert.DoesNotContain("a test cluster", await dev.RunAsync(4, ["coverage"]));
    }

    [Fact]
    [Slow]
    public async Task Protecting_an_item_in_a_second_vault_copies_its_backup()
    {
        await using var first = await KnownVault.CreateAsync(dev, "first");
        await using var second = await KnownVault.CreateAsync(dev, "second");

        await dev.RunAsync(0, ["coverage", "protect", "cluster:dev", "--vault", "first"]);
        Assert.Contains(
            "now copies",
            await dev.RunAsync(0, ["coverage", "protect", "cluster:dev", "--vault", "second"])
        );

        var copy = JsonElement.Parse(await second.RunAsync("snapshots", "--json"))[0];
        Assert.Contains(copy.Text("original"), (await first.ListAsync()).Select(row => row.Text("id")));
        var policy = Assert.Single((await dev.Admin.GetAsync("policies")).EnumerateArray());
        await dev.RunAsync(0, ["policy", "delete", policy.Text("name")!, "--yes"]);
    }

    [Fact]
    public async Task Invalid_acceptances_are_refused()
    {
        using var viewer = await dev.WithTokenAsync("viewer");
        var item = (await dev.Admin.WaitForAsync("coverage", _ => true)).GetProperty("items")[0].Text("id");

        Assert.Equal(
            HttpStatusCode.Forbidden,
            (await viewer.RefusedAsync(HttpMethod.Post, "coverage/accept", new { item, reason = "x" })).Status
        );
        Assert.Equal("coverage.reason-invalid", await RefusedAsync("accept", new { item, reason = " " }));
        Assert.Equal(
            "coverage.item-not-found",
            await RefusedAsync("accept", new { item = "disk:no/such", reason = "x" })
        );
        Assert.Equal("coverage.not-accepted", await RefusedAsync("withdraw", new { item }));
        Assert.Equal("vault.not-found", await RefusedAsync("protect", new { item, vault = "nowhere" }));
    }

    private async Task<string?> RefusedAsync(string action, object body) =>
        (await dev.Admin.RefusedAsync(HttpMethod.Post, $"coverage/{action}", body)).Code;

    private async Task<JsonElement> GapAsync(string name)
    {
        var items = JsonElement.Parse(await dev.RunAsync(4, ["coverage", "--json"])).GetProperty("items");
        var item = Assert.Single(items.EnumerateArray(), item => item.Text("name") == name);
        Assert.Equal(("directory", false), (item.Text("kind"), item.GetProperty("protected").GetBoolean()));
        return Assert.Single(item.GetProperty("gaps").EnumerateArray());
    }
}
