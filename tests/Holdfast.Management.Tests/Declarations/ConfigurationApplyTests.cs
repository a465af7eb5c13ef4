using System.Net;
using System.Net.Http.Json;
using System.Text.Json;
using Holdfast.Management.Tests.Service;
using static Holdfast.Management.Tests.Declarations.ConfigurationFolder;
using static Holdfast.Management.Tests.Declarations.ConfigurationSamples;

namespace Holdfast.Management.Tests.Declarations;

[Tier(Tier.Integration), Area(Area.Management), Slow]
public sealed class ConfigurationApplyTests(DevService dev) : IClassFixture<DevService>, IDisposable
{
    private readonly ConfigurationFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task Diff_exits_with_4_only_when_asked_and_while_something_differs()
    {
        var (one, two) = (_folder.Write("1.yaml", ChannelYaml("one")), _folder.Write("2.yaml", ChannelYaml("two")));

        await dev.RunAsync(0, ["diff", "-f", one, "-f", two]);
        Assert.Contains("+ channel two", await dev.RunAsync(4, ["diff", "-f", one, "-f", two, "--exit-code"]));
        await dev.RunAsync(0, ["apply", "-f", one, "-f", two]);

        Assert.Contains("No changes.", await dev.RunAsync(0, ["diff", "-f", _folder.Path, "--exit-code"]));
    }

    [Theory]
    [InlineData("{ kind: Report, name: r, channel: absent }", "bad.yaml:1")]
    [InlineData("{ kind: AlertRule, name: r, trigger: node-down, escalation: [{ channels: absent }] }", "bad.yaml:1")]
    [InlineData("\n{ kind: Job, name: j, run: nothing }", "bad.yaml:2")]
    [InlineData(
        "{ kind: Policy, name: p, items: [{ directory: /srv }], vaults: [absent], schedule: every 1h }",
        "absent"
    )]
    [InlineData("{ kind: User, name: u, level: viewer, initial-password: { env: NO_SUCH_ONE } }", "NO_SUCH_ONE")]
    [InlineData("{ kind: User, name: u, level: viewer, initial-password: { secret: absent } }", "secret set absent")]
    [InlineData("{ kind: Settings, sessions: { hours: 0 } }", "sessions.hours")]
    [InlineData("{ kind: Settings", "bad.yaml")]
    public async Task One_invalid_file_changes_nothing(string yaml, string error)
    {
        var before = await ExportAsync(dev);
        _folder.Write("a.yaml", VaultYaml("unborn", _folder.Path), ChannelYaml("unborn"));
        _folder.Write("bad.yaml", yaml);

        var output = await dev.RunAsync(2, ["apply", "-f", _folder.Path, "--create-vault", "unborn"]);

        Assert.Contains(error, output);
        Assert.Equal(before, await ExportAsync(dev));
        Assert.False(Directory.Exists($"{_folder.Path}/unborn"));
    }

    [Fact]
    public async Task A_vault_is_created_only_on_request_and_never_in_place_of_a_registered_one()
    {
        var (file, location) = (_folder.Write("v.yaml", VaultYaml("disk", _folder.Path)), $"{_folder.Path}/disk");
        string[] create = ["apply", "-f", file, "--create-vault", "disk"];
        Assert.Contains("--create-vault disk", await dev.RunAsync(2, ["apply", "-f", file]));
        await dev.RunAsync(0, [.. create, "--dry-run"]);
        Assert.False(Directory.Exists(location));
        await dev.RunAsync(0, create);
        await SaveSheetAsync("disk");
        Directory.Move(location, $"{location}-unmounted");

        await dev.RunAsync(0, create);
        _folder.Write("password", "another long password");
        var changed = await dev.RunAsync(2, create);

        Assert.Contains("there is no vault at", changed);
        Assert.False(Directory.Exists(location));
    }

