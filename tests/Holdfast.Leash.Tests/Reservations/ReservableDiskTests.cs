using System.Runtime.CompilerServices;
using Holdfast.Leash.Protocol;
using Holdfast.Leash.Reservations;
using Holdfast.Leash.Tests.Running;

namespace Holdfast.Leash.Tests.Reservations;

/// <summary>What can be known without a disk that has reservations; the rest is in Holdfast.Kernel.Tests.</summary>
[Tier(Tier.Integration), Area(Area.Resources)]
public sealed class ReservableDiskTests
{
    private const uint Write = 1, Read = 2;

    [Fact]
    public void The_kernels_calls_have_its_numbers_and_sizes()
    {
        Assert.Equal(ReservableDisk.Registration.Request, Number(Write, 200, Unsafe.SizeOf<ReservableDisk.Registration>()));
        Assert.Equal(ReservableDisk.Reservation.Request, Number(Write, 201, Unsafe.SizeOf<ReservableDisk.Reservation>()));
        Assert.Equal(ReservableDisk.Preemption.Request, Number(Write, 204, Unsafe.SizeOf<ReservableDisk.Preemption>()));
        Assert.Equal(ReservableDisk.KeyList.Request, Number(Read | Write, 206, Unsafe.SizeOf<ReservableDisk.KeyList>()));
        Assert.Equal(ReservableDisk.HeldReservation.Request, Number(Read, 207, Unsafe.SizeOf<ReservableDisk.HeldReservation>()));
        Assert.Equal((24, 16, 24, 16, 16, 88), (Unsafe.SizeOf<ReservableDisk.Registration>(), Unsafe.SizeOf<ReservableDisk.Reservation>(), Unsafe.SizeOf<ReservableDisk.Preemption>(),
            Unsafe.SizeOf<ReservableDisk.KeyList>(), Unsafe.SizeOf<ReservableDisk.HeldReservation>(), Unsafe.SizeOf<ReservableDisk.ScsiCommand>()));
    }

    [RootFact]
    public async Task A_device_without_reservations_has_none_and_is_not_reserved()
    {
        await using var leash = await (await RunningLeash.StartIsolatedAsync()).ArmedAsync();
        await using var disk = await LoopDisk.CreateAsync(leash);

        Assert.Null(DiskReservation.Read(disk.Device));
        Assert.Null(DiskReservation.Read("/dev/null"));
        Assert.Null(DiskReservation.Read("/dev/nothing"));
        await ProcessUnitTests.Refused("leash.failed", () => leash.Client.ReserveAsync(new("orders/data.reservation", leash.Warrant(), disk.Device), default));
        Assert.Empty((await leash.Client.GetStateAsync(default)).Units);
        await leash.Client.ReleaseAsync("orders/data.reservation", default);
    }

    /// <summary>_IOC of asm-generic/ioctl.h, of type 'p'.</summary>
    private static uint Number(uint direction, uint number, int size) => (direction << 30) | ((uint)size << 16) | ('p' << 8) | number;
}
