using Holdfast.EndToEnd.Tests.Labs;
using Holdfast.Lab.Hosts;
using Xunit;

namespace Holdfast.EndToEnd.Tests.Fleet;

[Tier(Tier.Lab), Area(Area.Fleet), Slow]
public sealed class FleetLabTests(FleetLab lab) : IClassFixture<FleetLab>
{
    private LabHost Admin => lab["a"];

    [ClusterFact]
    public async Task A_backup_continues_through_a_power_cut_of_the_fleet_server()
    {
        var web = lab["web"];
        await web.ShellAsync($"holdfast fleet enroll {await AddAsync(web)} --allow-commands");
        await web.ShellAsync("cd /srv; head -c 64M /dev/urandom >first; head -c 1M /dev/urandom >second");
        await web.WriteAsync(
            "cd /srv; cat first; until [ -e release ]; do sleep 0.1; done; cat second",
            "/srv/dump.sh"
        );
        var owner = await lab.OnlineAsync(FleetLab.Role);
        await lab.RenewedAsync(owner);
        await RequestBackupAsync(web);
        var backup = web.RunAsync(["holdfast", "fleet", "run"], Wait.Limit);
        await lab.UntilAsync(
            async () =>
                !string.IsNullOrWhiteSpace(
                    await owner.ShellAsync("find /srv/fleet/machines/web/vault/data -type f ! -name '*-tmp-*'")
                ),
            "the first pack has arrived"
        );

        await owner.PowerOffAsync();
        await web.ShellAsync("touch /srv/release");
        var ended = await backup;
        await owner.PowerOnAsync();
        await lab.AgentAnswersAsync(owner);
        await lab.ServerAnswersAsync();

        Assert.True(ended.ExitCode == 0, ended.ToString());
        Assert.NotEqual(owner, await lab.OnlineAsync(FleetLab.Role));
        await web.ShellAsync(
            $"cd /srv; holdfast fleet restore {await OnlySnapshotAsync(web)} back && cat first second | cmp - back/dump"
        );
    }

    [ClusterFact]
    public async Task A_joined_client_is_converted_and_backs_up_after_its_node_is_revoked()
    {
        const string FindKeys = "find /var/lib/holdfast -name '*.key' -o -name node.json";
        var laptop = lab["laptop"];
        await lab.AllUpAsync();
        var joinToken = await lab.Cluster.TokenAsync(Admin);
        await lab.Cluster.CommandAsync(
            laptop,
            ["node", "join", "--client", "--token", joinToken, "--address", laptop.Address, "--node", laptop.Name]
        );
        string[] convert = ["fleet", "convert", await AddAsync(laptop), "--allow-commands", "--yes"];
        await lab.Cluster.RefusedAsync(laptop, 4, "fleet.agent-running", convert);
        Assert.Contains("cluster.key", await laptop.ShellAsync(FindKeys));

        await laptop.StopProductAsync();
        var steps = await lab.Cluster.CommandAsync(laptop, convert);
        await lab.Cluster.CommandAsync(Admin, "node", "revoke", laptop.Name, "--yes");
        // The next owner must unseal the fleet's secret with the rotated cluster key.
        var next = await lab.OnlineAsync(FleetLab.Role) == lab["b"] ? "c" : "b";
        await lab.Cluster.MoveAsync(Admin, FleetLab.Role, next);
        await laptop.WriteAsync("echo letter", "/srv/dump.sh");
        await RequestBackupAsync(laptop);
        await laptop.ShellAsync("holdfast fleet run");
        await laptop.ShellAsync($"holdfast fleet restore {await OnlySnapshotAsync(laptop)} /srv/back");

        Assert.Contains("holdfast node revoke laptop", steps);
        Assert.Empty((await laptop.ShellAsync(FindKeys)).Trim());
        Assert.Equal("letter", (await laptop.ShellAsync("cat /srv/back/dump")).Trim());
    }

    private async Task<string> AddAsync(LabHost machine)
    {
        await lab.ServerAnswersAsync();
        return (await lab.Cluster.QueryAsync(Admin, "fleet", "add", machine.Name)).Text("token");
    }

    private Task RequestBackupAsync(LabHost machine) =>
        lab.UntilAsync(
            async () => await lab.Cluster.TryQueryAsync(Admin, "fleet", "backup", machine.Name) is not null,
            "the fleet server has the policy's job"
        );

    private async Task<string> OnlySnapshotAsync(LabHost machine)
    {
        var shown = await lab.Cluster.QueryAsync(Admin, "fleet", "show", machine.Name);
        var run = Assert.Single(shown.GetProperty("runs").EnumerateArray());
        Assert.Equal("completed", run.Text("state"));
        return run.Text("snapshot");
    }
}
