using Holdfast.Kernel.Tests.Machine;
using Holdfast.Leash.Protocol;
using static Holdfast.Kernel.Tests.Disks.SharedDisk;
using Node = Holdfast.Kernel.Tests.Disks.ReservationTests.Node;

namespace Holdfast.Kernel.Tests.Disks;

[Collection(MachineCollection.Name)]
[Tier(Tier.Machine), Area(Area.Resources)]
public sealed class MultipathReservationTests(VirtualMachine machine)
{
    private const string Tracing = "/sys/kernel/tracing";
    private const string PreemptAndAbort = "raw=5f 05"; // PERSISTENT RESERVE OUT and its service action.

    [MachineFact]
    public Task A_node_with_a_dead_path_takes_the_disk_and_registers_the_path_when_it_returns() =>
        machine.RunAsync(async () =>
        {
            await using var disk = await CreateAsync(initiators: 3);
            await ShellAsync(
                $"""
                modprobe -a dm_multipath dm_round_robin
                paths="round-robin 0 2 1 {disk.Paths[1]} 1 {disk.Paths[2]} 1"
                size=$(blockdev --getsz {disk.Paths[1]})
                dmsetup create shared --noudevsync --uuid mpath-shared --table "0 $size multipath 0 0 1 1 $paths"
                """
            );
            try
            {
                var name = await ShellAsync($"ls /sys/block/{Path.GetFileName(disk.Paths[1])}/holders");
                await using var lost = await Node.StartAsync("a", disk.Paths[0]);
                await using var next = await Node.StartAsync("b", $"/dev/{name.Trim()}");
                await TakeOverAsync(lost, next, deadPath: disk.Paths[1]);
            }
            finally
            {
                await ShellAsync("dmsetup remove --noudevsync --retry shared");
            }
        });

    private static async Task TakeOverAsync(Node lost, Node next, string deadPath)
    {
        var state = $"/sys/block/{Path.GetFileName(deadPath)}/device/state";
        await lost.Leash.Client.ReserveAsync(new("orders/data", lost.Leash.Warrant(), lost.Device), default);
        await ShellAsync(
            $"""
            dmsetup message shared 0 fail_path {deadPath}
            echo offline >{state}
            mountpoint -q {Tracing} || mount -t tracefs tracefs {Tracing}
            echo 1 >{Tracing}/events/scsi/scsi_dispatch_cmd_start/enable
            """
        );

        var owner = next.Own(epoch: 2);
        await owner.OnlineAsync(default);

        var commands = await ShellAsync($"echo 0 >{Tracing}/events/scsi/enable; cat {Tracing}/trace");
        Assert.True(owner.IsReserved);
        Assert.Equal("refused", await lost.WriteAsync());
        Assert.Equal("written", await next.WriteAsync());
        Assert.Null(await owner.CheckAsync(default));

        await ShellAsync($"echo running >{state}");
        Assert.Contains("has a new path", await owner.CheckAsync(default), StringComparison.Ordinal);
        await owner.OfflineAsync(default);
        await owner.OnlineAsync(default);
        Assert.Equal(2, DiskReservation.Read(next.Device)!.Keys.Count);
        Assert.Null(await owner.CheckAsync(default));
        await owner.OfflineAsync(default);
        Assert.Empty(DiskReservation.Read(next.Device)!.Keys);
        Assert.Contains(PreemptAndAbort, commands, StringComparison.Ordinal);
    }
}
