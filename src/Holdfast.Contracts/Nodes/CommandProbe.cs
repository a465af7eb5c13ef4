namespace Holdfast.Contracts.Nodes;

/// <summary>A proposed command probe for a service.</summary>
/// <param name="User">The value for the resource's <c>probe-user</c>.</param>
public sealed record CommandProbe(string User, IReadOnlyList<string> Command);
