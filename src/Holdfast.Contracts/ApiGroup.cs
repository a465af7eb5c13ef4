namespace Holdfast.Contracts;

/// <summary>The defaults that related contracts share.</summary>
/// <param name="Area">One of <see cref="ApiArea"/>.</param>
/// <param name="Servers">Where the operations are served.</param>
public sealed record ApiGroup(string Area, ApiServers Servers);
