using System.Security.Cryptography;
using System.Text.Json;
using System.Text.RegularExpressions;
using Holdfast.Management.Tests.Service;

namespace Holdfast.Management.Tests.Policies;

/// <summary>A policy with a copy, on real vaults and with the commands of the guide.</summary>
[Tier(Tier.Integration), Area(Area.Management), Slow]
public sealed class CopiedPolicyTests(DevService dev) : IClassFixture<DevService>, IAsyncLifetime
{
    private readonly string _name = $"p{Guid.NewGuid():n}"[..9];
    private KnownVault _first = null!;
    private KnownVault _far = null!;

    private string Data => Path.Join(_first.Folder, "data");

    public async Task InitializeAsync()
    {
        _first = await KnownVault.CreateAsync(dev, _name);
        _far = await KnownVault.CreateAsync(dev, $"{_name}-far");
        Directory.CreateDirectory(Data);
        for (var number = 0; number < 30; number++)
            await File.WriteAllLinesAsync(
                Path.Join(Data, $"{number}.txt"),
                Enumerable.Range(number, 3000).Select(line => $"{line}")
            );
        await ApplyAsync(last: 3);
    }

    public async Task DisposeAsync()
    {
        await dev.RunAsync(0, ["policy", "delete", _name, "--yes"]);
        await _first.DisposeAsync();
        await _far.DisposeAsync();
    }

    [Fact]
    public async Task A_copy_gets_what_its_retention_keeps_and_is_healed_from_the_first_vault()
    {
        await BackUpAsync(3);
        await RunJobAsync("copy", _far);
        Assert.Equal((await TimesAsync(_first))[1..], await TimesAsync(_far));
        await Wait.AssertAsync(async () =>
            Assert.Single((await dev.Admin.GetAsync($"items?policy={_name}&state=met")).EnumerateArray())
        );

        await BackUpAsync(1);
        await RunJobAsync("copy", _far);
        await RunJobAsync("prune", _far);
        await RunJobAsync("copy", _far);
        var kept = (await TimesAsync(_first))[2..];
        Assert.Equal(kept, await TimesAsync(_far));

        foreach (var pack in Directory.GetFiles(Path.Join(_far.Location, "data"), "*", SearchOption.AllDirectories))
            File.Delete(pack);
        await RunJobAsync("check", _far);
        await _far.RunAsync("check", "--read-data");

        await _first.RunAsync("forget", "latest", "--yes");
        await RunJobAsync("copy", _far);
        Assert.Equal(kept, await TimesAsync(_far));
    }

