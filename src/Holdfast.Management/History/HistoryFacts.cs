using Holdfast.Contracts.History;
using Holdfast.Management.Collecting;
using Holdfast.Management.Repository.Tables;

namespace Holdfast.Management.History;

/// <summary>What <see cref="HistoryReport"/> judges.</summary>
internal sealed record HistoryFacts
{
    /// <summary>Gets the node that runs the service.</summary>
    public required string Node { get; init; }

    /// <summary>Gets the path of its SQLite file.</summary>
    public required string Path { get; init; }

    public required IReadOnlyList<NodeHistory> Nodes { get; init; }

    public bool IsExternal { get; init; }

    public string? Database { get; init; }

    public bool? HasStandby { get; init; }

    public bool IsAvailable { get; init; } = true;

    public string? MovingTo { get; init; }

    public string? MoveProblem { get; init; }

    /// <summary>Gets the database roles whose history is not copied yet.</summary>
    public IReadOnlyList<(string Role, string? Problem)> Former { get; init; } = [];

    /// <summary>Gets the recent events about a file, database or node that disappeared before it was merged.</summary>
    public IReadOnlyList<EventRow> Losses { get; init; } = [];

    public bool IsLocal => !IsExternal && Database is null;
}

/// <summary>What is known of the journal and the SQLite file of a member or witness.</summary>
internal sealed record NodeHistory(string Name, bool IsMember, bool IsUp)
{
    /// <summary>Gets the collector's last attempt at the journal; null before the first.</summary>
    public CollectorStanding? Journal { get; init; }

    /// <summary>Gets when the database last received entries of the journal.</summary>
    public DateTimeOffset? Collected { get; init; }

    public FileUse? FileUse { get; init; }

    public ImportRow? Import { get; init; }

    /// <summary>Gets whether this owner of the service has tried to import the file.</summary>
    public bool IsFileChecked { get; init; }

    public string? FileProblem { get; init; }
}
