using Holdfast.Vault.Backends;
using Holdfast.Vault.Locks;

namespace Holdfast.DisasterRecovery;

/// <summary>Whether a vault can take a safety copy.</summary>
/// <param name="Refusal">Why it cannot, as a clause; null if it accepts writes.</param>
/// <param name="FreeBytes">Null if it is unknown, as for every vault that is not a directory.</param>
internal sealed record VaultSpace(string? Refusal = null, long? FreeBytes = null)
{
    private const long FullBelowBytes = 1 << 20;

    /// <summary>Writes and removes a lock, as every reader of a vault does.</summary>
    public static async Task<VaultSpace> ProbeAsync(
        DisasterRecoveryContext context,
        CancellationToken cancellationToken
    )
    {
        try
        {
            if (!context.Vault.Locking.IsDisabled)
                await (await VaultLock.ShareAsync(context.Vault, context.Time, cancellationToken)).DisposeAsync();
        }
        catch (HoldfastException error) when (error.Code is "vault.read-only" or "vault.full")
        {
            return new(error.Code == "vault.full" ? "the vault is full" : "the vault is read-only");
        }

        if (VaultUrl.Parse(context.VaultLocation) is not VaultUrl.Directory directory)
            return new();

        // Some FUSE file systems report no size at all.
        var drive = new DriveInfo(directory.Path);
        long? free = drive.TotalSize > 0 ? drive.TotalFreeSpace : null;
        return new(free < FullBelowBytes ? "the vault is full" : null, free);
    }
}
