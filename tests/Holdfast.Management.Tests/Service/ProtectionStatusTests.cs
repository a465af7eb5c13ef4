using System.Net;
using System.Text.Json;

namespace Holdfast.Management.Tests.Service;

[Collection(DevCollection.Name)]
[Tier(Tier.Integration), Area(Area.Management)]
public sealed class ProtectionStatusTests(DevService dev)
{
    private const string Alerts = "alerts?subject=vault:watched&rule=vault-unreachable";

    [Fact]
    [Slow]
    public async Task A_missing_vault_a_paused_job_and_a_failed_backup_are_reported_until_they_are_fixed()
    {
        await using var vault = await KnownVault.CreateAsync(dev, "watched");
        var data = Directory.CreateDirectory(Path.Join(vault.Folder, "data")).FullName;
        await File.WriteAllTextAsync(Path.Join(data, "file"), "content");
        using var policy = new StringContent(Policy(data));
        await dev.Admin.PostAsync("apply", policy);
        try
        {
            var job = await BackupJobAsync();
            await dev.RunAsync(0, ["policy", "run", "watched", data, "--wait"]);
            Assert.Contains($"[watched: {data}]", await dev.RunAsync(0, ["logs", "watched"]));
            await WaitForItemAsync("met");
            await WaitForPolicyAsync("active");

            await MoveAwayAndBackAsync(vault);
            Assert.Contains($"watched: {data}", await dev.RunAsync(0, ["job", "history", "watched"]));
            await PauseAndResumeAsync(job);

            Directory.Delete(data, recursive: true);
            await dev.Admin.PostAsync($"jobs/{job}/run");
            await WaitForPolicyAsync("failed");
            Assert.Contains($"Job 'watched: {data}' failed", await dev.RunAsync(0, ["policy", "status"]));
            Assert.Contains($"watched: {data}: failed", await dev.RunAsync(4, ["policy", "run", "watched", "--wait"]));
            Assert.Matches($"{job} +failed", await dev.RunAsync(0, ["role", "list"]));
            Assert.Matches(@"running, \d+ failed", await dev.RunAsync(0, ["status"]));
            using var again = new StringContent(Policy(data));
            Assert.Contains("does not exist on", (await dev.Admin.PostAsync("apply?dryRun=true", again)).ToString());
        }
        finally
        {
            (await dev.Admin.SendAsync(HttpMethod.Delete, "policies/watched")).Dispose();
        }
    }

    [Fact]
    [Slow]
    public async Task The_job_of_a_suspended_policy_names_that_policy_wherever_it_explains_its_wait()
    {
        const string Advice = "if policy watched is suspended, resume it";
        await using var vault = await KnownVault.CreateAsync(dev, "watched");
        var data = Directory.CreateDirectory(Path.Join(vault.Folder, "data")).FullName;
        using var policy = new StringContent(Policy(data) + "\nsuspended: true");
        await dev.Admin.PostAsync("apply", policy);
        try
        {
            var job = await BackupJobAsync();

            await dev.Admin.WaitForAsync($"jobs/{job}", detail => detail.GetRawText().Contains(Advice));
            Assert.Contains(Advice, (await dev.Admin.GetAsync($"jobs/{job}/calendar")).GetRawText());
            Assert.Contains(Advice, await dev.RunAsync(0, ["job", "run", job]));
        }
        finally
        {
            (await dev.Admin.SendAsync(HttpMethod.Delete, "policies/watched")).Dispose();
        }
    }

    [Fact]
    [Slow]
    public async Task A_vault_among_other_files_or_inside_its_own_item_is_warned_about()
    {
        await using var vault = await KnownVault.CreateAsync(dev, "watched");
        using var policy = new StringContent(Policy(vault.Folder));
        var planned = await dev.Admin.PostAsync("apply?dryRun=true", policy);
        Assert.StartsWith(
            "policies.watched: items include vault watched",
            Assert.Single(planned.GetProperty("warnings").EnumerateArray()).GetString()
        );

        string[] key = [$"passwordFile={Path.Join(vault.Folder, "key")}"];
        try
        {
            var empty = await dev.RunAsync(0, ["vault", "create", "empty", $"location={vault.Folder}/new", .. key]);
            var mixed = await dev.RunAsync(0, ["vault", "create", "mixed", $"location={vault.Folder}", .. key]);

            Assert.DoesNotContain("warning", empty);
            Assert.Contains($"warning: {vault.Folder} was not empty", mixed);
        }
        finally
        {
            foreach (var name in (string[])["empty", "mixed"])
                (await dev.Admin.SendAsync(HttpMethod.Delete, $"vaults/{name}")).Dispose();
        }
    }

    [Fact]
    public async Task A_preview_measures_the_items_and_names_a_pattern_that_matches_nothing()
    {
        await using var vault = await KnownVault.CreateAsync(dev, "watched");
        var data = Directory.CreateDirectory(Path.Join(vault.Folder, "data")).FullName;
        await File.WriteAllTextAsync(Path.Join(data, "file"), "content");
        await File.WriteAllTextAsync(Path.Join(data, "file.tmp"), "excluded");
        var file = Path.Join(vault.Folder, "policy.yaml");
        await File.WriteAllTextAsync(
            file,
            $$"""
            kind: Policy
            name: watched
            user: {{Environment.UserName}}
            items: [{ directory: {{data}}, exclude: ["*.tmp", "*.tpm"] }]
            vaults: [watched]
            schedule: on-demand
            """
        );

        var output = await dev.RunAsync(0, ["policy", "preview", "-f", file]);

        Assert.Contains("The items have 7 B in 1 file.", output);
        Assert.Contains("items[0].exclude '*.tpm' matches nothing now.", output);
        Assert.DoesNotContain("*.tmp'", output);
    }

