namespace Holdfast.Cluster.Data;

/// <summary>A resource whose data is missing or different.</summary>
/// <param name="Node">Where it was looked for; null for a replicated database, which no member has.</param>
/// <param name="Expected">The IDs of the recorded data.</param>
/// <param name="Found">The IDs of the data that is there instead; empty if there is none.</param>
/// <param name="Hint">How to recover the data, and how to accept the change.</param>
public sealed record DataProblem(
    string Resource,
    string? Node,
    IReadOnlyList<string> Expected,
    IReadOnlyList<string> Found,
    string Message,
    string Hint
);
