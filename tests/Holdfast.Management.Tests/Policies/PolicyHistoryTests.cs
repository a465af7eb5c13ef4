using System.Text.Json;
using Holdfast.Management.Tests.Service;

namespace Holdfast.Management.Tests.Policies;

/// <summary>A policy with real backups is changed with the commands of the guide.</summary>
[Tier(Tier.Integration), Area(Area.Management), Slow]
public sealed class PolicyHistoryTests(DevService dev) : IClassFixture<DevService>, IAsyncLifetime
{
    private readonly string _name = $"p{Guid.NewGuid():n}"[..9];
    private KnownVault _vault = null!;

    private string Data => Path.Join(_vault.Folder, "data");

    public async Task InitializeAsync()
    {
        _vault = await KnownVault.CreateAsync(dev, _name);
        await File.WriteAllTextAsync(Path.Join(Directory.CreateDirectory(Data).FullName, "report"), "one");
        await ApplyAsync(_name, keepLast: 5);
        for (var run = 0; run < 3; run++)
            await RunAsync("policy", "run", _name, "--wait");
    }

    public async Task DisposeAsync()
    {
        foreach (var policy in (await dev.Admin.GetAsync("policies")).EnumerateArray())
            await RunAsync("policy", "delete", policy.GetProperty("name").GetString()!, "--yes");
        await _vault.DisposeAsync();
    }

    [Fact]
    public async Task A_renamed_policy_expires_exactly_what_the_preview_of_a_lower_retention_counted()
    {
        var (ids, prune) = (await SnapshotsAsync(), await JobAsync(_name, "prune"));
        await RunAsync("policy", "rename", _name, "renamed");

        Assert.Contains("2 restore points", await ApplyAsync("renamed", keepLast: 1, "--dry-run"));
        await ApplyAsync("renamed", keepLast: 1);
        var listed = await RunAsync("job", "run", prune, "--dry-run");
        Assert.Equal(ids[..2], ids.Where(id => listed.Contains(id[..8], StringComparison.Ordinal)));
        Assert.Equal(ids, await SnapshotsAsync());

        await RunAsync("job", "run", prune, "--wait", "--yes");
        Assert.Equal(ids[2..], await SnapshotsAsync());
    }

    [Fact]
    public async Task What_a_policy_expires_can_be_recovered_until_the_trash_is_emptied()
    {
        var prune = await JobAsync(_name, "prune");
        Assert.Contains("The undo period is 7d.", await ApplyAsync(_name, keepLast: 1));
        Assert.Contains("The undo period is 7d.", await RunAsync("job", "run", prune, "--dry-run"));

        await RunAsync("job", "run", prune, "--wait", "--yes");
        await _vault.RunAsync("forget", "--undo");
        Assert.Equal(3, (await SnapshotsAsync()).Length);

        await RunAsync("job", "run", prune, "--wait", "--yes");
        var preview = await dev.Admin.PostAsync($"vaults/{_name}/empty-trash", new { dryRun = true });
        Assert.Equal(2, preview.GetProperty("figures").GetProperty("purged").GetInt32());
        await dev.Admin.PostAsync($"vaults/{_name}/empty-trash", new { });
        await Wait.AssertAsync(() =>
            Task.FromResult(Assert.Single(Directory.GetFiles($"{_vault.Location}/snapshots")))
        );
    }

    [Fact]
    public async Task The_rules_of_a_command_spare_what_a_policy_keeps_unless_told_otherwise()
    {
        var alias = Directory.CreateSymbolicLink(Path.Join(_vault.Folder, "alias"), _vault.Location).FullName;
        string[] forget = ["vault", "forget", "--keep-last", "1", "--password-file", _vault.Key, "--vault"];
        var rules = new { keep = new { last = "1" }, dryRun = true };

        Assert.Contains($"kept by policy {_name}", await RunAsync([.. forget, _vault.Location]));
        await RunAsync([.. forget, alias]);
        var preview = await dev.Admin.PostAsync($"vaults/{_name}/forget", rules);
        Assert.Equal(0, preview.GetProperty("figures").GetProperty("forgotten").GetInt32());
        Assert.Equal(3, (await SnapshotsAsync()).Length);

        await RunAsync([.. forget, _vault.Location, "--ignore-policies"]);
        Assert.Single(await SnapshotsAsync());
    }

    [Fact]
    public async Task A_new_snapshot_has_the_offset_of_the_policys_zone()
    {
        const string Schedule = "{ when: 0 2 29 2 *, zone: Asia/Kolkata }";
        var policy = PolicyOf(_name, keepLast: 5).Replace("0 2 29 2 *", Schedule, StringComparison.Ordinal);
        await dev.RunAsync(0, ["apply", "-f", "-", "--yes"], policy);
        await RunAsync("policy", "run", _name, "--wait");

        var stored = await RunAsync("vault", "cat", "snapshot", (await SnapshotsAsync())[^1], "--vault", _name);

        Assert.EndsWith("+05:30", JsonElement.Parse(stored).GetProperty("time").GetString());
    }

