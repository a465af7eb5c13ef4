using Holdfast.Blocks.Tests.VirtualMachines;
using Holdfast.EndToEnd.Tests.Labs;
using Holdfast.EndToEnd.Tests.Volumes;
using Holdfast.Lab.Linux;
using Xunit;

namespace Holdfast.EndToEnd.Tests.Types;

/// <summary>Three members whose second network is a bridge for guests, and a disk for their volume.</summary>
public sealed class ThreeNodesWithBridge() : ClusterFixture(["a", "b", "c"], profile: "wan")
{
    protected override string SecondSubnet => "10.78.0.";

    protected override Task PrepareAsync() => Lab.AddSharedDiskAsync("orders", 256 << 20);

    protected override async Task FinishAsync()
    {
        foreach (var host in Cluster.Hosts)
        {
            await host.ShellAsync(
                $"""
                mkdir -p /dev/net; mknod /dev/net/tun c 10 200
                ip link add guests up type bridge
                ip addr flush dev eth1; ip link set eth1 master guests
                ip addr add {host.SecondAddress}/24 dev guests
                """
            );
        }
    }
}

[Slow]
[Tier(Tier.Lab), Area(Area.Volumes)]
public sealed class VirtualMachineNetworkTests(ThreeNodesWithBridge lab) : IClassFixture<ThreeNodesWithBridge>
{
    private const string Address = "10.78.0.100";

    // One connection, which ends the script when it breaks. Each line is logged once the guest has echoed it.
    private const string Client = $"""
        until exec 3<>/dev/tcp/{Address}/7; do sleep 1; done 2>/dev/null
        n=0
        while echo $((++n)) >&3 && read -r line <&3; do echo "$line" >>/opt/beats/echoed; sleep 0.02; done
        """;

    // The guest ignores its power button, so only its guest agent can shut it down.
    private const string StartGuestAgent =
        "busybox rm /etc/acpi/PWRF/*; mount -t sysfs sys /sys; qemu-ga --path /dev/vport*p1 --statedir / --daemonize --pidfile /agent.pid";

    private static string AddGuestAgent =>
        $"""
            agent='{Repository.Root}/artifacts/guest-agent/usr/sbin/qemu-ga'
            mkdir -p root/sbin root/sys; cp "$agent" root/sbin
            ldd "$agent" | grep -o '/[^ ]*' | xargs cp --parents --dereference --target-directory root
            printf '#!/bin/sh\npoweroff\n' >root/sbin/shutdown; chmod +x root/sbin/shutdown
            """;

    [LinuxGuestFact]
    public async Task An_open_TCP_connection_to_a_Linux_guest_survives_live_migrations_a_volume_move_and_a_drain()
    {
        var (a, c) = (lab["a"], lab["c"]);
        var image = LinuxGuest.CreateScript(
            modules: "virtio_pci virtio_net virtio_console",
            service: $"{StartGuestAgent}; busybox ip addr add {Address}/24 dev eth0; busybox ip link set eth0 up; exec busybox nc -ll -p 7 -e /bin/busybox cat"
        );
        var script =
            $"PATH=$PATH:/usr/sbin; cd \"$0\"\n{AddGuestAgent}\n{image}\nqemu-img convert -O qcow2 disk.img disk.qcow2";
        // Hosts cannot see the kernel.
        (await TestProcess.RunAsync("sh", "-ec", script, lab.PathOfShared(""))).Succeeded();
        var bridges = await BridgeAddressesAsync();
        var volume = new LabVolume(lab);
        await volume.CreateAsync();
        await a.ShellAsync($"cp /opt/beats/disk.qcow2 {LabVolume.Path}");
        await lab.Cluster.ApplyAsync(
            a,
            $$"""
            roles:
              linux:
                preferred-owners: [a]
                shared-volumes: [{{LabVolume.Name}}]
                resources:
                  guest: { type: virtual-machine, disks: {{LabVolume.Path}}/disk.qcow2, memory: 256M, cpus: 1, accel: tcg,
                    network: "bridge:guests", nic: virtio, mac: "52:54:00:aa:bb:cc", guest-agent: on, safe-tcg-migration: on, stop-timeout: 30s }
            """
        );
        await lab.OnlineAsync("linux", a);
        var client = c.Start(["bash", "-c", Client]);
        await Waiting.UntilAsync(
            () => Task.FromResult(lab.Lines("echoed").Count > 0),
            TimeSpan.FromMinutes(5),
            "the guest boots",
            TimeSpan.FromSeconds(1)
        );

        foreach (var target in new[] { "b", "c", "a" })
        {
            await lab.Cluster.MoveAsync(a, "linux", target);
            await AnswersAsync();
            Assert.Equal(bridges, await BridgeAddressesAsync());
        }

        await volume.MoveAsync("b");
        await AnswersAsync();
        await volume.MoveAsync("a");
        await lab.Cluster.CommandAsync(c, "node", "drain", "a");
        await lab.UntilAsync(
            async () => await lab.Cluster.OwnerAsync("linux") is { } owner && owner != a,
            "the guest leaves a"
        );
        await lab.UntilAsync(
            async () => await lab.Cluster.OwnerAsync(LabVolume.Name) is { } owner && owner != a,
            "the volume leaves a"
        );
        await AnswersAsync();

        Assert.False(client.HasExited);
        var echoed = lab.Numbers("echoed");
        Assert.Equal(Enumerable.Range(1, echoed.Count), echoed);
        Assert.Contains(Address, await lab.Cluster.CommandAsync(a, "vm", "show", "linux"), StringComparison.Ordinal);
        await lab.Cluster.CommandAsync(c, "role", "stop", "linux", "--wait");
        var events = await lab.Cluster.CommandAsync(c, "events", "--role", "linux", "--json");
        Assert.DoesNotContain("resource.powered-off", events, StringComparison.Ordinal);
    }

    private Task<string[]> BridgeAddressesAsync() =>
        Task.WhenAll(lab.Cluster.Hosts.Select(host => host.ShellAsync("cat /sys/class/net/guests/address")));

    private Task AnswersAsync()
    {
        var before = lab.Lines("echoed").Count;
        return lab.UntilAsync(() => lab.Lines("echoed").Count >= before + 20, "the guest answers");
    }
}
