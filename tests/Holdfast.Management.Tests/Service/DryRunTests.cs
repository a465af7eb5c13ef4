using System.Diagnostics;
using System.Text.Json;
using System.Text.RegularExpressions;
using Holdfast.Management.Tests.Alerts;
using Holdfast.Management.Tests.Fleet;

namespace Holdfast.Management.Tests.Service;

/// <summary>The program's dry runs and questions, against a real single-node cluster.</summary>
[Tier(Tier.Integration), Area(Area.Management), Slow]
public sealed partial class DryRunTests(DevService dev) : IClassFixture<DevService>
{
    private static string Program => Path.Join(DevService.Root(), "dist", "holdfast");

    [Fact]
    public async Task Dry_runs_and_declined_questions_leave_the_cluster_unchanged()
    {
        var node = await NodeAsync();
        await using var mail = await MailServer.StartAsync(isSecure: false);
        var file = await PopulateAsync(node, mail.Port);
        var before = await StateAsync();
        (string Line, string Expected)[] previews =
        [
            ("role create idle --process sleep", "Would create role idle"),
            ("role stop web", $"role web (online on {node})"),
            ("role delete web", "main (process)"),
            ($"delete -f {file}", "policy gold"),
            ("resource restart web main", "process main (online)"),
            ("cluster stop", "role web"),
            ("cluster move-store --address 127.0.0.1", "web"),
            ($"cluster backup {file} --force", "Would overwrite"),
            ($"node drain {node}", "web"),
            ($"node upgrade {node}", node),
            ($"node set {node} jobs=7", "jobs from none to 7"),
            ($"scheduler stop {node}", node),
            ("job run chore", "job chore"),
            ("job cancel chore", "no run in progress"),
            ("calendar delete holidays", "05-01"),
            ("policy delete gold", "office"),
            ("vault remove office", "gold"),
            ("vault set office user=anna password=-", "login.password (value hidden)"),
            ("secret set shop", "Would replace"),
            ("secret delete shop", "shop"),
            ("access grant user:nobody admin", "from viewer to admin"),
            ("access revoke user:nobody", "viewer"),
            ("console password admin", "Would replace"),
            ("token revoke ci", "token ci"),
            ("settings set history.eventsDays=31", "to 31"),
            ("alert channel set mail --to dba@example.org", "dba@example.org"),
            ("alert channel remove mail", "job-failed"),
            ("alert rule set job-failed --disable", "to true"),
            ("alert rule remove job-failed", "severity from info"),
            ("report set morning --at 08:00", "from 07:00 to 08:00"),
            ("report remove morning", "daily"),
        ];

        await Assert.AllAsync(previews, one => AssertPreviewAsync(one.Line, one.Expected));
        await dev.RunAsync(0, ["apply", "-f", "-", "--dry-run"], Role("other"));
        await RunAsync("cluster upgrade --finish --dry-run");
        foreach (
            var line in (string[])
                [
                    "role delete web",
                    "cluster stop",
                    "secret delete shop",
                    "calendar delete holidays",
                    "access revoke user:nobody",
                ]
        )
            Assert.Contains("[usage.declined]", await AtTerminalAsync(line, "n"), StringComparison.Ordinal);

        Assert.Equal(before, await StateAsync());
        Assert.Contains("deleted", await AtTerminalAsync("secret delete shop --yes", "n"), StringComparison.Ordinal);
        Assert.NotEqual(before, await StateAsync());
    }

    [Fact]
    public async Task A_user_is_deleted_only_by_the_real_run_and_an_address_may_have_any_case()
    {
        await RunAsync("user add Bob@Example.org");

        await AssertPreviewAsync("user delete BOB@example.org", "user bob@example.org");
        Assert.Contains("bob@example.org", await RunAsync("user list"), StringComparison.Ordinal);

        await RunAsync("user delete BOB@example.org");
        await AssertSameRefusalAsync("user delete bob@example.org");
    }

    [Fact]
    public async Task A_dry_run_is_refused_like_the_real_run_with_yes()
    {
        var node = await NodeAsync();
        await dev.RunAsync(0, ["apply", "-f", "-", "--wait"], Role("held"));
        await AssertSameRefusalAsync("role move held", "role failback held", "resource offline held x");
        await RunAsync("role maintenance held --for 1h");
        await AssertSameRefusalAsync("role stop held", "cluster stop");
        await RunAsync("role maintenance held --end");

        await AssertSameRefusalAsync(
            "role delete x",
            "node drain x",
            "node evict x",
            $"node evict {node}",
            $"node revoke {node}",
            $"node confirm-down {node}",
            "cluster certificate remove",
            "cluster authority replace",
            "job cancel x",
            "scheduler stop x",
            "calendar delete x",
            "policy delete x",
            "vault remove x",
            "secret delete x",
            "access revoke user:x",
            "console second-factor reset x",
            "sso remove",
            "sso revoke x",
            "sso unlink x",
            "alert channel remove x",
            "alert rule remove x",
            "report remove x",
            "sync delete x",
            "sync start x",
            "sync unlock x y",
            "resource accept-data x y",
            "database rewind x --timeline 1",
            "database restart x",
            "database reinit x --node y",
            "database upgrade x --rollback",
            "recover release x"
        );
    }

