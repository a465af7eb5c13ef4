using System.Collections.Concurrent;
using Holdfast.Vault.Backends;
using Holdfast.Vault.Locks;
using Holdfast.Vault.Repository;

namespace Holdfast.Vault.Snapshots;

/// <summary>The snapshot files of a vault, for commands that can remove a damaged one.</summary>
/// <param name="Readable">The snapshots, oldest first.</param>
/// <param name="Damaged">The files that were fetched but hold no valid snapshot.</param>
public sealed record SnapshotInventory(IReadOnlyList<Snapshot> Readable, IReadOnlyList<VaultFile> Damaged)
{
    /// <summary>Gets a pin on a snapshot that is not readable, and so may be any of the damaged files.</summary>
    public SnapshotPin? UnmatchedPin { get; init; }

    /// <summary>Reads every snapshot file. A file that cannot be fetched may be intact, so that is an error.</summary>
    public static async Task<SnapshotInventory> ReadAsync(VaultRepository vault, CancellationToken cancellationToken)
    {
        var damaged = new ConcurrentQueue<VaultFile>();
        var readable = await SnapshotFiles.ListVerifiedAsync(
            vault,
            (file, error) => damaged.Enqueue(VaultErrors.IsLoss(error) ? file : throw error),
            cancellationToken
        );
        return await WithPinsAsync(vault, readable, damaged, cancellationToken);
    }

    /// <summary>Adds the present pins to snapshot files that were read already.</summary>
    internal static async Task<SnapshotInventory> WithPinsAsync(
        VaultRepository vault,
        IReadOnlyList<Snapshot> readable,
        IReadOnlyCollection<VaultFile> damaged,
        CancellationToken cancellationToken
    )
    {
        var pins = damaged.Count == 0 ? [] : await SnapshotPins.ListAsync(vault, cancellationToken);
        return new(
            await SnapshotPins.MarkAsync(vault, readable, cancellationToken),
            [.. damaged.OrderBy(file => file.Name, StringComparer.Ordinal)]
        )
        {
            UnmatchedPin = pins.FirstOrDefault(pin =>
                pin.Snapshots.Except(readable.Select(one => one.LastingId)).Any()
            ),
        };
    }

    /// <summary>Refuses to remove damaged files that a recovery may need: a prune would then delete its data.</summary>
    /// <exception cref="HoldfastException"><c>snapshot.in-use</c>.</exception>
    public void RequireUnpinned(IReadOnlyList<VaultFile> damaged)
    {
        if (damaged is not [var file, ..] || UnmatchedPin is not { } pin)
            return;
        throw new HoldfastException(
            ErrorKind.Conflict,
            "snapshot.in-use",
            $"The damaged snapshot {file.Name[..8]} may be in use by {pin.Holder} and cannot be forgotten.",
            "Restore the file from a copy of the vault, or discard that recovery first. "
                + $"If it no longer exists: holdfast vault unpin {pin.Id}"
        );
    }

    /// <summary>Separates the names that refer to damaged files from all other names.</summary>
    /// <exception cref="HoldfastException"><c>snapshot.ambiguous</c>, <c>snapshot.path-not-allowed</c>.</exception>
    public (IReadOnlyList<VaultFile> Damaged, string[] OtherNames) Split(IEnumerable<string> names)
    {
        List<VaultFile> damaged = [];
        List<string> others = [];
        foreach (var name in names)
        {
            var choice = SnapshotChoice.Parse(name);
            if (choice.Path.Length > 0)
            {
                throw new HoldfastException(
                    ErrorKind.Invalid,
                    "snapshot.path-not-allowed",
                    $"'{name}' names a path, but this command applies to whole snapshots. Nothing was changed.",
                    "Give only the snapshot ID."
                );
            }

            var files = Damaged.Where(file => choice.Names(file.Name)).ToList();
            if (files.Count == 0)
                others.Add(name);
            else if (files.Count == 1 && !Readable.Any(snapshot => choice.Names(snapshot.Id)))
                damaged.Add(files[0]);
            else
                throw choice.Ambiguous();
        }

        return ([.. damaged.Distinct()], [.. others]);
    }
}
