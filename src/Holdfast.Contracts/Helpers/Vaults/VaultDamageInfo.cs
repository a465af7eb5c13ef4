namespace Holdfast.Contracts.Helpers.Vaults;

/// <summary>What the last check of a vault found, whoever ran it. A check that passes clears it.</summary>
/// <param name="Found">When the first of the checks that have failed in a row ran.</param>
/// <param name="Summary">The first error.</param>
public sealed record VaultDamageInfo(DateTimeOffset Found, int Errors, string Summary);
