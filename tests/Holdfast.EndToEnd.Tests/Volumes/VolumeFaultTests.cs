using Holdfast.EndToEnd.Tests.Labs;
using Holdfast.Lab.Linux;
using Xunit;

namespace Holdfast.EndToEnd.Tests.Volumes;

/// <summary>Faults of a volume's own processes and connections, while every node keeps its lease.</summary>
[Collection(SharedByVolumes.Name)]
[Tier(Tier.Lab), Area(Area.Volumes)]
public sealed class VolumeFaultTests(ThreeNodesWithDiskAndStandbys lab) : IAsyncLifetime
{
    private const string Data = LabVolume.Path;

    private readonly LabVolume _volume = new(lab);

    public Task InitializeAsync() => lab.ReadyAsync();

    public Task DisposeAsync() => Task.CompletedTask;

    [ClusterFact]
    public async Task A_server_that_hangs_is_replaced_and_the_mounts_stay()
    {
        await _volume.CreateAsync();
        var mount = LabVolume.WorkerOn(lab["b"], "mount");

        lab["a"].Send(LabVolume.WorkerOn(lab["a"], "server"), Signal.Stop);

        Assert.Equal("written\n", await lab["b"].ShellAsync($"echo written >{Data}/f; cat {Data}/f"));
        Assert.Equal(mount, LabVolume.WorkerOn(lab["b"], "mount"));
    }

    [ClusterFact]
    public async Task A_mount_that_hangs_is_replaced_and_holds_up_no_other_node_for_longer()
    {
        await _volume.CreateAsync();
        await lab["c"].ShellAsync($"echo old >{Data}/f; cat {Data}/f");

        lab["c"].Send(LabVolume.WorkerOn(lab["c"], "mount"), Signal.Stop);

        await lab["b"].ShellAsync($"echo new >{Data}/f");
        await lab.UntilAsync(
            async () => (await lab["c"].RunAsync(["cat", $"{Data}/f"], ClusterFixture.Limit)).Output == "new\n",
            "c has a new mount"
        );
    }

    [ClusterFact]
    public async Task A_mount_that_a_firewall_cuts_off_fails_and_its_role_moves_with_its_lock()
    {
        await _volume.CreateAsync();
        await lab.Cluster.ApplyAsync(
            lab["a"],
            $$"""
            roles:
              app:
                preferred-owners: [c, b]
                shared-volumes: [{{LabVolume.Name}}]
                resources:
                  holder:
                    type: process
                    user: root
                    command: [flock, {{Data}}/lock, sh, -c, "hostname >{{Data}}/holder; exec sleep infinity"]
            """
        );
        await HeldByAsync("c");

        await lab["c"]
            .ShellAsync(
                "nft add table inet wall; nft add chain inet wall out '{ type filter hook output priority 0; }'; "
                    + "nft add rule inet wall out tcp dport 7600 drop"
            );
        try
        {
            await _volume.UntilAsync("a=attached b=online c=pending");
            Assert.Equal("frozen", (await lab.Cluster.RoleAsync(lab["a"], "app")).Text("state"));
            await HeldByAsync("b");
        }
        finally
        {
            await lab["c"].ShellAsync("nft delete table inet wall");
        }

        await _volume.UntilAsync("a=attached b=online c=online");
    }

    [ClusterFact]
    public async Task A_write_to_the_bare_mount_point_fails_and_files_in_it_are_reported()
    {
        var c = lab["c"];
        await _volume.CreateAsync();
        await lab.Cluster.CommandAsync(c, "volume", "maintenance", LabVolume.Name);
        await c.ShellAsync($"! touch {Data}/cron.log");
        await c.ShellAsync($"until chattr -i {Data}; touch {Data}/cron.log; do :; done");

        await lab.Cluster.CommandAsync(c, "volume", "maintenance", LabVolume.Name, "--end");
        await _volume.UntilAsync("a=attached b=online c=online");

        await lab.UntilAsync(IsReportedAsync, "the file is reported");
        await c.ShellAsync($"unshare -m sh -ec 'umount -l {Data}; rm {Data}/cron.log'");
        await lab.UntilAsync(async () => !await IsReportedAsync(), "the warning ends");

        async Task<bool> IsReportedAsync() =>
            (await c.ShellAsync("holdfast cluster status --json")).Contains("c: cron.log", StringComparison.Ordinal);
    }

    [ClusterFact]
    public async Task A_volume_that_could_not_start_is_refused()
    {
        await lab["a"].ShellAsync("mkfs.ext4 -q -O ^has_journal /tmp/plain.img 8M");

        var refusal = await lab.Cluster.RefusedAsync(
            lab["b"],
            2,
            "declaration.invalid",
            ["volume", "create", "v", "--nodes", "a", "--device", "/tmp/plain.img", "--path", Data, "--port", "7443"]
        );

        Assert.Contains("has no journal", refusal, StringComparison.Ordinal);
        Assert.Contains("TCP port 7443 is in use", refusal, StringComparison.Ordinal);
    }

    private Task HeldByAsync(string node) =>
        lab.UntilAsync(
            async () => await lab["a"].ShellAsync($"cat {Data}/holder 2>/dev/null || true") == $"{node}\n",
            $"the role has its lock on {node}"
        );
}
