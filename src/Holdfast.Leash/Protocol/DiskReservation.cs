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

    /// <summary>
    /// Removes the keys that a role's owner left on a disk which it lost, so that another machine can write to it. The role must not use the disk any more.
    /// </summary>
    /// <returns>False if keys remain. None is touched if one belongs to anything but that role.</returns>
    public static bool TryClear(string device, string role)
    {
        using var disk = DiskPaths.Open(device);
        if (disk?.Read() is not { Keys.Count: > 0 } present) return true;
        var own = ReservationKey.Of(role, new(0, 0)); // No owner has this epoch.
        if (!present.Keys.All(key => key.IsOf(role)) || disk.Register(own) != 0) return false;
        foreach (var key in present.Keys.Distinct().Where(key => key != own)) disk.PreemptAndAbort(key, own);
        disk.Unregister(own);
        return disk.Read() is { Keys.Count: 0, Holder: null };
    }

    /// <summary>Whether a device is a whole disk, also one of several paths: then nobody else has a part of it that a reservation would take from them.</summary>
    public static bool IsWholeDisk(string device) => DiskTopology.IsWhole(device);
}
