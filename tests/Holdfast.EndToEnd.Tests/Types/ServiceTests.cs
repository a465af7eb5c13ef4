using Holdfast.EndToEnd.Tests.Labs;
using Holdfast.Lab.Clusters;
using Holdfast.Lab.Hosts;
using Xunit;
using Xunit.Abstractions;

namespace Holdfast.EndToEnd.Tests.Types;

/// <summary>Services of a real systemd: Debian's nginx.service, and one that takes its time to start.</summary>
[Tier(Tier.Lab), Area(Area.Resources)]
public sealed class ServiceTests(ThreeNodesWithSystemd lab, ITestOutputHelper output) : IClassFixture<ThreeNodesWithSystemd>, IAsyncLifetime
{
    private const string Address = "10.77.0.187";

    private LabCluster Cluster => lab.Cluster;

    public Task InitializeAsync() => lab.ReadyAsync();

    /// <summary>Records each node's events, which the runner shows when the test has failed.</summary>
    public async Task DisposeAsync()
    {
        await lab.Lab.EndSilenceAsync();
        foreach (var host in Cluster.Hosts)
        {
            var events = await Cluster.TryCommandAsync(host, "events", "--node", host.Name, "--limit", "25");
            output.WriteLine($"--- events of {host.Name}\n{events.Output}");
        }
    }

    [TypeFact]
    public async Task A_service_fails_over_and_is_gone_from_a_host_that_was_cut_off()
    {
        await Cluster.ApplyAsync(lab["a"], Web("nginx", "preferred-owners: [a, b, c]"));
        var owner = await lab.OnlineAsync("web");
        Assert.Equal("active", await StateAsync(owner));

        await Cluster.MoveAsync(owner, "web", "b");
        Assert.Equal("inactive", await StateAsync(owner));
        Assert.Equal("active", await StateAsync(lab["b"]));

        await lab["b"].PullCableAsync();
        var taker = await TakenOverAsync(lab["b"]);
        Assert.Equal("active", await StateAsync(taker));
        Assert.True(await IsFrozenAsync(lab["b"], "nginx"));
        await lab["b"].PlugCableAsync();
        await lab.AllUpAsync();
        Assert.Contains(await StateAsync(lab["b"]), (string[])["inactive", "failed"]);
        Assert.Empty(Workers(lab["b"]));

        // When nobody takes over, the same processes continue.
        var workers = Workers(taker);
        await lab.Lab.SilenceAsync();
        await lab.UntilSafeAsync(async () => (await taker.LookAsync("cluster"))?.Text("lease") == "suspended", "the service is suspended");
        await lab.Lab.EndSilenceAsync();
        await lab.UntilAsync(async () => !await IsFrozenAsync(taker, "nginx"), "the service resumes");
        foreach (var host in Cluster.Hosts) await lab.UntilAsync(async () => (await host.LookAsync("cluster"))?.Text("lease") == "held", $"{host.Name} renews again");
        await lab.AllUpAsync();
        Assert.Equal(workers, Workers(taker));

        // Nobody starts it where the role is not: not by hand, and not by what systemd does by itself.
        var byHand = await lab["b"].RunAsync(["systemctl", "start", "nginx"], ClusterFixture.Limit);
        Assert.NotEqual(0, byHand.ExitCode);
        Assert.Contains("Assertion failed", byHand.Output, StringComparison.Ordinal);
        Assert.Empty(Workers(lab["b"]));
    }

    [TypeFact]
    public async Task A_service_that_dies_is_started_again_by_the_cluster()
    {
        await Cluster.ApplyAsync(lab["a"], Web("nginx", "possible-owners: [a]"));
        await lab.OnlineAsync("web", lab["a"]);
        var before = Workers(lab["a"]);

        await lab["a"].ShellAsync("systemctl kill --signal=KILL nginx");

        await lab.UntilAsync(() => Workers(lab["a"]) is { Count: > 0 } now && !now.Intersect(before).Any(), "it runs anew");
        await lab.OnlineAsync("web", lab["a"]);
    }

    [TypeFact]
    public async Task A_start_that_is_queued_or_under_way_when_the_lease_ends_does_not_go_on()
    {
        foreach (var host in Cluster.Hosts)
        {
            // On a, a start takes longer than the lease has left, and its first command, killed, does not keep the next from being started.
            var wait = host == lab["a"] ? "ExecStartPre=-/usr/bin/sleep 60" : "ExecStartPre=-/usr/bin/true";
            await host.ShellAsync($"printf '%s\\n' '[Service]' 'Type=oneshot' 'RemainAfterExit=yes' 'TimeoutStartSec=100' '{wait}' 'ExecStart=/usr/bin/touch /run/late-start' >/etc/systemd/system/late.service; systemctl daemon-reload; rm -f /run/late-start");
        }

        await Cluster.ApplyAsync(lab["a"], Web("late", "preferred-owners: [a, b, c]"));
        await lab.UntilAsync(async () => (await lab["a"].ShellAsync("systemctl show --property=ActiveState late")).Contains("activating", StringComparison.Ordinal), "it is being started on a");
        await lab["a"].PullCableAsync();

        var taker = await TakenOverAsync(lab["a"]);

        Assert.Equal("", await lab["a"].ShellAsync("systemctl list-jobs --no-legend late.service"));
        Assert.DoesNotContain("activ", (await lab["a"].ShellAsync("systemctl show --property=ActiveState --value late")).Replace("inactive", "", StringComparison.Ordinal), StringComparison.Ordinal);
        Assert.Equal(1, (await lab["a"].RunAsync(["test", "-e", "/run/late-start"], ClusterFixture.Limit)).ExitCode);
        await taker.ShellAsync("test -e /run/late-start");
        await lab["a"].PlugCableAsync();
        await lab.AllUpAsync();
    }

