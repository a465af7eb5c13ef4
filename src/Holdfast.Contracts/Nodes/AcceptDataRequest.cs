namespace Holdfast.Contracts.Nodes;

/// <summary>Accepts what a resource has found instead of its recorded data.</summary>
/// <param name="Node">Whose finding to accept, if the nodes found different data.</param>
/// <param name="Keep">Whether the recorded data stays valid too.</param>
public sealed record AcceptDataRequest(string? Node = null, bool Keep = false);