    [Fact]
    public async Task A_backup_that_expired_before_it_was_copied_is_reported()
    {
        await BackUpAsync(1);
        await RunJobAsync("copy", _far);
        await BackUpAsync(4);
        await RunJobAsync("prune", _first);

        Assert.Contains("expired in the first vault before they were copied", await RunJobAsync("copy", _far));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_deleted_snapshot_is_reported_and_copied_back_once(bool isFirstVault)
    {
        var vault = isFirstVault ? _first : _far;
        await BackUpAsync(1);
        await File.WriteAllTextAsync(Path.Join(Data, "new"), "only in the second backup");
        await BackUpAsync(1);
        await RunJobAsync("copy", _far);
        var all = await TimesAsync(vault);
        Assert.Empty(await GapsAsync("point-missing"));

        await DeleteNewestAsync(vault);
        Assert.Contains("No space is freed", await RunJobAsync("prune", vault));
        Assert.Contains(
            "outside Holdfast",
            Assert.Single(await GapsAsync("point-missing")).GetProperty("reason").GetString()
        );
        await RunJobAsync("copy", _far);
        Assert.Equal(all, await TimesAsync(vault));
        Assert.Empty(await GapsAsync("point-missing"));

        await DeleteNewestAsync(vault);
        var command = Assert.Single(await GapsAsync("point-missing")).GetProperty("command").GetString()!.Split(' ')[
            1..
        ];
        await RunJobAsync("copy", _far);
        Assert.Equal(all[..1], await TimesAsync(vault));
        Assert.Contains(
            "prune.points-missing",
            await dev.RunAsync(4, ["vault", "prune", "--vault", vault.Name, "--json"])
        );

        await dev.RunAsync(0, [.. command, "--yes"]);
        Assert.Empty(await GapsAsync("point-missing"));
        await dev.RunAsync(0, ["vault", "prune", "--vault", vault.Name]);
        await RunJobAsync("copy", _far);
        Assert.Equal(all[..1], await TimesAsync(vault));
    }

    [Fact]
    public async Task A_forget_by_command_or_by_the_API_is_neither_reported_nor_copied_back()
    {
        await BackUpAsync(3);
        await RunJobAsync("copy", _far);
        Assert.Empty(await GapsAsync("point-missing"));

        await dev.RunAsync(0, ["vault", "forget", "latest", "--vault", _first.Name]);
        var copy = (await _far.ListAsync())[^1].GetProperty("id").GetString();
        using var answer = await dev.Admin.SendAsync(HttpMethod.Delete, $"snapshots/{copy}?vault={_far.Name}&delay=0s");
        Assert.True(answer.IsSuccessStatusCode);

        Assert.Empty(await GapsAsync("point-missing"));
        await RunJobAsync("copy", _far);
        Assert.Equal((2, 1), ((await TimesAsync(_first)).Length, (await TimesAsync(_far)).Length));
    }

    [Fact]
    public async Task What_a_prune_expired_is_not_missing_when_retention_is_raised_at_once()
    {
        await BackUpAsync(3);
        Assert.Empty(await GapsAsync("point-missing"));

        await ApplyAsync(last: 1);
        await RunJobAsync("prune", _first);
        await ApplyAsync(last: 20);

        Assert.Single(await TimesAsync(_first));
        Assert.Empty(await GapsAsync("point-missing"));
    }

    [Fact]
    public async Task The_backups_before_an_encryption_stay_in_both_vaults_until_the_change_is_accepted()
    {
        await BackUpAsync(2);
        var good = await TimesAsync(_first);
        foreach (var file in Directory.GetFiles(Data))
            await File.WriteAllBytesAsync(file, RandomNumberGenerator.GetBytes(14_000));
        await BackUpAsync(3);
        await PruneAndCopyAsync();

        Assert.Equal(good, (await TimesAsync(_first))[..2]);
        Assert.Equal(good, (await TimesAsync(_far))[..2]);
        var gap = Assert.Single(await GapsAsync("suspect-change"));
        Assert.Contains("Retention keeps that snapshot", gap.Text("reason"));
        var named = Regex.Match(gap.Text("reason")!, "after snapshot ([0-9a-f]{8})").Groups[1].Value;
        var copied = JsonElement.Parse(await _far.RunAsync("snapshots", "--json"))[1].Text("id")![..8];
        Assert.Contains($"Here it is {copied}", await dev.RunAsync(3, ["ls", named, "--vault", _far.Name, "--json"]));

        var command = gap.Text("command")!.Split(' ')[1..];
        Assert.Contains("3 restore points", await dev.RunAsync(0, [.. command, "--dry-run"]));
        Assert.Single(await GapsAsync("suspect-change"));

        await dev.RunAsync(0, [.. command, "--yes"]);
        Assert.Empty(await GapsAsync("suspect-change"));
        await BackUpAsync(1);
        await PruneAndCopyAsync();

        Assert.Empty(await GapsAsync("suspect-change"));
        Assert.Empty(good.Intersect([.. await TimesAsync(_first), .. await TimesAsync(_far)]));
    }

    private static async Task<string[]> TimesAsync(KnownVault vault)
    {
        var listed = JsonElement.Parse(await vault.RunAsync("snapshots", "--json"));
        return [.. listed.EnumerateArray().Select(snapshot => snapshot.GetProperty("time").GetString()!)];
    }

    private static async Task DeleteNewestAsync(KnownVault vault)
    {
        var newest = JsonElement.Parse(await vault.RunAsync("snapshots", "--json")).EnumerateArray().Last();
        File.Delete(Path.Join(vault.Location, "snapshots", newest.GetProperty("id").GetString()));
    }

    private async Task ApplyAsync(int last) =>
        await dev.RunAsync(
            0,
            ["apply", "-f", "-", "--yes"],
            $$"""
            kind: Policy
            name: {{_name}}
            user: {{Environment.UserName}}
            items: [{ directory: {{Data}} }]
            vaults: [{{_first.Name}}]
            copies: [{ vault: {{_far.Name}}, schedule: 0 3 29 2 *, rpo: 2d, retention: { keep: { last: 2 } } }]
            schedule: 0 2 29 2 *
            retention: { keep: { last: {{last}} } }
            rpo: 26h
            """
        );

    private async Task BackUpAsync(int times)
    {
        for (var run = 0; run < times; run++)
            await dev.RunAsync(0, ["policy", "run", _name, "--wait"]);
    }

    private async Task PruneAndCopyAsync()
    {
        await RunJobAsync("prune", _first);
        await RunJobAsync("copy", _far);
        await RunJobAsync("prune", _far);
    }

    private async Task<string> RunJobAsync(string kind, KnownVault vault)
    {
        var job = (await dev.Admin.GetAsync("jobs"))
            .EnumerateArray()
            .Where(job => job.GetProperty("kind").GetString() == kind && job.TryGetProperty("displayName", out _))
            .Single(job =>
                job.GetProperty("displayName").GetString()!.Contains(vault.Location, StringComparison.Ordinal)
            );
        var name = job.GetProperty("name").GetString()!;
        await dev.RunAsync(0, ["job", "run", name, "--wait", "--yes"]);
        return await dev.RunAsync(0, ["job", "show", name]);
    }

    private async Task<JsonElement[]> GapsAsync(string kind) =>
        [
            .. from item in (await dev.Admin.GetAsync("coverage")).GetProperty("items").EnumerateArray()
            from gap in item.GetProperty("gaps").EnumerateArray()
            where gap.GetProperty("kind").GetString() == kind
            select gap,
        ];
}
