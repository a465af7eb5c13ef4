using Holdfast.Contracts.Nodes;

namespace Holdfast.Management.Coverage;

/// <summary>A vault that is registered or that a job writes to, with the outcome of its last listing.</summary>
/// <param name="Location">Its key in the catalog.</param>
/// <param name="RegisteredName">Null if only jobs name it.</param>
internal sealed record VaultState(string Location, string? RegisteredName)
{
    public string Name => RegisteredName ?? VaultPlace.Split(Location).Place;

    public DateTimeOffset? Listed { get; init; }

    /// <summary>Gets the nodes that listed it. A directory is wherever they have that path.</summary>
    public IReadOnlyList<string> ListedOn { get; init; } = [];

    /// <summary>Gets why its catalog cannot be trusted; null if it can.</summary>
    public string? Problem { get; init; }

    public static string Normalize(string location) => location.Length > 1 ? location.TrimEnd('/') : location;
}
