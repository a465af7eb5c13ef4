using Holdfast.EndToEnd.Tests.Labs;
using Holdfast.Lab.Clusters;
using Holdfast.Lab.Hosts;
using Xunit;

namespace Holdfast.EndToEnd.Tests.Failures;

/// <summary>Processes outside a role that use its disk, and a program that stops using it.</summary>
[Tier(Tier.Lab), Area(Area.Resources)]
public sealed class BusyDiskTests(ThreeNodesWithDisk lab) : IClassFixture<ThreeNodesWithDisk>, IAsyncLifetime
{
    private const string Shell = "trap '' TERM; cd /srv/orders; exec sleep 601";
    private const string Namespace = "exec unshare --mount --propagation private sleep 602";
    private const string Server = "exec 7>>/srv/orders/data; exec sleep infinity";

    private LabHost A => lab["a"];

    private LabHost B => lab["b"];

    private LabCluster Cluster => lab.Cluster;

    public Task InitializeAsync() => lab.ReadyAsync();

    public Task DisposeAsync() => A.ShellAsync("pkill -KILL -f '^sleep 60[12]$' || :");

    [ClusterFact]
    public async Task A_planned_move_names_the_users_before_it_stops_anything_and_ends_them_on_request()
    {
        await StartAsync();
        await StartUsersAsync(Shell, Namespace);
        var server = A.FindRole("orders");

        var refusal = await Cluster.RefusedAsync(B, 4, "role.disk-in-use", "role", "move", "orders");
        await Cluster.RefusedAsync(A, 4, "role.disk-in-use", "node", "drain", "a");

        Assert.Contains("(sleep) through /srv/orders in its mount namespace", refusal);
        Assert.Equal(server, A.FindRole("orders"));
        await Cluster.CommandAsync(B, "role", "move", "orders", "--to", "b", "--end-processes", "--wait");
        Assert.Equal((false, true), (Runs("601"), Runs("602")));
    }

    [ClusterFact]
    public async Task A_stop_ends_the_users_and_logs_each()
    {
        await StartAsync();
        await StartUsersAsync(Shell, Namespace);

        await Cluster.CommandAsync(A, "role", "stop", "orders", "--wait");

        Assert.Equal((false, true), (Runs("601"), Runs("602")));
        var events = await Cluster.CommandAsync(A, "events", "--role", "orders", "--json");
        Assert.Matches(@"Ended process \d+ \(sleep\)", events);
        Assert.Contains("Removed the copy of /srv/orders", events);
    }

    [ClusterFact]
    public async Task A_stop_spares_the_processes_that_only_inherited_a_bind_mount()
    {
        await StartAsync();
        await A.ShellAsync("mkdir -p /srv/bound; mount --bind /srv/orders /srv/bound");
        await StartUsersAsync("exec unshare --mount --propagation slave sleep 601", Namespace);

        await Cluster.CommandAsync(A, "role", "stop", "orders", "--wait");

        Assert.Equal((true, true), (Runs("601"), Runs("602")));
        await A.ShellAsync("! mountpoint /srv/bound");
    }

    [ClusterFact]
    public async Task A_move_detaches_a_mount_below_the_disk_but_only_names_a_nested_one()
    {
        await StartAsync();
        await A.ShellAsync(
            "cd /srv/orders; mkdir -p single jail; mount -t tmpfs none single; mount -t tmpfs none jail;"
                + "mkdir jail/inner; mount -t tmpfs none jail/inner"
        );

        await Cluster.CommandAsync(A, "role", "move", "orders", "--to", "b");

        await lab.UntilAsync(
            async () => (await Cluster.RoleAsync(B, "orders")).Text("reason").Contains("mount /srv/orders/jail/inner"),
            "the nested mount is named"
        );
        await A.ShellAsync("umount --recursive /srv/orders/jail");
        await lab.OnlineAsync("orders", B);
        Assert.Contains(
            "Unmounted /srv/orders/single, which was mounted below /srv/orders. Its files were only in memory",
            await Cluster.CommandAsync(A, "events", "--json")
        );
    }

