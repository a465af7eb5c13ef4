namespace Holdfast.Contracts.Nodes;

/// <summary>A systemd service on some nodes; by default on every member.</summary>
public sealed record ServiceRequest(string Service, IReadOnlyList<string>? Nodes = null);