    [Fact]
    public async Task A_preview_with_an_error_fails()
    {
        var invalid = PolicyOf(_name, keepLast: 5).Replace($"[{_name}]", "[absent]", StringComparison.Ordinal);

        Assert.Contains("error:", await dev.RunAsync(4, ["policy", "preview", "-f", "-"], invalid));
    }

    [Fact]
    public async Task The_snapshots_of_a_deleted_policy_stay_until_another_policy_adopts_them()
    {
        await RunAsync("policy", "delete", _name, "--yes");
        await ApplyAsync("heir", keepLast: 2);
        await RunAsync("policy", "run", "heir", "--wait");
        var (ids, prune) = (await SnapshotsAsync(), await JobAsync("heir", "prune"));

        await RunAsync("job", "run", prune, "--wait", "--yes");
        Assert.Equal(3, Assert.Single(await UnmanagedAsync()).GetProperty("snapshots").GetInt32());

        Assert.Contains("2 restore points", await RunAsync("policy", "adopt", "heir", "--yes"));
        await RunAsync("job", "run", prune, "--wait", "--yes");
        Assert.Empty(await UnmanagedAsync());
        Assert.Equal(ids[2..], await SnapshotsAsync());
    }

    [Fact]
    public async Task Unmanaged_snapshots_expire_into_the_trash()
    {
        await RunAsync("policy", "delete", _name, "--yes");
        var history = Assert.Single(await UnmanagedAsync());
        var id = history.GetProperty("id").GetString()!;

        await RunAsync("policy", "expire", id, "--vault", _name, "--dry-run");
        Assert.True(history.GetProperty("bytes").GetInt64() > 0);
        Assert.Equal(3, (await SnapshotsAsync()).Length);

        await RunAsync("policy", "expire", id, "--vault", _name, "--yes");
        Assert.Empty(await UnmanagedAsync());
        Assert.Equal(3, Directory.GetFiles(Path.Join(_vault.Location, "snapshots")).Length);
    }

    [Fact]
    public async Task Backups_follow_a_vault_that_moves_but_not_into_another_vault()
    {
        await using var other = await KnownVault.CreateAsync(dev, $"{_name}-other");
        var moved = Path.Join(_vault.Folder, "moved");
        Directory.Move(_vault.Location, moved);

        Assert.Contains("will fail", await MoveAsync(Path.Join(_vault.Folder, "misspelled")));
        await MoveAsync(moved);
        await RunAsync("policy", "run", _name, "--wait");
        Assert.Equal(4, Directory.GetFiles(Path.Join(moved, "snapshots")).Length);

        await MoveAsync(other.Location);
        Assert.Contains("accept-data", await dev.RunAsync(4, ["policy", "run", _name, "--wait"]));
        Assert.Empty(JsonElement.Parse(await other.RunAsync("snapshots", "--json")).EnumerateArray());
    }

    [Fact]
    public async Task The_rpo_is_broken_once_no_snapshot_is_left()
    {
        await WaitForStateAsync("met");

        await _vault.RunAsync(["forget", .. await SnapshotsAsync(), "--yes"]);
        await _vault.ListAsync();

        await WaitForStateAsync("broken");
    }

    private Task<string> RunAsync(params string[] arguments) => dev.RunAsync(0, arguments);

    private Task<string> ApplyAsync(string policy, int keepLast, params string[] options) =>
        dev.RunAsync(0, ["apply", "-f", "-", "--yes", .. options], PolicyOf(policy, keepLast));

    private string PolicyOf(string policy, int keepLast) =>
        $$"""
            kind: Policy
            name: {{policy}}
            user: {{Environment.UserName}}
            items: [{ directory: {{Data}} }]
            vaults: [{{_name}}]
            schedule: 0 2 29 2 *
            retention: { keep: { last: {{keepLast}} } }
            rpo: 26h
            """;

    private async Task<string> MoveAsync(string location)
    {
        var output = await RunAsync("vault", "set", _name, $"location={location}");
        var backup = await JobAsync(_name, "backup");
        await Wait.AssertAsync(async () => Assert.Contains(location, await RunAsync("job", "show", backup)));
        return output;
    }

    private Task WaitForStateAsync(string state) =>
        Wait.AssertAsync(async () =>
            Assert.Single((await dev.Admin.GetAsync($"items?policy={_name}&state={state}")).EnumerateArray())
        );

    private async Task<string> JobAsync(string policy, string kind) =>
        (await dev.Admin.GetAsync("jobs"))
            .EnumerateArray()
            .Where(job => job.TryGetProperty("policy", out var name) && name.GetString() == policy)
            .Single(job => job.GetProperty("kind").GetString() == kind)
            .GetProperty("name")
            .GetString()!;

    /// <summary>Returns the IDs, the oldest first.</summary>
    private async Task<string[]> SnapshotsAsync()
    {
        var listed = JsonElement.Parse(await _vault.RunAsync("snapshots", "--json"));
        return [.. listed.EnumerateArray().Select(snapshot => snapshot.GetProperty("id").GetString()!)];
    }

    private async Task<JsonElement[]> UnmanagedAsync() =>
        [.. (await dev.Admin.GetAsync($"unmanaged-snapshots?vault={_name}")).GetProperty("histories").EnumerateArray()];
}
