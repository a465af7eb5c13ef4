using Holdfast.EndToEnd.Tests.Labs;
using Holdfast.EndToEnd.Tests.Volumes;
using Holdfast.Lab.Clusters;
using Xunit;

namespace Holdfast.EndToEnd.Tests.Types;

[Collection(SharedByVolumes.Name)]
[Slow]
[Tier(Tier.Lab), Area(Area.Volumes)]
public sealed class VirtualMachineGuestTests(ThreeNodesWithDiskAndStandbys lab) : IAsyncLifetime
{
    private readonly LabVolume _volume = new(lab);
    private readonly LabGuest _guest = new(lab);

    private LabCluster Cluster => lab.Cluster;

    public Task InitializeAsync() => lab.ReadyAsync();

    public Task DisposeAsync() => Task.CompletedTask;

    [ClusterFact]
    public async Task A_full_volume_pauses_the_guest_until_there_is_space_also_under_a_new_agent()
    {
        await StartAsync();
        var console = await _guest.OpenConsoleAsync(lab["a"]);
        await lab["a"]
            .ShellAsync(
                $"for size in 1M 4k 1k; do dd if=/dev/zero of={LabVolume.Path}/filler$size bs=$size || true; done"
            );

        await _guest.TypeAsync(CountingGuest.WriteFar);

        await _guest.IsAsync("paused", $"there is no space left for {_guest.Disk}");
        await lab.ReplaceAgentAsync(lab["a"], LabGuest.Name);
        await _guest.IsAsync("paused");
        await lab["a"].ShellAsync($"rm {LabVolume.Path}/filler*");
        await _guest.IsAsync("online");
        await _guest.CountsAsync(boots: 1);
        await _guest.ToldAsync("resource.recovered");
        await _guest.CloseAsync(console);
    }

    [ClusterFact]
    public async Task A_volume_that_is_away_beyond_its_owner_timeout_pauses_the_guest_until_it_returns()
    {
        await StartAsync("disk-bus: sata");
        await _volume.MoveAsync("c");
        await Cluster.ApplyAsync(lab["a"], LabVolume.Declaration("owner-timeout: 5s", "possible-owners: [c]"));
        await _volume.UntilAsync("a=online b=online c=attached");
        await lab.RenewedAsync(lab["c"]);

        await lab["c"].PowerOffAsync();

        await _guest.IsAsync("paused", $"I/O fails on {_guest.Disk}");
        await lab["c"].PowerOnAsync();
        await _volume.UntilAsync("a=online b=online c=attached");
        await _guest.IsAsync("online");
        await _guest.CountsAsync(boots: 1);
    }

    [ClusterFact]
    public async Task A_panicked_or_hung_guest_is_restarted()
    {
        await StartAsync();
        var console = await _guest.OpenConsoleAsync(lab["b"]);

        await _guest.TypeAsync(CountingGuest.Panic);
        await _guest.ToldAsync("kernel has panicked");
        await _guest.CountsAsync(boots: 2);
        await _guest.ShowsAsync("Connected to vm on");
        await _guest.TypeAsync(CountingGuest.Hang);

        await _guest.ToldAsync("watchdog has expired");
        await _guest.CountsAsync(boots: 3);
        await _guest.CloseAsync(console);
    }

    [ClusterFact]
    public async Task The_serial_console_is_for_one_administrator_is_audited_and_follows_a_migration()
    {
        await StartAsync();
        var console = await _guest.OpenConsoleAsync(lab["c"]);
        await _guest.TypeAsync('@');
        await _guest.ShowsAsync("@");
        await Cluster.RefusedAsync(lab["a"], 4, "vm.console-busy", "vm", "console", LabGuest.Name);

        await Cluster.MoveAsync(lab["a"], LabGuest.Name, "b");

        await _guest.ShowsAsync("Connected to vm on b");
        await _guest.TypeAsync('=');
        await _guest.ShowsAsync("=");
        await _guest.CloseAsync(console);
        var onTerminal = await lab["a"]
            .ShellAsync(@"(sleep 5; printf '\035') | script -qec 'holdfast vm console vm' /dev/null");
        Assert.Contains("\r\n[Disconnected.]\r\n", onTerminal, StringComparison.Ordinal);
        await _guest.ToldAsync("opened the serial console of vm on b");
        Assert.Contains(
            "/v1/roles/vm/vm/serial",
            await Cluster.CommandAsync(lab["a"], "audit"),
            StringComparison.Ordinal
        );
        await Cluster.CommandAsync(lab["a"], "access", "grant", "user:nobody", "operator");
        var refused = await lab["a"]
            .ShellAsync("setpriv --reuid 65534 --regid 65534 --clear-groups holdfast vm console vm 2>&1 || true");
        await Cluster.CommandAsync(lab["a"], "access", "revoke", "user:nobody");
        Assert.Contains("has operator access", refused, StringComparison.Ordinal);
    }

