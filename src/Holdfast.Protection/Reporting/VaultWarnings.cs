using Holdfast.Vault.Backends;

namespace Holdfast.Protection.Reporting;

/// <summary>Warnings about a vault that can still be read in part.</summary>
public static class VaultWarnings
{
    /// <summary>Warns of each snapshot that cannot be read.</summary>
    public static Action<VaultFile, HoldfastException> LeftOut(Action<string> warn) =>
        (file, error) => warn($"{file} is left out: {error.Message}");

    /// <summary>The warning for reading without a lock. Null if the error does not allow that.</summary>
    public static string? ForMissingLock(HoldfastException refused) =>
        refused.Code is "vault.read-only" or "vault.full"
            ? $"{refused.Message.TrimEnd('.')}. Reading without a lock; do not prune until this finishes."
            : null;
}
