using Holdfast.Protection.Reporting;
using Holdfast.Vault.Locks;
using Holdfast.Vault.Repository;

namespace Holdfast.Workers.Vaults;

/// <summary>The lock of a command that only reads.</summary>
internal static class ReadLock
{
    /// <summary>Takes a shared lock, or says that there is none: what is on a full disk, or on one mounted read-only because it is failing, must be readable above all.</summary>
    /// <exception cref="HoldfastException"><c>lock.held</c>, or what the back end says.</exception>
    public static Task<VaultLock?> TakeAsync(
        VaultRepository vault, Action<string> warn, TimeProvider time, CancellationToken cancellationToken) =>
        TakeAsync(vault, warn, async () => await VaultLock.ShareAsync(vault, time, cancellationToken));

    /// <summary>
    /// Also goes without a lock if a brief one is overdue. Its owner may still remove a snapshot, so the caller must
    /// neither pin one nor erase a disk for one.
    /// </summary>
    public static Task<VaultLock?> TakeUnlessOverdueAsync(
        VaultRepository vault, Action<string> warn, TimeProvider time, CancellationToken cancellationToken)
    {
        return TakeAsync(vault, warn, () => VaultLock.ShareUnlessOverdueAsync(vault, Warn, time, cancellationToken));

        void Warn(string cause) => warn($"{cause} Reading without a lock; do not prune until this finishes.");
    }

    private static async Task<VaultLock?> TakeAsync(
        VaultRepository vault, Action<string> warn, Func<Task<VaultLock?>> take)
    {
        if (vault.Locking.IsDisabled) return null;
        try
        {
            return await take();
        }
        catch (HoldfastException refused) when (VaultWarnings.ForMissingLock(refused) is { } warning)
        {
            warn(warning);
            return null;
        }
    }
}
