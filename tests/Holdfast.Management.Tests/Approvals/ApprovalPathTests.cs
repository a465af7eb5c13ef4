using System.Diagnostics;
using System.Net;
using System.Net.Http.Json;
using System.Text;
using System.Text.Json;
using Holdfast.Management.Tests.Service;

namespace Holdfast.Management.Tests.Approvals;

/// <summary>The same effect needs the same level and approval, whichever way it is requested.</summary>
[Tier(Tier.Integration), Area(Area.Management), Slow]
public sealed class ApprovalPathTests(DevService dev) : IClassFixture<DevService>, IAsyncLifetime, IDisposable
{
    private const string Password = "a long enough one";
    private static readonly string User = Environment.UserName;
    private readonly ApiClient _second = new(dev.Address);
    private KnownVault _vault = null!;

    private string Ledger => Path.Join(_vault.Folder, "ledger");

    public async Task InitializeAsync()
    {
        await dev.Admin.PutAsync("people/second", new { level = "admin", password = Password });
        await _second.SignInAsync("second", Password);
        _vault = await KnownVault.CreateAsync(dev, "office");
        await File.WriteAllTextAsync(Ledger, "old");
        await _vault.RunAsync("backup", Ledger);
        await File.WriteAllTextAsync(Ledger, "live");
    }

    public async Task DisposeAsync()
    {
        await dev.RunAsync(0, ["settings", "set", "secondPerson.all=false", "secondPerson.acts="]);
        await _vault.DisposeAsync();
    }

    public void Dispose() => _second.Dispose();

    [Fact]
    public async Task Moving_the_vault_of_a_policy_needs_approval()
    {
        var policy = $"{{ kind: Policy, name: moving, items: [{{ directory: {Ledger} }}], vaults: [office], ";
        await dev.Admin.PostAsync("apply", new StringContent(policy + "schedule: 0 2 29 2 * }"));
        await RequireAsync("all=true");
        var moved = new { location = Path.Join(_vault.Folder, "moved"), passwordFile = $"{_vault.Folder}/key" };

        var asked = await AskAsync(HttpMethod.Put, "vaults/office", moved);

        Assert.Contains(_vault.Location, await dev.RunAsync(0, ["vault", "list", "--json"]));
        Assert.Equal("done", await ApproveAsync(asked));
        Assert.Contains(moved.location, await dev.RunAsync(0, ["vault", "list", "--json"]));
        await RequireAsync("all=false");
        await dev.RunAsync(0, ["policy", "delete", "moving", "--yes"]);
    }

    [Fact]
    public async Task An_operator_cannot_run_a_restore_job_even_without_approvals()
    {
        await dev.Admin.PostAsync("apply", new StringContent(RestoreJob("plain")));
        await dev.Admin.PostAsync("apply", new StringContent(CommandJob("harmless")));
        using var oncall = await dev.WithTokenAsync("operator");

        Assert.Equal(
            (HttpStatusCode.Forbidden, "access.denied"),
            await oncall.RefusedAsync(HttpMethod.Post, "jobs/plain/run")
        );
        await RequireAsync("all=true");
        Assert.Equal(
            (HttpStatusCode.Forbidden, "access.denied"),
            await oncall.RefusedAsync(HttpMethod.Post, "jobs/plain/run")
        );

        Assert.True((await oncall.PostAsync("jobs/harmless/run")).TryGetProperty("run", out _));
        Assert.Empty((await oncall.GetAsync("jobs/plain")).GetProperty("runs").EnumerateArray());
    }

    [Fact]
    public async Task A_value_that_is_masked_for_an_operator_does_not_change_who_may_run_a_job()
    {
        const string Caps = "caps: { secret-store: 1 }";
        await dev.Admin.PostAsync("apply", new StringContent(RestoreJob("capped", Caps)));
        await dev.Admin.PostAsync(
            "apply",
            new StringContent($"{{ kind: Job, name: mild, run: command, command: ['true'], user: {User}, {Caps} }}")
        );
        using var oncall = await dev.WithTokenAsync("operator");

        Assert.Equal(
            (HttpStatusCode.Forbidden, "access.denied"),
            await oncall.RefusedAsync(HttpMethod.Post, "jobs/capped/run")
        );
        Assert.True((await oncall.PostAsync("jobs/mild/run")).TryGetProperty("run", out _));
    }

