using Holdfast.Contracts.Policies;
using Holdfast.Management.Policies.Kinds;

namespace Holdfast.Management.Coverage;

/// <summary>Something that holds data.</summary>
/// <param name="Selection">The policy items that protect it.</param>
internal sealed record DataItem(string Kind, string Name, IReadOnlyList<PolicyThing> Selection)
{
    public string Id => $"{Kind}:{Name}";

    /// <summary>Gets the kind of policy item that decides which snapshots hold it.</summary>
    public ItemKind Class { get; init; } = ItemKindCatalog.Default.Of(ThingKind.Tree);

    /// <summary>Gets whether its files are of no use if they were read while they changed.</summary>
    public bool NeedsConsistency { get; init; }

    /// <summary>Gets the only node on which it can be; null if it moves or is on several.</summary>
    public string? Node { get; init; }

    public string? Role { get; init; }

    /// <summary>Gets the nodes that hold its data now.</summary>
    public IReadOnlyList<string> Nodes { get; init; } = [];

    /// <summary>Gets what a snapshot of files must hold. It is empty if no such snapshot protects the item.</summary>
    public IReadOnlyList<DataPath> Paths { get; init; } = [];

    /// <summary>Gets whether a file backup would now record each of its paths: a data directory, or a running VM's disks.</summary>
    public bool IsRecorded { get; init; }

    /// <summary>Gets the names under which a database is backed up, or the path of a manifest.</summary>
    public IReadOnlyList<string> BackupNames { get; init; } = [];

    /// <summary>Gets a database's system identifier; null if it is unknown.</summary>
    public string? SystemId { get; init; }

    /// <summary>Gets the disks of a database's role. Its log may be on any of them.</summary>
    public IReadOnlyList<string> RoleDisks { get; init; } = [];
}
