using System.Collections.Immutable;
using System.Text.Json.Serialization;

namespace Holdfast.Contracts.Policies;

/// <summary>
/// What a policy backs up on each matching fleet machine. It has exactly one of <see cref="Paths"/>,
/// <see cref="Command"/>, <see cref="WholeMachine"/>, <see cref="Image"/> and <see cref="Database"/>.
/// </summary>
public sealed record PolicyFleetItem
{
    /// <summary>Gets the name that identifies its snapshots. The default is its kind.</summary>
    public string? Name { get; init; }

    /// <summary>Gets a pattern of machine names with <c>*</c> and <c>?</c>.</summary>
    public string? Machines { get; init; }

    /// <summary>Gets a label that the machines must have.</summary>
    public string? Label { get; init; }

    /// <summary>Gets absolute paths, as the machines write them.</summary>
    public ImmutableArray<string> Paths
    {
        get;
        init => field = value.IsDefault ? [] : value;
    } = [];

    public ImmutableArray<string> Exclude
    {
        get;
        init => field = value.IsDefault ? [] : value;
    } = [];

    /// <summary>Gets a shell command whose output is saved as <see cref="File"/>.</summary>
    public string? Command { get; init; }

    public string? File { get; init; }

    /// <summary>Gets the size below which the command's output is incomplete. Needs record format 4.</summary>
    public string? MinSize { get; init; }

    /// <summary>Gets the SQL Server database that is staged in its directory. Needs record format 4.</summary>
    public IReadOnlyDictionary<string, string>? SqlServer { get; init; }

    /// <summary>Gets whether it is a Linux machine with its disk layout. Null means no.</summary>
    public bool? WholeMachine
    {
        get;
        init => field = value == true ? true : null;
    }

    /// <summary>Gets whether a backup without any data is complete. Null means no.</summary>
    public bool? AllowEmpty
    {
        get;
        init => field = value == true ? true : null;
    }

    /// <summary>Gets the path of a block device or an image file.</summary>
    public string? Image { get; init; }

    /// <summary>Gets the name of the database server whose data directory is <see cref="Data"/>.</summary>
    public string? Database { get; init; }

    public string? Data { get; init; }

    /// <summary>Gets the database's engine. The default is <c>postgresql</c>.</summary>
    public string? Engine { get; init; }
}

/// <summary>The machines that a fleet item matches.</summary>
/// <param name="Machines">Null while the fleet server does not answer.</param>
public sealed record PolicyFleetMatch(
    string Item,
    string Job,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)] IReadOnlyList<string>? Machines = null
);
