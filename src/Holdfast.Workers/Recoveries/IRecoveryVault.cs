using Holdfast.Vault.Locks;
using Holdfast.Workers.Vaults;

namespace Holdfast.Workers.Recoveries;

/// <summary>The vault of a recovery. It is opened only when needed, because that may prompt for a password.</summary>
internal interface IRecoveryVault
{
    /// <summary>Occurs when a failed request will be retried after a pause.</summary>
    event Action<HoldfastException, TimeSpan> Waiting;

    LockPolicy Locking { get; }

    /// <param name="waitsForDirectory">Whether reads wait for a vault directory that disappears.</param>
    Task<OpenedVault> OpenAsync(bool waitsForDirectory, CancellationToken cancellationToken);
}