    [TypeFact]
    public async Task A_service_that_starts_by_itself_or_is_unknown_is_refused()
    {
        await lab["c"].ShellAsync("systemctl enable nginx");
        try
        {
            var enabled = await Cluster.RefusedAsync(lab["a"], 2, "declaration.invalid", "apply", "-f", await lab["a"].WriteAsync(Web("nginx", "")));
            Assert.Contains("nginx.service is enabled on node c", enabled, StringComparison.Ordinal);
            Assert.Contains("systemctl disable --now nginx.service", enabled, StringComparison.Ordinal);
        }
        finally
        {
            await lab["c"].ShellAsync("systemctl disable nginx");
        }

        var unknown = await Cluster.RefusedAsync(lab["a"], 2, "declaration.invalid", "apply", "-f", await lab["a"].WriteAsync(Web("ngnix", "")));
        Assert.Contains("cannot find ngnix.service", unknown, StringComparison.Ordinal);
        Assert.Empty(await Cluster.RolesAsync(lab["a"]));
    }

    [TypeFact]
    public async Task A_service_named_by_an_alias_is_frozen_at_the_deadline_and_then_killed()
    {
        foreach (var host in Cluster.Hosts)
        {
            // On a, systemd's own stop never ends: only the leash's kill can end the service.
            var stop = host == lab["a"] ? "/usr/bin/sleep infinity" : "/usr/bin/true";
            await host.ShellAsync($"""
                cd /etc/systemd/system
                printf '%s\n' '[Service]' 'ExecStart=/usr/bin/sleep 86401' 'ExecStop={stop}' 'TimeoutStopSec=infinity' >real.service
                ln -sf real.service nickname.service
                systemctl daemon-reload
                """);
        }

        await Cluster.ApplyAsync(lab["a"], Web("nickname", "preferred-owners: [a, b, c]"));
        await lab.OnlineAsync("web", lab["a"]);
        await lab["a"].ShellAsync("grep -q /system.slice/real.service /run/holdfast/revoke");
        await lab["a"].PullCableAsync();

        await TakenOverAsync(lab["a"]);

        Assert.True(await IsFrozenAsync(lab["a"], "real"));
        await lab["a"].PlugCableAsync();
        await lab.AllUpAsync();
        Assert.Empty(lab["a"].Find(arguments => arguments is [_, "86401", ..]));
    }

    private static async Task<bool> IsFrozenAsync(LabHost host, string service) =>
        (await host.ShellAsync($"cat /sys/fs/cgroup/system.slice/{service}.service/cgroup.events")).Contains("frozen 1", StringComparison.Ordinal);

    [TypeFact]
    public async Task The_log_of_a_service_comes_from_the_journal()
    {
        await lab["a"].ShellAsync("""
            set -e
            mkdir -p /run/systemd/journald.conf.d
            printf '[Journal]\nStorage=volatile\nReadKMsg=no\nAudit=\n' >/run/systemd/journald.conf.d/lab.conf
            printf '%s\n' "printf 'first\\n\\033[31mred\\033[0m password=hunter2\\n'; exec sleep infinity" >/run/talker
            printf '[Unit]\nDefaultDependencies=no\n[Service]\nStandardOutput=journal\nExecStart=/bin/sh /run/talker\n' >/run/systemd/system/talker.service
            systemctl daemon-reload
            systemctl start systemd-journald
            """);
        await Cluster.ApplyAsync(lab["a"], Web("talker", "possible-owners: [a]"));
        await lab.OnlineAsync("web", lab["a"]);

        await Wait.AssertAsync(async () => Assert.Matches(
            @"a server: first\n.* a server: red password=\*+masked", await Cluster.CommandAsync(lab["b"], "logs", "web", "--since", "1h", "--until", "2100-01-01")), ClusterFixture.Limit);
        var log = await Cluster.SeeAsync(lab["b"], "roles/web/logs?source=server");
        Assert.Empty(log.GetProperty("missing").EnumerateArray());
        Assert.Empty((await Cluster.SeeAsync(lab["b"], $"roles/web/logs?source=server&after={log.Text("cursor")}")).GetProperty("lines").EnumerateArray());
    }

    private static string Web(string service, string more) => $$"""
        roles:
          web:
            restarts: 100 in 15m
            failovers: 100 in 15m
            {{more}}
            resources:
              address: { type: ip-address, address: {{Address}}/24 }
              server: { type: service, service: {{service}}, check-interval: 500ms, depends-on: [address] }
        """;

    private static async Task<string> StateAsync(LabHost host) => (await host.ShellAsync("systemctl show --property=ActiveState --value nginx")).Trim();

    private static IReadOnlyList<int> Workers(LabHost host) => host.Find(arguments => arguments is [var title, ..] && title.StartsWith("nginx: ", StringComparison.Ordinal));

    private async Task<LabHost> TakenOverAsync(LabHost from)
    {
        var asked = Cluster.Hosts.First(host => host != from);
        await lab.UntilAsync(async () => (await asked.LookAsync("roles"))?[0] is { } role && role.Text("state") == "online" && role.Text("owner") != from.Name, "another node takes the role");
        return await lab.OnlineAsync("web", asked: asked);
    }
}