    [RootFact]
    public async Task A_preview_measures_as_the_user_of_the_policy()
    {
        await using var vault = await KnownVault.CreateAsync(dev, "watched");
        using var data = new TempDirectory();
        File.SetUnixFileMode(
            data.Path,
            File.GetUnixFileMode(data.Path) | UnixFileMode.OtherRead | UnixFileMode.OtherExecute
        );
        var closed = Directory.CreateDirectory(Path.Join(data.Path, "closed"), UnixFileMode.UserRead).FullName;
        var file = Path.Join(vault.Folder, "policy.yaml");
        await File.WriteAllTextAsync(file, Policy(data.Path).Replace($"user: {Environment.UserName}", "user: nobody"));

        Assert.Contains($"user cannot read {closed}.", await dev.RunAsync(0, ["policy", "preview", "-f", file]));
    }

    [Fact]
    public async Task A_single_node_cluster_refuses_a_host_before_contacting_it()
    {
        Assert.True((await dev.Admin.GetAsync("cluster")).GetProperty("singleNode").GetBoolean());
        Assert.Equal(
            (HttpStatusCode.Conflict, "cluster.single-node"),
            await dev.Admin.RefusedAsync(HttpMethod.Post, "hosts/127.0.0.1/key", new { port = dev.Address.Port })
        );
    }

    private async Task MoveAwayAndBackAsync(KnownVault vault)
    {
        Directory.Move(vault.Location, vault.Location + ".away");

        // Nobody asks for a probe here.
        await dev.Admin.WaitForAsync(Alerts, page => page.GetProperty("items").GetArrayLength() == 1);
        var overview = await dev.Admin.GetAsync("overview");
        Assert.Equal(1, overview.GetProperty("things").GetProperty("vaultUnreachable").GetInt32());
        Assert.Contains(overview.GetProperty("needs").EnumerateArray(), need => need.Text("link") == "/vaults/watched");
        Assert.Equal("unknown", (await dev.Admin.GetAsync("things?policy=watched"))[0].Text("state"));
        Assert.True(Assert.Single(await vault.CatalogueAsync()).GetProperty("vaultUnreachable").GetBoolean());
        Assert.Matches("watched .* unreachable", await dev.RunAsync(0, ["vault", "list"]));
        Assert.Matches("watched +unreachable", await dev.RunAsync(0, ["policy", "list"]));

        Directory.Move(vault.Location + ".away", vault.Location);
        await dev.Admin.PostAsync("vaults/watched/test");

        await WaitForItemAsync("met");
        await WaitForPolicyAsync("active");
        await dev.Admin.WaitForAsync(Alerts, page => page.GetProperty("items").GetArrayLength() == 0);
    }

    private async Task<string> BackupJobAsync() =>
        (await dev.Admin.GetAsync("jobs"))
            .EnumerateArray()
            .Where(known => known.Text("kind") == "backup")
            .Select(known => known.Text("name")!)
            .Single(name => name.StartsWith("watched-", StringComparison.Ordinal));

    private async Task PauseAndResumeAsync(string job)
    {
        await dev.RunAsync(0, ["job", "pause", job]);
        await WaitForPolicyAsync("paused");
        Assert.Equal(["paused"], await ComingStatesAsync(job));
        Assert.Contains(
            $"warning: The run waits: {job} is paused until it is resumed.",
            await dev.RunAsync(0, ["job", "run", job])
        );

        await dev.Admin.PostAsync($"jobs/{job}/cancel");
        await dev.RunAsync(0, ["job", "resume", job]);
        await WaitForPolicyAsync("active");
        Assert.Equal(["waiting"], await ComingStatesAsync(job));
    }

    private async Task<IEnumerable<string?>> ComingStatesAsync(string job) =>
        (await dev.Admin.GetAsync($"jobs/{job}/calendar"))
            .GetProperty("runs")
            .EnumerateArray()
            .Where(run => !run.GetProperty("past").GetBoolean())
            .Select(run => run.Text("state"))
            .Distinct();

    private Task<JsonElement> WaitForItemAsync(string state) =>
        dev.Admin.WaitForAsync("things?policy=watched", all =>
            all.EnumerateArray().Any(item => item.Text("state") == state)
        );

    private Task<JsonElement> WaitForPolicyAsync(string status) =>
        dev.Admin.WaitForAsync("policy-status", all =>
            all.EnumerateArray().Any(row => row.Text("policy") == "watched" && row.Text("status") == status)
        );

    private static string Policy(string directory) =>
        $$"""
            kind: Policy
            name: watched
            user: {{Environment.UserName}}
            items: [{ directory: {{directory}} }]
            vaults: [watched]
            schedule: { when: every 24h, retries: { permanent: 0 } }
            rpo: 48h
            """;
}
