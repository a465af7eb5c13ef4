using System.Collections.Concurrent;
using Holdfast.Vault.Backends;
using Holdfast.Vault.Locks;
using Holdfast.Vault.Repository;

namespace Holdfast.Vault.Snapshots;

/// <summary>The snapshots of a vault.</summary>
public static class SnapshotFiles
{
    private const int IdDigits = 64;

    /// <summary>Reads all of them, the trash too, the oldest first.</summary>
    /// <param name="vault">The vault.</param>
    /// <param name="unreadable">Is told of each that cannot be read; null to end with the first of them. Who removes data must not go on without them.</param>
    /// <param name="cancellationToken">Ends it.</param>
    /// <exception cref="HoldfastException"><c>snapshot.damaged</c>, <c>vault.damaged</c>, or what the back end says.</exception>
    /// <remarks>Use <see cref="SnapshotQueries"/> on the result, so that only the needed ones are parsed.</remarks>
    public static async Task<IReadOnlyList<Snapshot>> ListAsync(
        VaultRepository vault,
        Action<VaultFile, HoldfastException>? unreadable,
        CancellationToken cancellationToken
    ) => await new SnapshotReader(vault, unreadable).ListAsync(cancellationToken);

    /// <summary>
    /// Lists them, and reads the newest of each host and set of paths past the snapshot cache. Retention and coverage
    /// rely on that one, and its file may have been damaged since it was cached.
    /// </summary>
    public static Task<SnapshotList> ListVerifiedAsync(
        VaultRepository vault,
        Action<VaultFile, HoldfastException>? unreadable,
        CancellationToken cancellationToken
    ) => new SnapshotReader(vault, unreadable).ListVerifiedAsync(cancellationToken);

    /// <summary>Reads all of them with their pins, to decide which are removed. One that cannot be read is an error.</summary>
    public static async Task<IReadOnlyList<Snapshot>> ListForRemovalAsync(VaultRepository vault, CancellationToken cancellationToken) =>
        await SnapshotPins.MarkAsync(vault, await ListVerifiedAsync(vault, null, cancellationToken), cancellationToken);

    /// <summary>Reads one.</summary>
    public static async Task<Snapshot> LoadAsync(VaultRepository vault, string id, CancellationToken cancellationToken) =>
        SnapshotJson.Read(id, await vault.LoadUnpackedAsync(new(VaultFileKind.Snapshot, id), cancellationToken));

    /// <summary>Reads the snapshot with a full ID, and no other. Null for any other name, and if it is missing or damaged.</summary>
    public static async Task<Snapshot?> TryLoadAsync(VaultRepository vault, string? name, CancellationToken cancellationToken)
    {
        if (name is not { Length: IdDigits } || !name.All(char.IsAsciiHexDigitLower)) return null;
        try
        {
            // The cache may still have a snapshot that was removed.
            return await vault.Backend.LengthAsync(new(VaultFileKind.Snapshot, name), cancellationToken) is null ? null : await LoadAsync(vault, name, cancellationToken);
        }
        catch (HoldfastException error) when (!BackendErrors.AffectsWholeVault(error))
        {
            return null;
        }
    }

    /// <summary>Finds the one that is meant by the beginning of an id.</summary>
    /// <param name="unreadable">Is told of each other one that cannot be read.</param>
    /// <exception cref="HoldfastException"><c>snapshot.not-found</c>, <c>snapshot.ambiguous</c>; <c>vault.damaged</c> or <c>snapshot.damaged</c> when it is there and cannot be read.</exception>
    public static async Task<Snapshot> FindByIdAsync(
        VaultRepository vault,
        SnapshotChoice choice,
        Action<VaultFile, HoldfastException> unreadable,
        CancellationToken cancellationToken
    )
    {
        if (await TryLoadAsync(vault, choice.Name, cancellationToken) is { } exact) return exact;
        var damaged = new ConcurrentQueue<(VaultFile File, HoldfastException Error)>();
        var reader = new SnapshotReader(vault, (file, error) => damaged.Enqueue((file, error)));
        var all = await reader.ListCandidatesAsync(choice, cancellationToken);
        var named = damaged.FirstOrDefault(one => choice.Names(one.File.Name)).Error;
        if (named is not null && !all.Any(snapshot => choice.Names(snapshot.Id))) throw named;
        foreach (var (file, error) in damaged) unreadable(file, error);
        return choice.FindById(all);
    }

    /// <summary>Writes one and returns it with its id. Everything it needs must be in the vault before.</summary>
    public static async Task<Snapshot> SaveAsync(VaultRepository vault, Snapshot snapshot, CancellationToken cancellationToken) =>
        snapshot with { Id = await vault.SaveUnpackedAsync(VaultFileKind.Snapshot, SnapshotJson.Write(snapshot), cancellationToken) };

    /// <summary>Writes a changed form of a snapshot, then removes the one before: between the two both are there, never none.</summary>
    public static async Task<Snapshot> ReplaceAsync(VaultRepository vault, Snapshot before, Snapshot after, CancellationToken cancellationToken)
    {
        var saved = await SaveAsync(vault, after, cancellationToken);
        if (saved.Id != before.Id) await RemoveAsync(vault, before, cancellationToken);
        return saved;
    }

    /// <summary>
    /// Call it before a replacement, or a vault that refuses deletions gets a copy with each attempt.
    /// </summary>
    /// <exception cref="HoldfastException">Code <c>vault.read-only</c>.</exception>
    public static async Task RequireRemovableAsync(VaultRepository vault, CancellationToken token)
    {
        try
        {
            await vault.Backend.RemoveAsync(new(VaultFileKind.Snapshot, new string('0', 64)), token);
        }
        catch (HoldfastException error) when (error.Code == "vault.read-only")
        {
            throw new HoldfastException(
                error.Kind,
                error.Code,
                $"The vault {vault.Backend.Location} does not allow deleting snapshots. If it is append-only, apply "
                    + "retention on its server, and stop the prune jobs that use it from here.",
                "Otherwise check the write permissions. Nothing was changed.",
                error
            );
        }
    }

    /// <summary>Removes one. What it alone needed stays until a prune.</summary>
    public static Task RemoveAsync(VaultRepository vault, Snapshot snapshot, CancellationToken cancellationToken) =>
        vault.Backend.RemoveAsync(new(VaultFileKind.Snapshot, snapshot.Id), cancellationToken);
}
