using System.Text.Json.Serialization;
using Holdfast.Contracts.Status;

namespace Holdfast.Contracts.History;

/// <summary>Where the management history is stored, and whether it is redundant and complete.</summary>
public sealed record HistoryStatus
{
    /// <summary>Gets sqlite, replicated (a database role) or external (the resource's database-file).</summary>
    public required string Storage { get; init; }

    /// <summary>Gets a description of the location, for people.</summary>
    public required string Location { get; init; }

    /// <summary>Gets the database role that stores the history; null for other storage.</summary>
    public string? Database { get; init; }

    public required bool Available { get; init; }

    /// <summary>Gets whether it survives the loss of a node; null with one member or an external database.</summary>
    public bool? Redundant { get; init; }

    public required IReadOnlyList<HistoryGap> Missing { get; init; }

    public bool Complete => Missing.Count == 0;

    /// <summary>Gets the database role that the history is about to move to; null if no move is pending.</summary>
    public string? MovingTo { get; init; }

    /// <summary>Gets why the pending move has not happened yet.</summary>
    public string? MoveProblem { get; init; }

    /// <summary>Gets the SQLite files that were imported. They are never changed or deleted by an import.</summary>
    public required IReadOnlyList<ImportedFile> ImportedFiles { get; init; }

    /// <summary>Gets what needs an administrator's attention.</summary>
    public required IReadOnlyList<Need> Warnings { get; init; }
}

/// <summary>History that exists elsewhere and is not in the database yet.</summary>
/// <param name="Source">journal or file (both on a node), database (a former database role), or lost (for a week).</param>
/// <param name="Name">The node or database role that has it.</param>
/// <param name="From">The start of the period; null if it is unknown.</param>
/// <param name="To">The end of the period; null if it lasts until now.</param>
/// <param name="Problem">Why it cannot be copied now; null while it is being copied.</param>
public sealed record HistoryGap(string Source, string Name, DateTimeOffset? From, DateTimeOffset? To, string? Problem);

public sealed record ImportedFile(string Node, string Path, DateTimeOffset Imported);

/// <summary>Moves the history to a replicated database role, or back to SQLite.</summary>
/// <param name="Database">The database role. With nodes, the default is history.</param>
/// <param name="Nodes">Creates the role with these members, unless it exists.</param>
/// <param name="Port">The port of the role that is created.</param>
/// <param name="Local">Moves the history back to SQLite, or cancels a pending move from there.</param>
public sealed record HistoryMoveRequest(
    string? Database = null,
    IReadOnlyList<string>? Nodes = null,
    int? Port = null,
    bool Local = false
)
{
    /// <summary>Gets the database role that the request names or implies; null if none.</summary>
    [JsonIgnore]
    public string? Target => Database ?? (Nodes is { Count: > 0 } ? "history" : null);
}
