using System.Net;
using System.Text.Json;

namespace Holdfast.Management.Tests.Service;

[Collection(DevCollection.Name)]
[Tier(Tier.Integration), Area(Area.Management)]
public sealed class FileProtectionTests(DevService dev)
{
    [Fact]
    public async Task Selected_paths_are_literal_and_overwriting_needs_confirmation()
    {
        await using var vault = await KnownVault.CreateAsync(dev, "literal");
        var data = Directory.CreateDirectory($"{vault.Folder}/data").FullName;
        string[] selected = ["${HOME}", "*", "a\rb", "a\\b", "report [final].txt"];
        foreach (var name in (string[])[.. selected, "ab", "a b", "report f.txt"])
            await File.WriteAllTextAsync($"{data}/{name}", "saved");
        await vault.RunAsync("backup", data);
        var node = (await dev.Admin.GetAsync("nodes"))[0].GetProperty("name").GetString();
        var restored = $"{vault.Folder}/out{data}";

        Assert.Equal("completed", Text(await RestoreAsync(Request(selected)), "state"));
        Assert.Equal(selected, Directory.GetFiles(restored).Select(Path.GetFileName).Order(StringComparer.Ordinal));

        await File.WriteAllTextAsync($"{restored}/*", "edited");
        var preview = await dev.Admin.PostAsync("restores", Request(["*", "typo?"], dryRun: true));
        Assert.Equal(1, preview.GetProperty("figures").GetProperty("overwritten").GetInt64());
        Assert.Contains($"{data}/typo?", Text(preview, "reason"), StringComparison.Ordinal);
        Assert.Contains(
            "would overwrite",
            Text(await RestoreAsync(Request(selected)), "reason"),
            StringComparison.Ordinal
        );
        Assert.Equal("edited", await File.ReadAllTextAsync($"{restored}/*"));

        var operation = await RestoreAsync(Request(selected, overwrite: true));
        Assert.Equal("restore", Text(operation, "kind"));
        Assert.Equal(1, operation.GetProperty("figures").GetProperty("overwritten").GetInt64());
        Assert.Equal("saved", await File.ReadAllTextAsync($"{restored}/*"));
        Assert.Equal(
            (HttpStatusCode.NotFound, "restore.no-match"),
            await dev.Admin.RefusedAsync(HttpMethod.Post, "restores", Request(["typo"], dryRun: true))
        );

        await File.WriteAllTextAsync($"{data}/ab", "edited");
        var inPlace = await RestoreAsync(Request(["ab"], overwrite: false, target: "/"));
        Assert.Contains("would overwrite", Text(inPlace, "reason"), StringComparison.Ordinal);
        Assert.Equal("edited", await File.ReadAllTextAsync($"{data}/ab"));

        object Request(string[] names, bool dryRun = false, bool? overwrite = null, string? target = null) =>
            new
            {
                vault = vault.Name,
                snapshot = "latest",
                paths = names.Select(name => $"{data}/{name}"),
                target = target ?? $"{vault.Folder}/out",
                node,
                dryRun,
                overwrite,
            };
    }

    [Fact]
    [Slow]
    public async Task A_policy_run_that_missed_its_data_fails_and_is_partial_until_empty_is_allowed()
    {
        await using var vault = await KnownVault.CreateAsync(dev, "emptied");
        var data = Directory.CreateDirectory($"{vault.Folder}/data").FullName;
        await File.WriteAllTextAsync($"{data}/a", "saved");
        try
        {
            Assert.Equal("completed", Text(await RunPolicyAsync("emptied", data, "allow-empty: off"), "state"));
            File.Delete($"{data}/a");

            var missed = await RunPolicyAsync("emptied", data, "allow-empty: off");

            Assert.Equal("failed", Text(missed, "state"));
            Assert.Equal("partial", StatusOf(missed, await vault.CatalogueAsync()));
            Assert.Equal("partial", StatusOf(missed, await vault.ListAsync()));
            Assert.Equal("completed", Text(await RunPolicyAsync("emptied", data, "allow-empty: on"), "state"));
        }
        finally
        {
            (await dev.Admin.SendAsync(HttpMethod.Delete, "policies/emptied")).Dispose();
        }
    }

    [Theory]
    [InlineData("data", "/data/a")]
    [InlineData("data/a", "/data")]
    [Slow]
    public async Task The_original_location_is_refused_only_for_relative_sources(string source, string selected)
    {
        await using var vault = await KnownVault.CreateAsync(dev, "relative");
        Directory.CreateDirectory($"{vault.Folder}/data");
        var absolute = $"{vault.Folder}/b";
        await File.WriteAllTextAsync($"{vault.Folder}/data/a", "saved");
        await File.WriteAllTextAsync(absolute, "saved");
        await vault.RunAsync("backup", source, absolute);
        var node = Text((await dev.Admin.GetAsync("nodes"))[0], "name");

        var (_, code) = await dev.Admin.RefusedAsync(HttpMethod.Post, "restores", DryRun("/", selected));
        var inPlace = await dev.Admin.PostAsync("restores", DryRun("/", absolute));
        var separate = await dev.Admin.PostAsync("restores", DryRun(vault.Folder, selected));

        Assert.Equal("restore.invalid", code);
        Assert.Equal("Nothing was changed.", Text(inPlace, "reason"));
        Assert.Equal("Nothing was changed.", Text(separate, "reason"));

        object DryRun(string target, params string[] paths) =>
            new
            {
                vault = vault.Name,
                snapshot = "latest",
                paths,
                target,
                node,
                dryRun = true,
            };
    }