    [ClusterFact]
    public async Task A_stuck_move_is_taken_back_and_can_be_repeated()
    {
        await StartAsync("force-unmount: no");
        await StartUsersAsync(Shell);
        await Cluster.ApplyAsync(A, Orders("force-unmount: no", owners: "b"));
        await lab.UntilAsync(
            async () => (await Cluster.RoleAsync(B, "orders")).Text("reason").Contains("in use by process"),
            "the stop is stuck"
        );
        await Cluster.ApplyAsync(A, Orders("force-unmount: no"));

        await Cluster.CommandAsync(B, "role", "move", "orders", "--to", "a", "--wait");

        Assert.True(Runs("601"));
        await A.ShellAsync("pgrep -f '^sleep infinity'; touch /srv/orders/written");
        await Cluster.CommandAsync(B, "role", "move", "orders", "--to", "b", "--end-processes", "--wait");
        await B.ShellAsync("test -e /srv/orders/written");
    }

    [ClusterFact]
    public async Task A_node_that_lost_its_lease_returns_although_a_shell_used_its_disk()
    {
        await StartAsync();
        await StartUsersAsync(Shell);

        await A.PullCableAsync();
        await lab.OnlineAsync("orders", B, asked: B);
        await A.PlugCableAsync();

        await lab.AllUpAsync();
        Assert.False(Runs("601"));
    }

    [ClusterFact]
    public async Task A_program_that_writes_beside_its_disk_is_reported_until_that_is_accepted()
    {
        // It opens its file after the agent's first check, so a later check has to find it.
        const string Drifting =
            "sleep 1; cd /srv/orders; test $HOLDFAST_NODE = a || cd /var/lib; exec 7>>data; cd /; exec sleep infinity";
        await StartAsync(server: Drifting);
        await lab.UntilAsync(() => IsRecordedAsync(), "the server is known to use its disk");

        await Cluster.CommandAsync(A, "role", "move", "orders", "--to", "b", "--wait");

        await lab.UntilAsync(() => IsReportedAsync(), "the problem is reported");
        Assert.Equal("online", (await Cluster.RoleAsync(A, "orders")).Text("state"));
        await Cluster.CommandAsync(A, "resource", "accept-data", "orders", "server", "--yes");
        Assert.False(await IsReportedAsync());

        async Task<bool> IsRecordedAsync() =>
            (await A.ShellAsync("holdfast cluster backup /run/test.backup --force; cat /run/test.backup")).Contains(
                "\"data/orders/server\""
            );

        async Task<bool> IsReportedAsync() =>
            (await Cluster.RoleAsync(A, "orders")).ToString().Contains("on node b it writes to /var/lib");
    }

    private static string Orders(string keys, string server = Server, string owners = "a, b") =>
        $$"""
            roles:
              orders:
                possible-owners: [{{owners}}]
                preferred-owners: [{{owners}}]
                resources:
                  data: { type: disk, device: /dev/shared/orders, target: /srv/orders, fence: lease, {{keys}} }
                  server: { type: process, user: root, depends-on: [data], command: [/bin/sh, -c, "{{server}}"] }
            """;

    private async Task StartAsync(string keys = "", string server = Server)
    {
        await Cluster.ApplyAsync(A, Orders(keys, server));
        await Cluster.CommandAsync(A, "role", "start", "orders", "--wait");
        await lab.OnlineAsync("orders", A);
    }

    private Task StartUsersAsync(params string[] scripts)
    {
        foreach (var script in scripts)
            A.Start(["sh", "-c", script]);
        return lab.UntilAsync(() => scripts.All(script => Runs(script[^3..])), "the users run");
    }

    private bool Runs(string seconds) =>
        A.Find(words => words is ["sleep", var first, ..] && first == seconds).Count > 0;
}
