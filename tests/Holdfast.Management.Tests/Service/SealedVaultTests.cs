using System.Net;
using System.Text.Json;

namespace Holdfast.Management.Tests.Service;

/// <summary>A vault with a sealed password, from its creation to its removal. It has its own cluster.</summary>
[Tier(Tier.Integration), Area(Area.Management)]
public sealed class SealedVaultTests(DevService dev) : IClassFixture<DevService>, IDisposable
{
    private readonly TempDirectory _folder = new("hfm-sealed");

    private ApiClient Api => dev.Admin;

    public void Dispose() => _folder.Dispose();

    [Fact]
    [Slow]
    public async Task Its_password_is_used_by_every_job_and_is_never_lost_or_leaked()
    {
        using var agent = dev.OnSocket("agent.sock");
        var earlierConfiguration = await agent.GetByteArrayAsync("v1/backup");
        await HoldfastAsync("vault", "create", "office", $"location={In("vault")}");
        var password = (await Api.PostAsync("vaults/office/access")).Text("password")!;

        await RefusesToLoseThePasswordAsync(earlierConfiguration);
        await ReportsTheUnsavedSheetUntilItIsSavedAsync(password);
        await RunsJobsAsync();
        await RotatesAsync();
        await RefusesASheetWithADeadPasswordAsync();

        foreach (var list in (string[])["vaults", "audit?limit=500", "events?limit=500", "jobs"])
            Assert.DoesNotContain(password, (await Api.GetAsync(list)).GetRawText(), StringComparison.Ordinal);
        Assert.Null(await dev.FileWithAsync(password));
    }

    [Fact]
    public async Task A_role_and_a_job_run_as_the_default_account()
    {
        var account = Environment.IsPrivilegedProcess ? "nobody" : Environment.UserName;
        await HoldfastAsync("role", "create", "plain", "--process", "sleep infinity", "--wait");

        await ApplyAsync($"{{ kind: Job, name: who, run: command, command: [sh, -c, 'test $(id -un) = {account}'] }}");

        await HoldfastAsync("job", "run", "who", "--wait");
    }

    private async Task RefusesToLoseThePasswordAsync(byte[] backup)
    {
        var location = In("vault");
        var node = (await Api.GetAsync("nodes"))[0].Text("name");
        var config = await File.ReadAllBytesAsync(In("vault/config"));
        (string Code, HttpMethod Method, string Path, object? Body)[] refusals =
        [
            ("vault.sheet-unsaved", HttpMethod.Delete, "vaults/office", null),
            ("vault.sheet-unsaved", HttpMethod.Put, "vaults/office", new { location, passwordFile = "/etc/other" }),
            ("vault.sheet-unsaved", HttpMethod.Put, "vaults/office", new { location = In("elsewhere") }),
            (
                "vault.sheet-unsaved",
                HttpMethod.Post,
                "vaults/office/keys",
                new { passwordFile = "/etc/other", use = true }
            ),
            (
                "vault.sheet-unsaved",
                HttpMethod.Put,
                "vaults/office",
                new
                {
                    location,
                    node,
                    vaultPassword = "other",
                }
            ),
            ("vault.wrong-password", HttpMethod.Put, "vaults/office", new { location, vaultPassword = "wrong" }),
            ("vault.invalid", HttpMethod.Put, "vaults/office", new { location = In("new"), create = true }),
            ("vault.exists", HttpMethod.Put, "vaults/twin", new { location = location + "/", create = true }),
            ("vault.sheet-outdated", HttpMethod.Post, "vaults/office/sheet/confirm", new { revision = "old" }),
            ("restore.sheet-unsaved", HttpMethod.Post, "restore", new { backup, dryRun = false }),
        ];
        foreach (var (code, method, path, body) in refusals)
            Assert.Equal((path, code), (path, (await Api.RefusedAsync(method, path, body)).Code));

        Assert.Equal(config, await File.ReadAllBytesAsync(In("vault/config")));
        Assert.Single((await Api.GetAsync("vaults")).EnumerateArray());
    }

    private async Task ReportsTheUnsavedSheetUntilItIsSavedAsync(string password)
    {
        await Api.WaitForAsync("alerts", alerts => Mentions(alerts, "recovery sheet of vault office"));
        Assert.True(Mentions(await Api.GetAsync("doctor"), "recovery sheet of vault office"));
        using var operators = await dev.WithTokenAsync("operator");
        foreach (var path in (string[])["vaults/office/sheet", "vaults/office/access"])
            Assert.Equal(HttpStatusCode.Forbidden, (await operators.RefusedAsync(HttpMethod.Post, path)).Status);

        Assert.Contains(password, (await Api.PostAsync("vaults/office/sheet")).Text("text"), StringComparison.Ordinal);
        await HoldfastAsync("vault", "sheet", "office", "--saved");

        await Api.WaitForAsync("audit?limit=500", audit => Mentions(audit, "show the recovery sheet"));
        Assert.False((await Api.GetAsync("vaults"))[0].GetProperty("sheetUnsaved").GetBoolean());
    }

