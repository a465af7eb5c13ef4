using System.Collections.Immutable;
using Holdfast.Contracts.Policies;
using Holdfast.Management.Policies.Kinds;
using Holdfast.Model.Items;

namespace Holdfast.Management.Policies;

/// <summary>One thing that a policy came to protect.</summary>
/// <param name="Kind">Its kind.</param>
/// <param name="Name">Its name.</param>
/// <param name="Node">The machine that it is bound to: nobody else can back it up. Null when any can, or its role's owner.</param>
/// <param name="Role">The role that it follows.</param>
/// <param name="Paths">What is read.</param>
/// <param name="Exclude">What of it is not.</param>
/// <param name="Server">How to reach a database.</param>
public sealed record ProtectedThing(ThingKind Kind, string Name, string? Node, string? Role, ImmutableArray<string> Paths, ImmutableArray<string> Exclude, DatabaseServer? Server = null)
{
    /// <summary>Gets whether a backup may find it without data.</summary>
    public bool AllowEmpty { get; init; }

    /// <inheritdoc cref="PolicyThing.Exclusions"/>
    public Contracts.Jobs.BackupExclusions? Exclusions { get; init; }

    /// <summary>Gets the SQL Server database that is staged in its directory.</summary>
    public IReadOnlyDictionary<string, string>? SqlServer { get; init; }

    /// <summary>Gets whether it is the database of a replicated role, which needs no <see cref="Server"/>.</summary>
    public bool IsReplicated => this is { Kind: ThingKind.Database, Server: null };

    /// <summary>Gets whether it is a database whose WAL is backed up.</summary>
    public bool HasWal => IsReplicated || Server is { Spool: not null } or { BinaryLog: true };

    /// <summary>Gets what tells it from every other thing, whichever policy protects it: <c>tree:/srv@a</c>.</summary>
    public string Key => Class.IdOf(this).ToString();

    /// <summary>Gets the class of its kind.</summary>
    public ItemKind Class { get => field ?? ItemKindCatalog.Default.Of(Kind); init; }

    /// <summary>Gets the disks of its role that one job backs up together with it; null if it has jobs of its own.</summary>
    public ProtectedThing? Group { get; init; }

    /// <summary>Gets the <see cref="PolicyJob.Thing"/> of the jobs that protect it.</summary>
    public string JobKey => (Group ?? this).Key;

    /// <summary>Gets what the names of its jobs are computed from, unless it has had another key.</summary>
    public JobStem Stem => RoleBackups.IsGroup(Key) ? RoleBackups.StemOf(Key) : new(Key, Name);
}
