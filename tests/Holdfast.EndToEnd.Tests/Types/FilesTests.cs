using Holdfast.EndToEnd.Tests.Labs;
using Holdfast.Lab.Clusters;
using Holdfast.Lab.Hosts;
using Xunit;

namespace Holdfast.EndToEnd.Tests.Types;

/// <summary>Configuration that follows a role, and what is said of a service that runs but is not ready.</summary>
[Collection(SharedByServices.Name)]
[Tier(Tier.Lab), Area(Area.Resources)]
public sealed class FilesTests(ThreeNodesWithStandbys lab) : IAsyncLifetime
{
    private const string Path = "/etc/orders.conf";

    private LabCluster Cluster => lab.Cluster;

    public Task InitializeAsync() => lab.ReadyAsync();

    public Task DisposeAsync() => Task.CompletedTask;

    [ClusterFact]
    public async Task Configuration_is_where_the_role_is_and_nowhere_else()
    {
        await Cluster.ApplyAsync(lab["a"], Orders("limit=1", "preferred-owners: [a, b, c]"));
        await lab.OnlineAsync("orders", lab["a"]);
        await HasAsync("limit=1", lab["a"]);

        await Cluster.MoveAsync(lab["a"], "orders", "b");
        await HasAsync("limit=1", lab["b"]);
        await Cluster.ApplyAsync(lab["a"], Orders("limit=2", "preferred-owners: [a, b, c]"));
        await lab.UntilSafeAsync(async () => await ReadAsync(lab["b"]) == "limit=2", "the change has arrived");

        await lab["b"].PullCableAsync();
        var asked = lab["c"];
        await lab.UntilAsync(async () => (await asked.LookAsync("roles"))?[0] is { } role && role.Text("state") == "online" && role.Text("owner") != "b", "another node takes the role");
        await HasAsync("limit=2", await lab.OnlineAsync("orders", asked: asked));
        await lab["b"].PlugCableAsync();
        await lab.AllUpAsync();

        await Cluster.CommandAsync(asked, "role", "stop", "orders", "--wait");
        foreach (var host in Cluster.Hosts) Assert.Equal("", await ReadAsync(host));
    }

    [ClusterFact]
    public async Task What_is_not_ready_waits_at_first_and_later_is_said_to_be_without_being_touched()
    {
        await Cluster.ApplyAsync(lab["a"], Orders("limit=1", "possible-owners: [a]"));
        await lab.UntilAsync(async () => Services(lab["a"]).Count == 1, "the service runs");
        Assert.Equal("starting", (await Cluster.RoleAsync(lab["a"], "orders")).Text("state"));

        await lab["a"].ShellAsync("touch /tmp/ready");
        await lab.OnlineAsync("orders", lab["a"]);
        var running = Services(lab["a"]);
        await lab["a"].ShellAsync("rm /tmp/ready");
        await lab.UntilAsync(async () => (await Cluster.CommandAsync(lab["a"], "role", "show", "orders")).Contains("not ready", StringComparison.Ordinal), "it is said that it is not ready");

        await lab.UntilAsync(async () => (await Cluster.CommandAsync(lab["a"], "events", "--limit", "50")).Contains("service is running but not ready", StringComparison.Ordinal), "there is an event");
        Assert.Equal("online", (await Cluster.RoleAsync(lab["a"], "orders")).Text("state"));
        Assert.Equal(running, Services(lab["a"]));
        await lab["a"].ShellAsync("touch /tmp/ready");
        await lab.UntilAsync(async () => !(await Cluster.CommandAsync(lab["a"], "role", "show", "orders")).Contains("not ready", StringComparison.Ordinal), "it is ready again");
    }

    [ClusterFact]
    public async Task Files_that_a_dependent_could_not_read_are_refused()
    {
        var declared = Orders("limit=1", "possible-owners: [a]");
        var file = await lab["a"].WriteAsync(declared.Replace(", mode: \"0644\"", ""));

        var error = await Cluster.RefusedAsync(lab["a"], 2, "declaration.invalid", "apply", "-f", file);

        Assert.Matches(@"(?s)mode.*0600.*owner:\s+nobody", error);
        await Cluster.ApplyAsync(lab["a"], declared.Replace("mode: \"0644\"", "owner: nobody"));
        await lab.UntilAsync(async () => await ReadAsync(lab["a"]) == "limit=1", "the file is written");
        Assert.Equal("nobody 600", (await lab["a"].ShellAsync($"stat -c '%U %a' {Path}")).Trim());
    }

    private static string Orders(string content, string more) => $$"""
        roles:
          orders:
            {{more}}
            resources:
              configuration: { type: files, files: { {{Path}}: "{{content}}\n" }, mode: "0644" }
              service:
                type: process
                command: [/usr/bin/sleep, "7654321"]
                user: nobody
                depends-on: [configuration]
                probes:
                  - { command: [/usr/bin/test, -e, {{(more.StartsWith("possible", StringComparison.Ordinal) ? "/tmp/ready" : Path)}}], for: readiness, interval: 100ms, threshold: 1 }
        """;

    private static IReadOnlyList<int> Services(LabHost host) => host.Find(arguments => arguments is [var program, "7654321"] && program.EndsWith("sleep", StringComparison.Ordinal));

    private static async Task<string> ReadAsync(LabHost host) => (await host.ShellAsync($"cat {Path} 2>/dev/null || true")).Trim();

    private async Task HasAsync(string content, LabHost only)
    {
        foreach (var host in Cluster.Hosts.Where(host => host.IsOn)) Assert.Equal(host == only ? content : "", await ReadAsync(host));
    }
}
