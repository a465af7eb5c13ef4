namespace Holdfast.Contracts.Coverage;

/// <param name="Item">The item's ID, or its name if that is unique.</param>
public sealed record AcceptGapRequest(string Item, string Reason);

/// <param name="Item">The item's ID, or its name if that is unique.</param>
public sealed record WithdrawAcceptanceRequest(string Item);

/// <param name="Item">The item's ID, or its name if that is unique.</param>
/// <param name="Vault">A registered vault.</param>
public sealed record ProtectItemRequest(string Item, string Vault);

/// <param name="Vault">The vault's location, or its registered name.</param>
/// <param name="Snapshot">The snapshot's full ID. If its tags were changed, the ID that it had first.</param>
public sealed record VerificationResult(string Vault, string Snapshot, bool Passed);

/// <param name="Jobs">The policy's backup jobs. They have not been started.</param>
public sealed record ProtectItemResult(
    string Message,
    string Policy,
    IReadOnlyList<string> Jobs,
    IReadOnlyList<string> Warnings
);