    [ClusterFact]
    public async Task A_disk_grows_from_any_node_and_an_image_of_an_odd_size_is_refused()
    {
        await StartAsync();

        await Cluster.CommandAsync(lab["c"], "vm", "resize", LabGuest.Name, "--size", "100M");
        await Cluster.RefusedAsync(lab["c"], 2, "vm.resize-invalid", "vm", "resize", LabGuest.Name, "--size", "1M");
        await Cluster.MoveAsync(lab["a"], LabGuest.Name, "c");

        Assert.Equal(100 << 20, (await _guest.ShowAsync()).GetProperty("disks")[0].Number("sizeBytes"));
        await _guest.CountsAsync(boots: 1);
        var odd = _guest.Declaration().Replace("disk.img", "odd.img", StringComparison.Ordinal);
        await lab["a"].ShellAsync($"truncate -s 1049088 {LabVolume.Path}/odd.img");
        var error = await Assert.ThrowsAsync<InvalidOperationException>(() => Cluster.ApplyAsync(lab["a"], odd));
        Assert.Contains("truncate -s %4096", error.Message, StringComparison.Ordinal);
    }

    [ClusterFact]
    public async Task A_guest_finds_its_memory_and_disk_intact_after_30_migrations_that_meet_stalls()
    {
        await _volume.CreateAsync();
        await _guest.StartAsync(
            "disk-bus: virtio, migration-bandwidth: 8M, safe-tcg-migration: on",
            VerifyingGuest.Script
        );
        var random = new Random(44);

        for (var move = 1; move <= 30; move++)
        {
            var (source, target) = (Cluster.Hosts[(move - 1) % 3], Cluster.Hosts[move % 3]);
            await Cluster.CommandAsync(source, "role", "move", LabGuest.Name, "--to", target.Name);
            await WaitAsync(1500);
            await (move % 2 == 0 ? lab.Lab.SilenceAsync() : lab.Lab.PartitionAsync(source, target));
            await WaitAsync(2000);
            await (move % 2 == 0 ? lab.Lab.EndSilenceAsync() : lab.Lab.EndPartitionAsync());

            await lab.OnlineAsync(LabGuest.Name, target);
            await _guest.CountsAsync(boots: 1);
        }

        Task WaitAsync(int mostMilliseconds) =>
            Task.Delay(TimeSpan.FromMilliseconds(random.Next(mostMilliseconds)), TimeProvider.System);
    }

    [ClusterFact]
    public async Task A_guest_and_its_console_continue_after_a_stall_that_suspends_the_nodes()
    {
        await _volume.CreateAsync(fence: "operator");
        await _guest.StartAsync();
        var console = await _guest.OpenConsoleAsync(lab["b"]);

        await StallUntilAsync(() => _guest.ShowsAsync("The connection has ended"));

        await _guest.CountsAsync(boots: 1);
        await lab.UntilAsync(
            () =>
                File.ReadAllText(lab.PathOfShared("serial")).Contains("to vm on a", StringComparison.Ordinal)
                || console.HasExited,
            "the console reconnects"
        );
        await _guest.TypeAsync('=');
        await _guest.ShowsAsync("=");
        await _guest.CloseAsync(console);
    }

    [ClusterFact]
    public async Task A_guest_is_intact_after_a_migration_that_meets_a_suspension()
    {
        await _volume.CreateAsync(fence: "operator");
        await _guest.StartAsync(
            "disk-bus: virtio, migration-bandwidth: 8M, safe-tcg-migration: on",
            VerifyingGuest.Script
        );
        await Cluster.CommandAsync(lab["a"], "role", "move", LabGuest.Name, "--to", "b");

        await StallUntilAsync(() => Task.CompletedTask);

        await _guest.CountsAsync(boots: 1);
        await _guest.IsAsync("online");
    }

    private async Task StallUntilAsync(Func<Task> also)
    {
        await lab.Lab.SilenceAsync();
        try
        {
            await lab.UntilSafeAsync(
                async () => (await lab["a"].LookAsync("cluster"))?.Text("lease") == "suspended",
                "a is suspended"
            );
            await also();
        }
        finally
        {
            await lab.Lab.EndSilenceAsync();
        }
    }

    private async Task StartAsync(string keys = "disk-bus: virtio")
    {
        await _volume.CreateAsync();
        await _guest.StartAsync(keys);
    }
}
