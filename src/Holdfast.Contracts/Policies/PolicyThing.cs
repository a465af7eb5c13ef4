using System.Collections.Immutable;

namespace Holdfast.Contracts.Policies;

/// <summary>What a policy protects: one thing by its name, or all that a pattern finds in the inventory.</summary>
public sealed record PolicyThing
{
    /// <summary>Gets the kind.</summary>
    public required ThingKind Kind { get; init; }

    /// <summary>Gets the name: of a tree or an image its absolute path, of a volume its mount path, of everything else what the inventory calls it. All but trees and images may be a pattern with <c>*</c> and <c>?</c>.</summary>
    public required string Name { get; init; }

    /// <summary>Gets the machine that it is on, or a pattern of machines. Null: a tree is on every node (or where <see cref="With"/> is), everything else where the inventory says.</summary>
    public string? Node { get; init; }

    /// <summary>Gets the role whose owner has it, for a tree, an image or a database that moves with a role.</summary>
    public string? With { get; init; }

    /// <summary>Gets patterns of what is left out.</summary>
    public ImmutableArray<string> Exclude { get; init => field = value.IsDefault ? [] : value; } = [];

    /// <summary>Gets what is excluded in other ways; null for nothing. Needs record format 5.</summary>
    public Jobs.BackupExclusions? Exclusions { get; init => field = value?.OrNull(); }

    /// <summary>Gets whether a backup may find it without data. Null means no.</summary>
    public bool? AllowEmpty { get; init => field = value == true ? true : null; }

    /// <summary>Gets the file systems that a volume must have to be meant (<c>ext4</c>); empty means any.</summary>
    public ImmutableArray<string> FileSystems { get; init => field = value.IsDefault ? [] : value; } = [];

    /// <summary>Gets the SQL Server database that is staged in its directory. Needs record format 4.</summary>
    public IReadOnlyDictionary<string, string>? SqlServer { get; init; }

    /// <summary>Gets how to reach a database that the inventory does not know.</summary>
    public DatabaseServer? Server { get; init; }
}