    private async Task RunsJobsAsync()
    {
        Directory.CreateDirectory(In("data"));
        Directory.CreateDirectory(In("scratch"));
        await File.WriteAllTextAsync(In("data/letter"), "Dear reader");
        await ApplyPolicyAsync();
        var jobs = (await Api.GetAsync("jobs")).EnumerateArray().Select(job => job.Text("name")!).ToList();
        foreach (
            var job in jobs.Where(name => name.StartsWith("gold-", StringComparison.Ordinal)).OrderBy(IsMaintenance)
        )
            await HoldfastAsync("job", "run", job, "--wait");

        await Api.PutAsync("vaults/second", new { location = In("second"), create = true });
        var locked = await Api.RefusedAsync(HttpMethod.Put, "vaults/office", new { location = In("second") });
        Assert.Equal("vault.invalid", locked.Code);
        var copy = (await Api.PostAsync("vaults/second/copy", new { from = "office" })).Text("job");
        var ended = await Api.WaitForAsync($"jobs/{copy}", job => LastRun(job).ValueKind == JsonValueKind.Object);
        Assert.Equal("completed", LastRun(ended).Text("state"));
        (await Api.SendAsync(HttpMethod.Delete, $"roles/{copy}")).Dispose();
        await Api.WaitForAsync("jobs", all => !Mentions(all, copy!));

        static bool IsMaintenance(string job) => job.Split('-')[^1] is "check" or "proof" or "prune";
        static JsonElement LastRun(JsonElement job) => job.GetProperty("job").GetProperty("last");
    }

    private async Task RotatesAsync()
    {
        var oldKey = $"vaults/office/keys/{(await Api.GetAsync("vaults/office/keys"))[0].Text("id")}";
        var sealedId = (await Api.GetAsync("vaults"))[0].Text("passwordFile");
        await ApplyAsync(
            $"{{ kind: Job, name: own, run: check, user: {Environment.UserName}, vault: {In("vault")}, "
                + $"password-file: '{sealedId}' }}"
        );
        await HoldfastAsync("vault", "rotate", "office");

        Assert.Equal("vault.sheet-unsaved", (await Api.RefusedAsync(HttpMethod.Delete, oldKey)).Code);
        var unseen = await Api.RefusedAsync(HttpMethod.Post, "vaults/office/sheet/confirm", new { });
        Assert.Equal("vault.sheet-outdated", unseen.Code);
        await Api.PostAsync("vaults/office/sheet");
        await Api.PostAsync("vaults/office/sheet/confirm", new { });
        Assert.Equal("vault.password-in-use", (await Api.RefusedAsync(HttpMethod.Delete, oldKey)).Code);

        // The jobs of the policy have followed by themselves.
        await HoldfastAsync("role", "delete", "own", "--yes");
        await Api.WaitForAsync("jobs", jobs => jobs.EnumerateArray().All(job => job.Text("name") != "own"));
        await HoldfastAsync("key", "remove", oldKey.Split('/')[^1], "--vault", "office");

        Assert.Single((await Api.GetAsync("vaults/office/keys")).EnumerateArray());
        await Api.PostAsync("vaults/office/test");
    }

    private async Task RefusesASheetWithADeadPasswordAsync()
    {
        await File.WriteAllTextAsync(In("old"), (await Api.PostAsync("vaults/office/access")).Text("password"));
        await File.WriteAllTextAsync(In("new"), "changed without the cluster");
        await HoldfastAsync("key", "passwd", "--vault", In("vault"), "-p", In("old"), "--new-password-file", In("new"));

        foreach (var line in (string[])["vault sheet office", "vault sheet office --saved", "snapshots --vault office"])
        {
            var refusal = await dev.RunAsync(6, [.. line.Split(' ')], "");
            Assert.Contains("vault set office vaultPassword=-", refusal, StringComparison.Ordinal);
        }

        Directory.Move(In("vault"), In("unreachable"));
        var sheet = (await Api.PostAsync("vaults/office/sheet")).Text("text");
        Assert.Contains("    unset HOLDFAST_PASSWORD_FILE RESTIC_PASSWORD_FILE", sheet, StringComparison.Ordinal);
    }

    private Task ApplyPolicyAsync() =>
        ApplyAsync(
            $$"""
            kind: Policy
            name: gold
            user: {{Environment.UserName}}
            items: [{ directory: {{In("data")}} }]
            vaults: [office]
            schedule: on-demand
            retention: { keep: { last: 3 } }
            verification: { check: on-demand, verify: on-demand, scratch: {{In("scratch")}} }
            """
        );

    private async Task ApplyAsync(string yaml)
    {
        using var content = new StringContent(yaml);
        await Api.PostAsync("apply", content);
    }

    private Task HoldfastAsync(params string[] arguments) =>
        RecoverySteps.RunAsync(
            Path.Join(DevService.Root(), "dist", "holdfast"),
            [.. arguments, "--run-dir", dev.State]
        );

    private string In(string name) => Path.Join(_folder.Path, name);

    private static bool Mentions(JsonElement json, string text) =>
        json.GetRawText().Contains(text, StringComparison.Ordinal);
}
