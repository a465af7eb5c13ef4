using Holdfast.Cli.CommandLine;
using Holdfast.Vault.Locks;
using Holdfast.Vault.Repository;

namespace Holdfast.Cli.Vaults;

/// <summary>The lock of a command that only reads.</summary>
internal static class ReadLock
{
    /// <summary>Takes a shared lock, or says that there is none: what is on a full disk, or on one mounted read-only because it is failing, must be readable above all.</summary>
    /// <exception cref="HoldfastException"><c>lock.held</c>, or what the back end says.</exception>
    public static async Task<IAsyncDisposable?> TakeAsync(Invocation run, VaultRepository vault, CancellationToken cancellationToken)
    {
        if (vault.Locking.IsDisabled) return null;
        try
        {
            return await VaultLock.ShareAsync(vault, run.Surroundings.Time, cancellationToken);
        }
        catch (HoldfastException refused) when (WarningFor(refused) is { } warning)
        {
            run.Report.Warn(warning);
            return null;
        }
    }

    /// <summary>The warning for reading without a lock. Null if the error does not allow that.</summary>
    public static string? WarningFor(HoldfastException refused) =>
        refused.Code is "vault.read-only" or "vault.full" ? $"{refused.Message.TrimEnd('.')}. Reading without a lock; do not prune until this finishes." : null;
}
