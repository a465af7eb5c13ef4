using Holdfast.Contracts.Policies;
using Holdfast.Management.Policies;
using Holdfast.Model.Items;

namespace Holdfast.Management.Histories;

/// <summary>Proposes the item of a policy that continues an unmanaged history. A person still decides. Pure.</summary>
/// <param name="nodes">The names of the cluster's nodes.</param>
internal sealed class AdoptionMatcher(CompiledPolicy policy, IReadOnlyCollection<string> nodes)
{
    private readonly List<ProtectedThing> _items =
    [
        .. policy.Things.Select(item => item.Group ?? item).DistinctBy(item => item.Key),
    ];

    /// <summary>Returns the only item whose data a job has backed up in this history; null if there is none.</summary>
    public ProtectedThing? Propose(UnmanagedHistory history) =>
        history.FromJob && _items.FindAll(item => CanAdopt(item, history) && WasOf(item, history)) is [var only]
            ? only
            : null;

    /// <summary>Returns the item for a history that a user has named.</summary>
    /// <param name="name">The item as the user wrote it; null to find it.</param>
    /// <exception cref="HoldfastException">Code <c>history.not-adoptable</c>.</exception>
    public ProtectedThing Require(UnmanagedHistory history, string? name)
    {
        if (history.Kind is UnmanagedHistory.Log or UnmanagedHistory.SafetyCopy)
        {
            throw HistoryErrors.NotAdoptable(
                $"History {history.Id} is a {history.Kind.Replace('-', ' ')}, which no retention rule counts.",
                "A log follows the base backups of its database, and 'holdfast policy expire' removes either."
            );
        }

        var able = _items.FindAll(item => CanAdopt(item, history));
        var found =
            name is not null ? able.FindAll(item => DisplayNames.Matches(item.Key, name))
            : Propose(history) is { } proposed ? [proposed]
            : able.FindAll(item => IsDatabase(item) || HasPaths(item, history));
        return found is [var only]
            ? only
            : throw HistoryErrors.NotAdoptable(
                $"{(found.Count == 0 ? "No item" : "More than one item")} of policy {policy.Policy} matches history "
                    + $"{history.Id}{(name is null ? "" : $" and '{name}'")}.",
                able.Count == 0
                    ? "Only an item of the same kind, and a database of the same name, can adopt it."
                    : $"Choose one with --item: {string.Join(", ", able.Select(one => DisplayNames.OfItem(one.Key)))}."
            );
    }

    private static bool IsDatabase(ProtectedThing item) => item.Class.Word == ItemId.DatabaseKind;

    private static bool CanAdopt(ProtectedThing item, UnmanagedHistory history) =>
        IsDatabase(item)
            ? history.Kind == UnmanagedHistory.Database && history.Host == item.Name
            : history.Kind == UnmanagedHistory.Files;

    private static bool HasPaths(ProtectedThing item, UnmanagedHistory history) =>
        item.Paths.Select(Path.TrimEndingDirectorySeparator).ToHashSet().SetEquals(history.Paths);

    private bool WasOf(ProtectedThing item, UnmanagedHistory history)
    {
        if (IsDatabase(item))
            return item.Node is null || item.Node == history.Node || IsGone(history.Node);
        if (history.Item is not { } key || ItemId.Parse(key) is not { } former || former.Kind != item.Class.Word)
            return false;
        return PolicyJobKeys.TagOf(key) == PolicyJobKeys.TagOf(item.Key)
            || RoleBackups.DisksOf(key).Intersect(RoleBackups.DisksOf(item.Key)).Any()
            || (IsGone(former.Node) && (former.Name == item.Name || item.Class.IsNamedAfterNode));
    }

    // It may be the former name of a node.
    private bool IsGone(string? node) => node is not null && !nodes.Contains(node);
}
