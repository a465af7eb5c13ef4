namespace Holdfast.Vault.Backends;

/// <summary>What back ends answer with, in one wording.</summary>
internal static class BackendErrors
{
    /// <summary>Whether every other request would fail too, so that skipping this file and going on would be wrong.</summary>
    public static bool AffectsWholeVault(HoldfastException error) =>
        error.Kind is ErrorKind.Unavailable or ErrorKind.Invalid
        || error.Code is "vault.token-expired" or "vault.clock-skew";

    public static HoldfastException DirectoryMissing(IVaultBackend backend, VaultFileKind kind) =>
        new(ErrorKind.Conflict, "vault.directory-missing",
            $"The directory {new VaultFile(kind, "")} of the vault {backend.Location} is missing.",
            kind == VaultFileKind.Index
                ? "Restore it from a copy of the vault, or rebuild it: holdfast vault repair index --apply"
                : "Restore it from a copy of the vault. Create it empty only if its files are no longer needed.");

    public static HoldfastException Missing(IVaultBackend backend, VaultFile file) =>
        new(ErrorKind.NotFound, "vault.file-missing", $"The vault {backend.Location} has no file {file}.", "Check the vault: holdfast vault check");

    public static HoldfastException Exists(IVaultBackend backend, VaultFile file) =>
        new(ErrorKind.Conflict, "vault.file-exists", $"The vault {backend.Location} already contains {file}.");

    public static HoldfastException TooShort(IVaultBackend backend, VaultFile file, long wanted) =>
        new(ErrorKind.Conflict, "vault.damaged", $"The file {file} of the vault {backend.Location} ends before byte {wanted}.", "Check the vault: holdfast vault check --read-data");

    public static HoldfastException Full(IVaultBackend backend, Exception? inner = null) =>
        new(ErrorKind.Conflict, "vault.full", $"There is no space left for the vault {backend.Location}.",
            "Free up space or raise the quota. 'holdfast vault empty-trash' deletes expired snapshots and unused data.",
            inner);

    public static HoldfastException ReadOnly(IVaultBackend backend, string reason, Exception? inner = null) =>
        new(ErrorKind.Forbidden, "vault.read-only", $"The vault {backend.Location} refused the change: {reason.TrimEnd('.')}.", "Check the write permissions, and whether the vault is read-only or append-only.", inner);

    public static HoldfastException Unreadable(IVaultBackend backend, VaultFile file, string reason, Exception? inner = null) =>
        new(ErrorKind.Forbidden, "vault.unreadable", $"Access to {file} in the vault {backend.Location} was denied: {reason.TrimEnd('.')}.", "The file may be intact. Grant read access, or restore it from archive storage, then retry.", inner);

    public static HoldfastException Unreachable(IVaultBackend backend, string reason, Exception? inner = null) =>
        new(ErrorKind.Unavailable, "vault.unreachable", $"The vault {backend.Location} cannot be reached: {reason.TrimEnd('.')}.", "Check the address, the network and that the server is running.", inner);

    /// <summary>The storage answered, and failed to deliver a file.</summary>
    public static HoldfastException Fault(IVaultBackend backend, string reason, Exception? inner = null) =>
        new FileFaultException(Unreachable(backend, reason, inner), reason);

    public static HoldfastException Absent(IVaultBackend backend) =>
        new(ErrorKind.Unavailable, "vault.unreachable", $"The vault {backend.Location} is no longer there.", "Check that its disk is mounted.");

    public static HoldfastException LoginRefused(IVaultBackend backend, Exception? inner = null) =>
        new(ErrorKind.Forbidden, "vault.login-refused",
            $"The server of the vault {backend.Location} rejected the user name or password.",
            "Check the user, the password, and the path that the user may access. "
                + "The server's account must also be able to read the vault's files. "
                + "A vault server without users admits only its own account and root.", inner);

    public static HoldfastException Untrusted(IVaultBackend backend, string reason, Exception? inner) =>
        new(ErrorKind.Forbidden, "vault.untrusted", $"The server of the vault {backend.Location} cannot be trusted: {reason.TrimEnd('.')}.", "Give its certificate authority with --cacert or RESTIC_CACERT (also for jobs). Check that the address serves HTTPS.", inner);
}
