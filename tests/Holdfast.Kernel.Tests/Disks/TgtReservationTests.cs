using Holdfast.Agent.Tests.Resources;
using Holdfast.Kernel.Tests.Machine;
using Holdfast.Leash.Protocol;
using static Holdfast.Kernel.Tests.Disks.SharedDisk;

namespace Holdfast.Kernel.Tests.Disks;

/// <summary>tgt lists reservation keys, but refuses the registration that Linux sends.</summary>
[Collection(MachineCollection.Name)]
[Tier(Tier.Machine), Area(Area.Resources)]
public sealed class TgtReservationTests(VirtualMachine machine)
{
    private const string Name = "iqn.2026-01.test.holdfast:tgt";

    private const string Export = $"""
        truncate -s 64M /dev/shm/tgt.img
        mkfs.ext4 -q /dev/shm/tgt.img
        tgtd --foreground --iscsi portal=127.0.0.1:3261 >/dev/null 2>&1 &
        echo $! >/run/tgt-test.pid
        for try in $(seq 500); do tgtadm --mode system --op show && break; sleep 0.1; done
        tgtadm --mode target --op new --tid 1 --targetname {Name}
        tgtadm --mode logicalunit --op new --tid 1 --lun 1 --backing-store /dev/shm/tgt.img
        tgtadm --mode target --op bind --tid 1 --initiator-address ALL
        iscsiadm -m node -o new -T {Name} -p 127.0.0.1:3261,1 -I default
        iscsiadm -m node -T {Name} --login
        """;

    private const string Remove = $"""
        iscsiadm -m node -T {Name} --logout
        iscsiadm -m node -T {Name} -o delete
        kill -KILL "$(cat /run/tgt-test.pid)"
        rm /dev/shm/tgt.img
        """;

    [MachineFact]
    public Task A_tgt_disk_fails_validation_for_fence_reservation_and_starts_unreserved_by_default() =>
        machine.RunAsync(async () =>
        {
            await PrepareAsync();
            await ShellAsync(Export);
            try
            {
                var device = (await WaitForDevicesAsync(1))[0];
                await using var node = await ReservationTests.Node.StartAsync("a", device);
                await Assert.ThrowsAsync<LeashRefusedException>(() =>
                    node.Leash.Client.ReserveAsync(new("orders/data", node.Leash.Warrant(), device), default)
                );

                var strict = TestRole.Of($"{{ type: disk, device: {device}, target: /srv/x, fence: reservation }}");
                var problem = Assert.Single(await TestRole.CheckOnNodeAsync(strict));
                var disk = node.Own(epoch: 1);
                await disk.OnlineAsync(default);

                Assert.Equal("roles.orders.resources.it.fence", problem.Path);
                Assert.False(disk.IsReserved);
                await disk.OfflineAsync(default);
            }
            finally
            {
                await ShellAsync(Remove);
            }
        });
}
