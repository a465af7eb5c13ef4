using System.Text.Json.Serialization;

namespace Holdfast.Contracts.Nodes;

/// <summary>Accepts what a resource has found instead of its recorded data.</summary>
/// <param name="Node">Whose finding to accept, if the nodes found different data.</param>
/// <param name="Keep">Whether the recorded data stays valid too.</param>
/// <param name="Uuid">The file system that a disk will have, to announce a change before the start.</param>
public sealed record AcceptDataRequest(
    string? Node = null,
    bool Keep = false,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)] string? Uuid = null
);