    [Fact]
    public async Task The_same_password_again_keeps_the_jobs_and_the_saved_sheet()
    {
        var file = _folder.Write("v.yaml", VaultYaml("same", _folder.Path), PolicyYaml("same", _folder.Path, "same"));
        await dev.RunAsync(0, ["apply", "-f", file, "--create-vault", "same"]);
        await SaveSheetAsync("same");
        var before = await PasswordAndSheetAsync();

        await dev.RunAsync(0, ["vault", "set", "same", $"location={_folder.Path}/same", "vaultPassword=-"], Password);

        Assert.Equal(before, await PasswordAndSheetAsync());
        await dev.RunAsync(0, ["diff", "-f", file, "--exit-code"]);

        async Task<string> PasswordAndSheetAsync()
        {
            var vault = (await dev.Admin.GetAsync("vaults"))
                .EnumerateArray()
                .Single(one => one.GetProperty("name").GetString() == "same");
            return $"{vault.GetProperty("passwordFile")} {vault.GetProperty("sheetUnsaved")}";
        }
    }

    [Fact]
    public async Task A_stored_secret_is_not_sent_to_another_server()
    {
        _folder.Write("m.yaml", Mail(TestPorts.Reserve(), "{ file: password }"));
        await dev.RunAsync(0, ["apply", "-f", _folder.Path]);
        _folder.Write("m.yaml", Mail(TestPorts.Reserve(), "{ secret: channel-smtp-mail-password }"));

        Assert.Contains("different server", await dev.RunAsync(2, ["apply", "-f", _folder.Path]));

        static string Mail(int port, string password) =>
            "{ kind: Channel, name: smtp, mail: { host: 127.0.0.1, user: u, from: a@example.org, to: b@example.org, "
            + $"port: {port}, password: {password} }} }}";
    }

    [Fact]
    public async Task A_password_that_is_written_out_is_masked_and_the_mask_is_never_applied()
    {
        var file = _folder.Write("c.yaml", ChannelYaml("literal", "/bin/true, --password, hunter22"));
        await dev.RunAsync(0, ["apply", "-f", file]);

        var export = await dev.TryAsync(["config", "export"]);

        Assert.DoesNotContain("hunter22", export.Output);
        Assert.Contains("channel literal", export.Errors);
        Assert.Contains("channels.literal.command.command", await dev.RunAsync(2, ["apply", "-f", "-"], export.Output));
        Assert.Contains("hunter22", await dev.RunAsync(0, ["config", "export", "--unmasked"]));
        await dev.Admin.SendAsync(HttpMethod.Delete, "channels/literal");
    }

    [Fact]
    public async Task A_policy_with_a_mask_is_refused()
    {
        const string Item = "{ machines: '*', command: 'dump --password ***masked***', file: dump }";
        var file = _folder.Write("p.yaml", $"{{ kind: Policy, name: masked, fleet: [{Item}], schedule: every 1h }}");

        Assert.Contains("Enter the real value", await dev.RunAsync(2, ["apply", "-f", file]));
        await dev.RunAsync(2, ["config", "check", file]);
    }

    [Fact]
    public async Task A_job_with_a_mask_is_refused_with_its_key()
    {
        var job = "{ kind: Job, name: masked, run: command, command: [/bin/true, '--password=***masked***'] }";
        var file = _folder.Write("j.yaml", ChannelYaml("unborn"), job);

        Assert.Contains("masked.", await dev.RunAsync(2, ["apply", "-f", file]));
        Assert.Contains("j.yaml:", await dev.RunAsync(2, ["config", "check", file]));
    }

