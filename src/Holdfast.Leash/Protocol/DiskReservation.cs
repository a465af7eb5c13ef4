using Holdfast.Leash.Reservations;

namespace Holdfast.Leash.Protocol;

/// <summary>Who may write to a disk, as the disk itself says.</summary>
/// <param name="Keys">The keys that are registered, one for each path of each machine.</param>
/// <param name="Holder">The key of who holds the reservation; null when nobody does, and everybody may write.</param>
public sealed record DiskReservation(IReadOnlyList<ReservationKey> Keys, ReservationKey? Holder)
{
    /// <summary>Gets how many working paths this machine has to the disk.</summary>
    public int WorkingPaths { get; init; } = 1;

    /// <summary>Asks the disk that a device is on; changes nothing. Null when it has no reservations, or cannot be asked. Blocks for as long as the disk does.</summary>
    public static DiskReservation? Read(string device)
    {
        using var disk = DiskPaths.Open(device);
        return disk?.Read() is { } present ? present with { WorkingPaths = disk.CountWorking(present) } : null;
    }

    /// <summary>The same for who must not be held up by a disk that takes its time: on a thread of its own.</summary>
    public static Task<DiskReservation?> ReadAsync(string device, CancellationToken cancellationToken) =>
        Task.Factory.StartNew(() => Read(device), CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default).WaitAsync(cancellationToken);

    /// <summary>Whether a device is a whole disk, also one of several paths: then nobody else has a part of it that a reservation would take from them.</summary>
    public static bool IsWholeDisk(string device) => DiskTopology.IsWhole(device);
}
