namespace Holdfast.Contracts.Coverage;

/// <param name="Item">The item's ID, or its name if that is unique.</param>
public sealed record AcceptGapRequest(string Item, string Reason);

/// <param name="Item">The item's ID, or its name if that is unique.</param>
public sealed record WithdrawAcceptanceRequest(string Item);

/// <param name="Item">The item's ID, or its name if that is unique.</param>
/// <param name="Vault">A registered vault.</param>
public sealed record ProtectItemRequest(string Item, string Vault);

/// <param name="Jobs">The policy's backup jobs, and then its copy jobs. They have not been started.</param>
public sealed record ProtectItemResult(
    string Message,
    string Policy,
    IReadOnlyList<string> Jobs,
    IReadOnlyList<string> Warnings
);
