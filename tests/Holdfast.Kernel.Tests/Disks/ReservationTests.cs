using Holdfast.Agent.Resources;
using Holdfast.Agent.Tests.Resources;
using Holdfast.Cluster;
using Holdfast.Kernel.Tests.Machine;
using Holdfast.Leash.Protocol;
using Holdfast.Leash.Tests.Running;

namespace Holdfast.Kernel.Tests.Disks;

/// <summary>The resource <c>disk</c> on a real SCSI disk that two nodes see, each with its own leash.</summary>
[Collection(MachineCollection.Name)]
[Tier(Tier.Machine), Area(Area.Resources)]
public sealed class ReservationTests(VirtualMachine machine)
{
    [MachineFact]
    public Task What_a_lost_owner_still_writes_is_refused_by_the_disk() => OnTwoNodesAsync(async (lost, next) =>
    {
        var before = lost.Own(epoch: 1);
        await before.OnlineAsync(default);
        await SharedDisk.ShellAsync($"echo kept >{lost.Target}/kept; sync");
        Assert.True(before.IsReserved);
        Assert.Equal("written", await lost.WriteAsync());

        // Nobody ended the first owner: it had stood still, say, and goes on now.
        var owner = next.Own(epoch: 2);
        await owner.OnlineAsync(default);

        Assert.Equal("refused", await lost.WriteAsync());
        Assert.Equal("written", await next.WriteAsync());
        Assert.Equal("kept\n", await SharedDisk.ShellAsync($"cat {next.Target}/kept"));
        Assert.Contains("taken by another node", await before.CheckAsync(default), StringComparison.Ordinal);
        Assert.Null(await owner.CheckAsync(default));
        await before.OfflineAsync(default); // What it had not written is lost; the next owner does not notice.
        await SharedDisk.ShellAsync($"echo new >{next.Target}/new; sync");
        await owner.OfflineAsync(default);
        await SharedDisk.ShellAsync($"e2fsck -fn {next.Device}");
    });

    [MachineFact]
    public Task An_owner_that_wakes_up_late_finds_its_epoch_closed() => OnTwoNodesAsync(async (late, present) =>
    {
        await present.Own(epoch: 2).OnlineAsync(default);

        // The claim on the disk tells it; and when it had read that before it stood still, the reservation does.
        var failure = await Assert.ThrowsAsync<HoldfastException>(() => late.Own(epoch: 1).OnlineAsync(default));
        var refusal = await Assert.ThrowsAsync<LeashRefusedException>(() => late.Leash.Client.ReserveAsync(new("orders/data", late.Leash.Warrant("orders", epoch: 1), late.Device), default));

        Assert.Equal("resource.disk-epoch", failure.Code);
        Assert.Equal("leash.epoch-closed", refusal.Code);
        Assert.Equal("refused", await late.WriteAsync());
        Assert.Equal("written", await present.WriteAsync());
    });

    [MachineFact]
    public Task The_end_of_a_lease_leaves_the_disk_reserved_for_the_next_owner_to_take() => OnTwoNodesAsync(async (lost, next) =>
    {
        await lost.Own(epoch: 1).OnlineAsync(default);

        await lost.Leash.Client.ExpireAsync(lost.Leash.Incarnation, "the test says so", default);
        await lost.Leash.NextAsync<LeashEvent.Clean>();

        Assert.NotNull(DiskReservation.Read(lost.Device)!.Holder);
        Assert.Equal("refused", await next.WriteAsync());
        await next.Own(epoch: 2).OnlineAsync(default);
        Assert.Equal("written", await next.WriteAsync());
    });

    [MachineFact]
    public Task A_disk_that_was_given_back_is_anybodys() => OnTwoNodesAsync(async (owner, other) =>
    {
        var disk = owner.Own(epoch: 1);
        await disk.OnlineAsync(default);
        await disk.OfflineAsync(default);

        var left = DiskReservation.Read(other.Device)!;

        Assert.Empty(left.Keys);
        Assert.Null(left.Holder);
        Assert.Equal("written", await other.WriteAsync());
    });

    [MachineFact]
    public Task A_disk_that_is_reserved_for_somebody_else_is_left_alone() => OnTwoNodesAsync(async (stranger, node) =>
    {
        await stranger.Leash.Client.ReserveAsync(new("invoices/data", stranger.Leash.Warrant("invoices"), stranger.Device), default);

        var failure = await Assert.ThrowsAsync<HoldfastException>(() => node.Own(epoch: 9).OnlineAsync(default));

        Assert.Equal("resource.disk-reserved", failure.Code);
        Assert.Contains("reserved by another role", failure.Message, StringComparison.Ordinal);
        Assert.Equal("written", await stranger.WriteAsync());
        Assert.Equal("refused", await node.WriteAsync());
    });

    private Task OnTwoNodesAsync(Func<Node, Node, Task> test, [System.Runtime.CompilerServices.CallerMemberName] string name = "") => machine.RunAsync(async () =>
    {
        await using var disk = await SharedDisk.CreateAsync();
        await using var a = await Node.StartAsync("a", disk.Paths[0]);
        await using var b = await Node.StartAsync("b", disk.Paths[1]);
        await test(a, b);
    }, name);

    internal sealed class Node(RunningLeash leash, string name, string device) : IAsyncDisposable
    {
        public RunningLeash Leash => leash;

        public string Device => device;

        public string Target => leash.MakeFile("mounted");

        public static async Task<Node> StartAsync(string name, string device) => new(await (await RunningLeash.StartAsync()).ArmedAsync(), name, device);

        public IResource Own(long epoch)
        {
            var context = TestRole.Context(TestRole.Of($"{{ type: disk, device: {device}, target: '{Target}' }}"), leash.Client, epoch, name);
            return TestRole.Create(context with { Warrant = context.Warrant with { Incarnation = leash.Incarnation } });
        }

        /// <summary>Writes past everything, as a kernel does that has not noticed anything yet.</summary>
        public async Task<string> WriteAsync() =>
            (await SharedDisk.ShellAsync($"dd if=/dev/zero of={device} bs=4096 seek=16000 count=1 oflag=direct status=none 2>/dev/null && echo written || echo refused")).Trim();

        public ValueTask DisposeAsync() => leash.DisposeAsync();
    }
}
