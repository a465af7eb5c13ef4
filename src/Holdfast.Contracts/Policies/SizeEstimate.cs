namespace Holdfast.Contracts.Policies;

/// <summary>The size of a policy's items, before compression and deduplication.</summary>
/// <param name="Unmeasured">
/// The items that were measured in part or not at all. If there are any, all sizes are lower bounds.
/// </param>
/// <param name="Vaults">The vaults in which some of the items have no job yet.</param>
/// <param name="Summary">The same in sentences.</param>
public sealed record SizeEstimate(
    long Files,
    long Bytes,
    IReadOnlyList<string> Unmeasured,
    IReadOnlyList<VaultFit> Vaults,
    IReadOnlyList<string> Summary
);

/// <summary>Whether a vault has room for the first backups of the items that are new to it.</summary>
/// <param name="FreeBytes">As last measured; absent if the storage does not report it.</param>
/// <param name="Fits">Absent if that is unknown.</param>
public sealed record VaultFit(string Vault, long NewBytes, long? FreeBytes, bool? Fits);
