using System.Collections.Immutable;
using Holdfast.Cluster.Roles;
using Holdfast.Contracts.Nodes;

namespace Holdfast.Management.Feed;

/// <summary>The declarations of all roles and jobs. Immutable. Each text is parsed once, when it is needed.</summary>
internal sealed class DeclaredRoles
{
    private readonly IDeclarationSchema _schema;
    private readonly ImmutableSortedDictionary<string, Entry> _entries;

    public DeclaredRoles(IDeclarationSchema schema)
        : this(schema, ImmutableSortedDictionary.Create<string, Entry>(StringComparer.Ordinal)) { }

    private DeclaredRoles(IDeclarationSchema schema, ImmutableSortedDictionary<string, Entry> entries) =>
        (_schema, _entries) = (schema, entries);

    public IReadOnlyList<RoleSpec> Specs => field ??= [.. _entries.Values.SelectMany(entry => entry.Specs.Value)];

    /// <summary>Returns these roles instead of the present ones.</summary>
    public DeclaredRoles Replace(IReadOnlyList<RoleDeclaration> all) =>
        Apply(new(all, [.. _entries.Keys.Except(all.Select(role => role.Name))]));

    /// <returns>This instance if nothing differs.</returns>
    public DeclaredRoles Apply(FeedChanges<RoleDeclaration> changes)
    {
        var entries = _entries.RemoveRange(changes.Removed);
        foreach (var (name, yaml) in changes.Changed)
        {
            if (entries.GetValueOrDefault(name)?.Yaml != yaml)
                entries = entries.SetItem(name, EntryOf(_schema, name, yaml));
        }

        return entries == _entries ? this : new(_schema, entries);
    }

    // Static, so that an entry keeps no earlier instance alive.
    private static Entry EntryOf(IDeclarationSchema schema, string name, string yaml) =>
        new(yaml, new(() => schema.Read(yaml, name, null).Roles));

    private sealed record Entry(string Yaml, Lazy<IEnumerable<RoleSpec>> Specs);
}
