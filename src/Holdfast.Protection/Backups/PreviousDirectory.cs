using Holdfast.Vault.Blobs;
using Holdfast.Vault.Trees;

namespace Holdfast.Protection.Backups;

/// <summary>What is known of a directory's entries: from the run that is resumed, else from the snapshot before.</summary>
/// <param name="id">The tree of the snapshot before.</param>
/// <param name="parent">What is in it.</param>
/// <param name="resumed">What the run that is resumed had found.</param>
internal sealed class PreviousDirectory(BlobId? id, Tree? parent, IReadOnlyDictionary<string, Node>? resumed)
{
    private int _lastFound;

    public static PreviousDirectory None { get; } = new(null, null, null);

    /// <summary>The same, but as another snapshot has the directory.</summary>
    public PreviousDirectory In(Tree? other) => new(null, other, resumed);

    public Node? Find(string name) => resumed is not null && resumed.TryGetValue(name, out var node) ? node : FindInParent(name);

    /// <summary>Gets whether the run that is resumed had finished the whole directory: then <c>parent</c> is what it had found.</summary>
    public bool IsFinished { get; init; }

    /// <summary>Whether it is the run that is resumed that knows it.</summary>
    public bool IsResumed(string name) => IsFinished || (resumed is not null && resumed.ContainsKey(name));

    /// <summary>What the snapshot before has, whatever a run that is resumed had found.</summary>
    public Node? FindInParent(string name)
    {
        if (parent is null) return null;
        // The walk asks in order, and several times for each name. Another thread can only spoil the guess.
        var (nodes, at) = (parent.Nodes, _lastFound);
        if (!IsAt(at) && !IsAt(++at)) at = parent.IndexAfter(name) - 1;
        _lastFound = at;
        return IsAt(at) ? nodes[at] : null;

        bool IsAt(int index) => index >= 0 && index < nodes.Count && nodes[index].Name == name;
    }

    /// <summary>The tree of the snapshot before, if it has just these entries and all that is known of them.</summary>
    public BlobId? SameTree(List<Node> entries) => parent is not null && parent.Nodes.Count == entries.Count && !entries.Where((entry, at) => !entry.IsSame(parent.Nodes[at])).Any() ? id : null;
}
