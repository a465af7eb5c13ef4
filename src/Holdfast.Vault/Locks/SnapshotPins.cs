using Holdfast.Vault.Repository;
using Holdfast.Vault.Snapshots;

namespace Holdfast.Vault.Locks;

/// <summary>
/// The pins of a vault. A pin is a shared lock file that never becomes stale. A program that does not know pins, such
/// as restic, therefore cannot remove anything while one exists (ADR 64).
/// </summary>
public static class SnapshotPins
{
    private static readonly DateTimeOffset NeverStale = new(2200, 1, 1, 0, 0, 0, TimeSpan.Zero);

    public static async Task<IReadOnlyList<SnapshotPin>> ListAsync(
        VaultRepository vault,
        CancellationToken cancellationToken
    ) =>
        [
            .. (await LockFiles.ListAsync(vault, cancellationToken))
                .Select(file => file.Record.Pin)
                .OfType<SnapshotPin>()
                .DistinctBy(pin => pin.Id)
                .OrderBy(pin => pin.Created),
        ];

    /// <summary>Writes a pin unless it exists. The caller has held a lock since it listed the snapshots.</summary>
    public static async Task EnsureAsync(VaultRepository vault, SnapshotPin pin, CancellationToken cancellationToken)
    {
        if ((await ListAsync(vault, cancellationToken)).Any(other => other.Id == pin.Id))
            return;

        // No machine has this name, so nobody looks for the process.
        var record = LockOwner.Record(exclusive: false, NeverStale) with
        {
            Hostname = $"Holdfast pin {pin.Id}",
            Pin = pin,
        };
        await LockFiles.SaveAsync(vault, record, cancellationToken);
    }

    /// <returns>Whether the pin existed.</returns>
    public static async Task<bool> RemoveAsync(VaultRepository vault, string id, CancellationToken cancellationToken)
    {
        var files = (await LockFiles.ListAsync(vault, cancellationToken))
            .Where(file => file.Record.Pin?.Id == id)
            .ToList();
        foreach (var (name, _) in files)
            await LockFiles.RemoveAsync(vault, name, cancellationToken);
        return files.Count > 0;
    }

    /// <summary>Returns the snapshots with <see cref="Snapshot.Pin"/> set. Required before removing any.</summary>
    public static async Task<IReadOnlyList<Snapshot>> MarkAsync(
        VaultRepository vault,
        IReadOnlyList<Snapshot> snapshots,
        CancellationToken cancellationToken
    )
    {
        var pins = (await ListAsync(vault, cancellationToken))
            .SelectMany(pin => pin.Snapshots, (pin, snapshot) => (pin, snapshot))
            .ToLookup(entry => entry.snapshot, entry => entry.pin);
        return [.. snapshots.Select(snapshot => Mark(snapshot, pins[snapshot.LastingId].FirstOrDefault()))];

        static Snapshot Mark(Snapshot one, SnapshotPin? pin) => one.Pin == pin ? one : one with { Pin = pin };
    }

    /// <exception cref="HoldfastException"><c>snapshot.in-use</c>.</exception>
    public static void RequireUnpinned(Snapshot snapshot)
    {
        if (snapshot.Pin is not { } pin)
            return;
        throw new HoldfastException(
            ErrorKind.Conflict,
            "snapshot.in-use",
            $"Snapshot {snapshot.ShortId} is in use by {pin.Holder} and cannot be forgotten.",
            $"Discard that recovery first. If it no longer exists: holdfast vault unpin {pin.Id}"
        );
    }
}
