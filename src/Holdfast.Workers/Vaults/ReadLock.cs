using Holdfast.Protection.Reporting;
using Holdfast.Vault.Locks;
using Holdfast.Vault.Repository;

namespace Holdfast.Workers.Vaults;

/// <summary>The lock of a command that only reads.</summary>
internal static class ReadLock
{
    /// <summary>Takes a shared lock, or says that there is none: what is on a full disk, or on one mounted read-only because it is failing, must be readable above all.</summary>
    /// <exception cref="HoldfastException"><c>lock.held</c>, or what the back end says.</exception>
    public static async Task<VaultLock?> TakeAsync(
        VaultRepository vault, Action<string> warn, TimeProvider time, CancellationToken cancellationToken)
    {
        if (vault.Locking.IsDisabled) return null;
        try
        {
            return await VaultLock.ShareAsync(vault, time, cancellationToken);
        }
        catch (HoldfastException refused) when (VaultWarnings.ForMissingLock(refused) is { } warning)
        {
            warn(warning);
            return null;
        }
    }
}
