namespace Holdfast.Vault.Backends;

/// <summary>Finds the cause of a failed request in rclone's log. The HTTP status is 500 for every cause.</summary>
internal static class RcloneErrors
{
    // Not "quota exceeded" alone, which Google Drive also says about its rate limit.
    private static readonly string[] FullPhrases =
    [
        "no space left",
        "too big for remaining disk space",
        "disk quota exceeded",
        "storageQuotaExceeded",
        "insufficient storage",
        "insufficient_space",
    ];

    /// <param name="log">What rclone logged during the request.</param>
    public static HoldfastException Explain(
        IVaultBackend backend,
        HoldfastException error,
        VaultFile file,
        bool isChange,
        string[] log
    )
    {
        // Concurrent requests share the log, so a permanent error needs a line about this file.
        var own = Array.FindAll(log, line => line.Contains(file.Name, StringComparison.Ordinal));
        var cause = VaultProgram.Quote(own.Length > 0 ? own : log);
        if (own.Length == 0)
            return log.Length > 0 ? BackendErrors.Unreachable(backend, cause, error)
                : error is FileFaultException fault ? fault.Outage
                : error;
        if (!isChange && Array.Exists(own, line => ProgramErrors.Mentions(line, "input/output error")))
            return BackendErrors.Fault(backend, cause, error);

        if (isChange && ProgramErrors.Mentions(cause, FullPhrases))
            return BackendErrors.Full(backend, error);
        if (isChange && ProgramErrors.Mentions(cause, "permission denied", "read-only file system"))
            return BackendErrors.ReadOnly(backend, cause, error);
        return BackendErrors.Unreachable(backend, cause, error);
    }
}
