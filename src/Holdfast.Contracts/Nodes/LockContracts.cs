namespace Holdfast.Contracts.Nodes;

/// <param name="Party">The node's lease, as a vault lock names it; null if the node has none.</param>
/// <param name="Seconds">How long a command may delete, counted from before its request.</param>
public sealed record LockGrant(string? Party, double Seconds);

/// <param name="HasEnded">Whether the owner can no longer delete. It is false if that is unknown.</param>
public sealed record LockOwnerState(bool HasEnded);