    [Fact]
    [Slow]
    public async Task A_run_that_missed_its_data_does_not_satisfy_the_RPO()
    {
        await using var vault = await KnownVault.CreateAsync(dev, "missed");
        var data = Directory.CreateDirectory($"{vault.Folder}/data").FullName;
        await File.WriteAllTextAsync($"{data}/a.txt", "excluded by accident");
        try
        {
            var run = await RunPolicyAsync("missed", data, "exclude: ['*.txt']");
            var item = await ComplianceAfterRunAsync("missed");

            Assert.Equal("partial", StatusOf(run, await vault.ListAsync()));
            Assert.Equal("broken", Text(item, "state"));
        }
        finally
        {
            (await dev.Admin.SendAsync(HttpMethod.Delete, "policies/missed")).Dispose();
        }
    }

    [Fact]
    [Slow]
    public async Task A_run_that_could_not_read_a_file_is_incomplete_and_does_not_satisfy_the_RPO()
    {
        await using var vault = await KnownVault.CreateAsync(dev, "unread");
        var data = Directory.CreateDirectory($"{vault.Folder}/data").FullName;
        await File.WriteAllTextAsync($"{data}/readable", "saved");
        await File.WriteAllTextAsync($"{data}/closed", "lost");
        File.SetUnixFileMode($"{data}/closed", UnixFileMode.None);
        var user = Environment.IsPrivilegedProcess ? "nobody" : Environment.UserName; // Root can read any file.
        await RecoverySteps.RunAsync("chown", "-R", user, vault.Folder);
        try
        {
            var run = await RunPolicyAsync("unread", data, "", user);
            var item = await ComplianceAfterRunAsync("unread");

            Assert.Equal(("completed", "incomplete"), (Text(run, "state"), Text(run, "status")));
            Assert.Equal("broken", Text(item, "state"));
            Assert.Contains("job.incomplete", await dev.RunAsync(4, ["job", "run", Text(run, "job")!, "--wait"]));
        }
        finally
        {
            (await dev.Admin.SendAsync(HttpMethod.Delete, "policies/unread")).Dispose();
        }
    }

    private static string? Text(JsonElement element, string name) => element.GetProperty(name).GetString();

    private static string? StatusOf(JsonElement run, IEnumerable<JsonElement> snapshots) =>
        Text(snapshots.Single(snapshot => Text(snapshot, "id") == Text(run, "snapshot")), "status");

    // The report is periodic. Until it has seen a run end, the item is absent, unknown or without a job.
    private async Task<JsonElement> ComplianceAfterRunAsync(string policy)
    {
        using var limit = new CancellationTokenSource(TimeSpan.FromMinutes(3));
        using var poll = new PeriodicTimer(TimeSpan.FromMilliseconds(200));
        while (true)
        {
            foreach (var item in (await dev.Admin.GetAsync($"things?policy={policy}")).EnumerateArray())
            {
                var hasJob = !Text(item, "sentence")!.StartsWith("No backup job", StringComparison.Ordinal);
                if (hasJob && Text(item, "state") != "unknown")
                    return item;
            }

            await poll.WaitForNextTickAsync(limit.Token);
        }
    }

    private async Task<JsonElement> RunPolicyAsync(string name, string data, string itemOption, string? user = null)
    {
        using var policy = new StringContent(
            $"""
            kind: Policy
            name: {name}
            user: {user ?? Environment.UserName}
            things:
              - tree: {data}/
                {itemOption}
            vaults: [{name}]
            schedule: on-demand
            rpo: 1h
            """
        );
        await dev.Admin.PostAsync("apply", policy);
        var job = (await dev.Admin.GetAsync("jobs"))
            .EnumerateArray()
            .Where(each => Text(each, "kind") == "backup")
            .Select(each => Text(each, "name")!)
            .Single(each => each.StartsWith($"{name}-", StringComparison.Ordinal));
        return await EndOfAsync($"{job}:{Text(await dev.Admin.PostAsync($"jobs/{job}/run"), "run")}");
    }

    private async Task<JsonElement> RestoreAsync(object request) =>
        await EndOfAsync(Text(await dev.Admin.PostAsync("restores", request), "operation")!);

    private async Task<JsonElement> EndOfAsync(string id)
    {
        using var limit = new CancellationTokenSource(TimeSpan.FromMinutes(3));
        using var poll = new PeriodicTimer(TimeSpan.FromMilliseconds(200));
        while (true)
        {
            using var answer = await dev.Admin.Http.GetAsync(
                $"api/v1/operations/{Uri.EscapeDataString(id)}",
                limit.Token
            );
            var operation = JsonElement.Parse(await answer.Content.ReadAsStringAsync(limit.Token));
            if (answer.IsSuccessStatusCode && Text(operation, "ended") is not null)
                return operation;
            await poll.WaitForNextTickAsync(limit.Token);
        }
    }
}