    [Fact]
    public async Task A_diff_shows_a_policys_keys_and_warns_of_a_password_from_before_a_rotation()
    {
        var file = _folder.Write("v.yaml", VaultYaml("turn", _folder.Path), PolicyYaml("turn", _folder.Path, "turn"));
        await dev.RunAsync(0, ["apply", "-f", file, "--create-vault", "turn"]);
        await SaveSheetAsync("turn");
        await dev.RunAsync(0, ["vault", "rotate", "turn"]);
        _folder.Write("v.yaml", File.ReadAllText(file).Replace("last: 9", "last: 10"));

        var diff = await dev.TryAsync(["diff", "-f", file]);

        Assert.Contains("~ policies.turn.retention.keep.last: 9 -> 10", diff.Output);
        Assert.Contains("may still refer to the old one", diff.Errors);
    }

    [Fact]
    public async Task An_export_names_the_nodes_whose_settings_it_lacks()
    {
        var node = await NodeOfAsync(dev);
        await dev.RunAsync(0, ["node", "set", node, "jobs=3"]);

        Assert.Contains($"holdfast node show {node}", (await dev.TryAsync(["config", "export"])).Errors);
    }

    [Fact]
    public async Task The_last_administrator_cannot_be_demoted()
    {
        var before = await ExportAsync(dev);
        var file = _folder.Write("u.yaml", ChannelYaml("unborn"), "{ kind: User, name: admin, level: viewer }\n");

        Assert.Contains("person.last-admin", await dev.RunAsync(4, ["apply", "-f", file]));

        Assert.Equal(before, await ExportAsync(dev));
    }

    [Fact]
    public async Task A_strict_preview_fails_for_a_policy_with_an_error()
    {
        var file = _folder.Write("p.yaml", PolicyYaml("strict", _folder.Path, "absent"));

        await dev.RunAsync(0, ["policy", "preview", "-f", file]);
        await dev.RunAsync(4, ["policy", "preview", "-f", file, "--strict"]);
    }

    [Theory]
    [InlineData("operator")]
    [InlineData("admin", "settings")]
    public async Task Only_an_unlimited_administrator_exports_or_applies(string level, params string[] areas)
    {
        using var client = await dev.WithTokenAsync(level, areas);

        var export = await client.RefusedAsync(HttpMethod.Get, "configuration");
        var apply = await client.RefusedAsync(HttpMethod.Post, "configuration", Request(ChannelYaml("unborn")));

        Assert.Equal((HttpStatusCode.Forbidden, HttpStatusCode.Forbidden), (export.Status, apply.Status));
    }

    [Fact]
    public async Task A_change_waits_for_the_approval_that_its_command_needs()
    {
        using var second = new ApiClient(dev.Address);
        await dev.Admin.PutAsync("people/second", new { level = "admin", password = Password });
        await second.SignInAsync("second", Password);
        await dev.RunAsync(0, ["settings", "set", "secondPerson.all=true"]);
        var request = Request("{ kind: User, name: second, level: admin }\n", "{ kind: Settings }\n");
        try
        {
            using var answer = await dev.Admin.SendAsync(HttpMethod.Post, "configuration", request);

            Assert.Equal(HttpStatusCode.Accepted, answer.StatusCode);
            Assert.Contains("all: true", await ExportAsync(dev));
            var approval = (await answer.Content.ReadFromJsonAsync<JsonElement>()).GetProperty("approval");
            var digest = new { digest = approval.GetProperty("digest").GetString() };
            await second.PostAsync($"approvals/{approval.GetProperty("id")}/approve", digest);
            Assert.False((await dev.Admin.PostAsync("configuration", request)).GetProperty("changed").GetBoolean());
        }
        finally
        {
            await dev.RunAsync(0, ["settings", "set", "secondPerson.all=false"]);
            await dev.Admin.SendAsync(HttpMethod.Delete, "people/second");
        }
    }

    private static object Request(params string[] documents) =>
        new { files = new[] { new { name = "a.yaml", text = Join(documents) } } };

    private async Task SaveSheetAsync(string vault)
    {
        await dev.Admin.PostAsync($"vaults/{vault}/sheet");
        await dev.Admin.PostAsync($"vaults/{vault}/sheet/confirm", new { });
    }
}