    [Fact]
    public async Task Each_run_of_a_restore_job_has_its_own_approval_and_resuming_has_none()
    {
        await RequireAsync("acts=snapshot.restore");
        await dev.Admin.PostAsync("apply", new StringContent(RestoreJob("back")));
        using var oncall = await dev.WithTokenAsync("operator");
        await oncall.PostAsync("jobs/back/pause", new { });

        var first = await AskAsync(HttpMethod.Post, "jobs/back/run");
        Assert.Contains("overwriting existing files", first.GetProperty("what").GetString(), StringComparison.Ordinal);
        Assert.Equal("done", await ApproveAsync(first));
        await AskAsync(HttpMethod.Post, "apply", new StringContent(RestoreJob("back", "exclude-days: mon")));
        await oncall.PostAsync("jobs/back/resume");
        await Wait.AssertAsync(async () =>
            Assert.Equal(
                JsonValueKind.Object,
                (await oncall.GetAsync("jobs/back")).GetProperty("job").GetProperty("last").ValueKind
            )
        );
        Assert.Equal("old", await File.ReadAllTextAsync(Ledger));

        var again = await AskAsync(HttpMethod.Post, "jobs/back/run");
        await dev.RunAsync(0, ["job", "run", "back", "--wait"]);
        await File.WriteAllTextAsync(Ledger, "work after the restore");

        Assert.Equal("failed", await ApproveAsync(again)); // It would repeat a run that the approver never saw.
        Assert.Equal("work after the restore", await File.ReadAllTextAsync(Ledger));
    }

    [Fact]
    public async Task A_scheduled_restore_is_approved_once_and_shown_whole_in_any_encoding()
    {
        await RequireAsync("acts=snapshot.restore");
        var yaml = new string('#', 40_000) + "\n" + RestoreJob("refresh", "schedule: continuous 1s");
        var utf16 = await AskAsync(
            HttpMethod.Post,
            "apply",
            new ByteArrayContent([.. Encoding.Unicode.Preamble, .. Encoding.Unicode.GetBytes(yaml)])
        );
        Assert.Equal(
            yaml,
            (await _second.GetAsync($"approvals/{utf16.GetProperty("id")}")).GetProperty("body").GetString()
        );

        Assert.Equal("done", await ApproveAsync(await AskAsync(HttpMethod.Post, "apply", new StringContent(yaml))));

        await Wait.AssertAsync(async () =>
            Assert.True((await dev.Admin.GetAsync("jobs/refresh")).GetProperty("runs").GetArrayLength() >= 2)
        );
        Assert.Equal("old", await File.ReadAllTextAsync(Ledger));
        await dev.RunAsync(0, ["role", "delete", "refresh", "--yes"]);
    }

    [Fact]
    public async Task Syncs_resources_and_policies_wait_on_every_route_and_code_does_not()
    {
        await RequireAsync("all=true");
        var node = (await dev.Admin.GetAsync("nodes"))[0].GetProperty("name").GetString();
        var (from, to) = (
            Directory.CreateDirectory($"{_vault.Folder}/a"),
            Directory.CreateDirectory($"{_vault.Folder}/b")
        );
        var sync = $$"""
            { kind: Sync, name: copy, rule: mirror, source: a, user: {{User}},
              endpoints: { a: { node: {{node}}, path: {{from}} }, b: { node: {{node}}, path: {{to}} } } }
            """;
        var role =
            $"roles: {{ web: {{ resources: {{ a: {{ type: process, command: [sleep, infinity], user: {User} }} }} }} }}";
        object Policy(string when) =>
            new
            {
                name = "daily",
                user = User,
                things = new[] { new { kind = "tree", name = from.FullName } },
                vaults = (string[])["office"],
                schedule = new { when },
            };

        Assert.False((await dev.Admin.PostAsync("apply", new StringContent(role))).TryGetProperty("approval", out _));
        Assert.False(
            (await dev.Admin.PutAsync("policies/daily", Policy("0 2 29 2 *"))).TryGetProperty("approval", out _)
        );
        Assert.Equal(
            "declaration.change",
            ActOf(await AskAsync(HttpMethod.Put, "policies/daily", Policy("0 3 29 2 *")))
        );
        var pruning = $$"""
            { kind: Policy, name: short, user: {{User}}, items: [{ directory: {{from}} }], vaults: [office],
              schedule: every 1h, retention: { keep: { last: 1 } } }
            """;
        Assert.Equal("retention.lower", ActOf(await AskAsync(HttpMethod.Post, "apply", new StringContent(pruning))));
        var resource = new StringContent($"b: {{ type: process, command: [sleep, infinity], user: {User} }}");
        Assert.Equal("declaration.change", ActOf(await AskAsync(HttpMethod.Post, "roles/web/resources", resource)));
        var declared = await AskAsync(HttpMethod.Post, "apply", new StringContent(sync));
        Assert.Equal(("sync.declare", "done"), (ActOf(declared), await ApproveAsync(declared)));
        await RequireAsync("all=false", "acts=sync.delete");
        Assert.Equal("sync.delete", ActOf(await AskAsync(HttpMethod.Delete, "roles/copy")));

        await dev.RunAsync(0, ["sync", "delete", "copy", "--yes"]);
        await dev.RunAsync(0, ["policy", "delete", "daily", "--yes"]);
    }