    [Fact]
    public async Task A_dry_run_keeps_a_fleet_machine()
    {
        await using var fleet = new DevFleet(dev);
        await fleet.StartAsync();
        await RunAsync("fleet add pc");
        var before = await RunAsync("fleet show pc");

        await AssertPreviewAsync("fleet revoke pc", "pc (pending)");
        await AssertPreviewAsync("fleet delete pc", "all its backups");
        await AssertPreviewAsync("fleet set pc --label sales", "sales");
        await AssertPreviewAsync("fleet rotate-secret", "1 machine");
        await AssertPreviewAsync("fleet complete-recovery", "is not paused");
        await AssertSameRefusalAsync("fleet delete x", "fleet forget pc 12345678");

        Assert.Equal(before, await RunAsync("fleet show pc"));
    }

    [Fact]
    public async Task The_console_address_has_the_port_that_the_node_listens_on() =>
        Assert.Equal($"http://{dev.Address.Authority}\n", await RunAsync("console address"));

    private static string Role(string name) =>
        $"roles: {{ {name}: {{ resources: {{ main: {{ type: process, command: [sleep, infinity] }} }} }} }}";

    private async Task<string> PopulateAsync(string node, int mailPort)
    {
        var file = Path.Join(dev.State, "site.yaml");
        await File.WriteAllTextAsync(
            file,
            $$"""
            {{Role("web")}}
            ---
            { kind: Calendar, name: holidays, days: [05-01] }
            ---
            { kind: Job, name: chore, run: command, command: ["true"], schedule: on-demand }
            ---
            kind: Policy
            name: gold
            user: root
            items: [{ directory: /srv/shop, node: {{node}} }]
            vaults: [office]
            schedule: on-demand
            """
        );
        await RunAsync($"vault create office location={dev.State}/office");
        await RunAsync("vault sheet office");
        await RunAsync("vault sheet office --saved");
        await RunAsync($"apply -f {file} --wait");
        await RunAsync("secret set shop");
        await RunAsync("access grant user:nobody viewer");
        await RunAsync("token create ci");
        await RunAsync(
            $"alert channel add mail --smtp 127.0.0.1 --port {mailPort} --security none --from hf@example.org --to ops@example.org"
        );
        await RunAsync("alert rule set job-failed --severity info");
        await RunAsync("report set morning --channel mail");
        return file;
    }

    private async Task<string[]> StateAsync()
    {
        string[] queries =
        [
            "audit",
            "role show web",
            "secret list",
            "settings show",
            "token list",
            "report list",
            "alert rule list",
            "alert channel list",
        ];
        return
        [
            .. await Task.WhenAll(queries.Select(RunAsync)),
            (await dev.Admin.GetAsync("policies")).ToString(),
            (await dev.Admin.GetAsync("vaults"))[0].GetProperty("revision").ToString(),
        ];
    }

    private async Task AssertPreviewAsync(string line, string expected)
    {
        var result = JsonElement.Parse(await RunAsync($"{line} --dry-run --yes --json"));

        Assert.True(result.GetProperty("dryRun").GetBoolean());
        var effects = string.Join('\n', result.GetProperty("effects").EnumerateArray());
        Assert.True(effects.Contains(expected, StringComparison.Ordinal), effects);
        Assert.DoesNotContain(DevService.AdminPassword, effects, StringComparison.Ordinal);
    }

    private Task AssertSameRefusalAsync(params string[] lines) =>
        Assert.AllAsync(lines, async line =>
            Assert.Equal(await RefusalAsync($"{line} --yes"), await RefusalAsync($"{line} --dry-run"))
        );

    private async Task<(int, string)> RefusalAsync(string line)
    {
        var result = await TestProcess.RunAsync(
            new ProcessStartInfo(Program, [.. line.Split(' '), "--run-dir", dev.State])
        );
        Assert.True(result.ExitCode > 2, $"{line}: {result.Output}{result.Errors}");
        return (result.ExitCode, ErrorCode().Match(result.Errors).Value);
    }

    private async Task<string> AtTerminalAsync(string line, string answer)
    {
        var script = $"echo {answer} | TERM=dumb script -qc '{Program} {line} --run-dir {dev.State}' /dev/null";
        return (await TestProcess.RunAsync(new ProcessStartInfo("sh", ["-c", script]))).Output;
    }

    private Task<string> RunAsync(string line) => dev.RunAsync(0, line.Split(' '), DevService.AdminPassword);

    private async Task<string> NodeAsync() =>
        (await dev.Admin.GetAsync("cluster")).GetProperty("answeredBy").GetString()!;

    [GeneratedRegex(@"\[[a-z.-]+\]$")]
    private static partial Regex ErrorCode();
}
