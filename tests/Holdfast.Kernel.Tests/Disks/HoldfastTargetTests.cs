using Holdfast.Kernel.Tests.Machine;
using Holdfast.Leash.Protocol;
using static Holdfast.Kernel.Tests.Disks.SharedDisk;

namespace Holdfast.Kernel.Tests.Disks;

/// <summary>The kernel's initiator and the resource <c>disk</c> on <c>holdfast iscsi serve</c>.</summary>
[Collection(MachineCollection.Name)]
[Tier(Tier.Machine), Area(Area.Resources)]
public sealed class HoldfastTargetTests(VirtualMachine machine)
{
    private const string Name = "iqn.2026-01.test.holdfast:own";
    private const string Folder = "/dev/shm/own-target";

    private const string Prepare = $"""
        mkdir {Folder}
        truncate -s 64M {Folder}/disk.img
        mkfs.ext4 -q {Folder}/disk.img
        echo initiator-secret >{Folder}/secret
        echo target-secret >{Folder}/mutual
        """;

    private const string Start = $$"""
        : >{{Folder}}/log
        "${HOLDFAST_FOLDER%/tests/*}/dist/holdfast" iscsi serve --image {{Folder}}/disk.img --state {{Folder}}/state \
          --listen 127.0.0.1:3262 --iqn {{Name}} --write-through --chap-user node --chap-secret-file {{Folder}}/secret \
          --mutual-chap-user target --mutual-chap-secret-file {{Folder}}/mutual >{{Folder}}/log 2>&1 &
        echo $! >{{Folder}}/pid
        until grep -q Serving {{Folder}}/log; do kill -0 $! || { cat {{Folder}}/log; exit 1; }; sleep 1; done
        """;

    private const string LogIn = $"""
        for machine in m1 m2; do
          iscsiadm -m iface -I $machine -o new
          iscsiadm -m iface -I $machine -o update -n iface.initiatorname -v iqn.2026-01.test.holdfast:$machine
          iscsiadm -m node -o new -T {Name} -p 127.0.0.1:3262,1 -I $machine
        done
        iscsiadm -m node -T {Name} -o update -n node.session.auth.authmethod -v CHAP \
          -n node.session.auth.username -v node -n node.session.auth.password -v initiator-secret \
          -n node.session.auth.username_in -v target -n node.session.auth.password_in -v target-secret \
          -n node.session.timeo.replacement_timeout -v 600
        iscsiadm -m node -T {Name} --login
        """;

    private const string Kill = $"""
        kill -KILL "$(cat {Folder}/pid)"
        flock {Folder}/state flock {Folder}/disk.img true
        """;

    private const string Remove = $"""
        iscsiadm -m node -T {Name} --logout || true
        iscsiadm -m node -T {Name} -o delete || true
        for machine in m1 m2; do iscsiadm -m iface -I $machine -o delete || true; done
        kill -KILL "$(cat {Folder}/pid)" || true
        rm -r {Folder}
        """;

    [MachineFact]
    public Task A_fenced_writer_stays_refused_after_the_target_restarts() =>
        machine.RunAsync(async () =>
        {
            await PrepareAsync();
            await ShellAsync(Prepare);
            try
            {
                await ShellAsync($"{Start}\n{LogIn}");
                await FenceAndRestartAsync(await WaitForDevicesAsync(2));
            }
            finally
            {
                await ShellAsync(Remove);
            }
        });

    private static async Task FenceAndRestartAsync(string[] devices)
    {
        await using var lost = await ReservationTests.Node.StartAsync("a", devices[0]);
        await using var next = await ReservationTests.Node.StartAsync("b", devices[1]);
        var before = lost.Own(epoch: 1);
        await before.OnlineAsync(default);
        await ShellAsync($"echo kept >{lost.Target}/kept; sync");
        Assert.True(before.IsReserved);
        var owner = next.Own(epoch: 2);
        await owner.OnlineAsync(default);
        Assert.Equal("refused", await lost.WriteAsync());

        await ShellAsync($"{Kill}\n{Start}");

        // The initiators reconnect with their ISIDs, so the owner is still registered.
        Assert.Equal("written", await next.WriteAsync());
        await ShellAsync($"dd if={lost.Device} of=/dev/null bs=4096 count=1 iflag=direct");
        Assert.Equal("refused", await lost.WriteAsync());
        Assert.Equal("kept\n", await ShellAsync($"cat {next.Target}/kept"));
        Assert.Contains("taken by another node", await before.CheckAsync(default), StringComparison.Ordinal);
        Assert.Null(await owner.CheckAsync(default));
        await before.OfflineAsync(default);
        await owner.OfflineAsync(default);
        Assert.Empty(DiskReservation.Read(lost.Device)!.Keys);
        await ShellAsync($"e2fsck -fn {next.Device}");
    }
}