    [RootFact]
    public async Task An_account_with_an_admin_grant_needs_approval_on_the_socket_and_root_does_not()
    {
        await dev.Admin.PostAsync("apply", new StringContent(CommandJob("first") + "---\n" + CommandJob("other")));
        await dev.RunAsync(0, ["access", "grant", "user:nobody", "admin"]);
        await RequireAsync("all=true");
        File.SetUnixFileMode(dev.State, File.GetUnixFileMode(dev.State) | UnixFileMode.OtherExecute);
        File.SetUnixFileMode(Path.Join(dev.State, "agent.sock"), (UnixFileMode)0b110_110_110);

        Assert.Contains(
            "\"changes\"",
            await AsNobodyAsync("POST", "apply", CommandJob("third")),
            StringComparison.Ordinal
        );
        Assert.Contains(
            "approval.unsupported",
            await AsNobodyAsync("PUT", "management/documents/settings", "{}"),
            StringComparison.Ordinal
        );
        var grant =
            $$"""{"subject":"certificate:{{new string('A', 64)}}","level":"admin","label":"recovery-0123abcd"}""";
        Assert.Contains("now has admin access", await AsNobodyAsync("POST", "access", grant), StringComparison.Ordinal);
        var asked = JsonElement.Parse(await AsNobodyAsync("DELETE", "roles/first")).GetProperty("approval");
        Assert.False((await dev.Admin.GetAsync("roles/first")).GetProperty("deleting").GetBoolean());

        Assert.Equal(("user nobody", "done"), (asked.GetProperty("askedBy").GetString(), await ApproveAsync(asked)));
        await dev.RunAsync(0, ["role", "delete", "other", "--yes"]);
        await dev.RunAsync(0, ["settings", "set", "history.auditDays=30"]);
    }

    private static string CommandJob(string name) =>
        $"{{ kind: Job, name: {name}, run: command, command: ['true'], user: {User} }}\n";

    private static string? ActOf(JsonElement approval) => approval.GetProperty("act").GetString();

    private string RestoreJob(string name, string more = "") =>
        $$"""
            kind: Job
            name: {{name}}
            run: restore
            user: {{User}}
            vault: {{_vault.Location}}
            password-file: {{_vault.Folder}}/key
            snapshot: latest
            target: /
            include: [{{Ledger}}]
            overwrite: on
            {{more}}
            """;

    private Task<string> RequireAsync(params string[] settings) =>
        dev.RunAsync(0, ["settings", "set", .. settings.Select(setting => $"secondPerson.{setting}")]);

    private async Task<string> AsNobodyAsync(string method, string path, string? body = null)
    {
        string[] curl =
        [
            "curl",
            "-s",
            "--unix-socket",
            Path.Join(dev.State, "agent.sock"),
            "-X",
            method,
            $"http://agent/v1/{path}",
        ];
        string[] data = body is null ? [] : ["-H", "Content-Type: application/json", "--data-binary", body];
        var start = new ProcessStartInfo(
            "setpriv",
            ["--reuid=nobody", "--regid=nogroup", "--clear-groups", .. curl, .. data]
        );
        return (await TestProcess.RunAsync(start)).Succeeded();
    }

    private async Task<JsonElement> AskAsync(HttpMethod method, string path, object? body = null)
    {
        using var response = await dev.Admin.SendAsync(method, path, body);
        Assert.True(response.StatusCode == HttpStatusCode.Accepted, await response.Content.ReadAsStringAsync());
        return (await response.Content.ReadFromJsonAsync<JsonElement>()).GetProperty("approval");
    }

    private async Task<string?> ApproveAsync(JsonElement approval)
    {
        var digest = new { digest = approval.GetProperty("digest").GetString() };
        var done = await _second.PostAsync($"approvals/{approval.GetProperty("id")}/approve", digest);
        return done.GetProperty("approval").GetProperty("state").GetString();
    }
}
