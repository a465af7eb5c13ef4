namespace Holdfast.Contracts.Nodes;

/// <summary>Asks a node whose certificate or CA has expired to get a valid one.</summary>
/// <param name="Node">The name of the node that serves the request.</param>
/// <param name="Token">A join token; null to sign offline, with the CA key in this voter's copy of the store.</param>
public sealed record RenewExpiredRequest(string Node, string? Token = null);
