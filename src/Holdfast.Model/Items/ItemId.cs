using System.Text.RegularExpressions;

namespace Holdfast.Model.Items;

/// <summary>
/// Tells an item from every other, whichever policy protects it: <c>tree:/srv@a</c>. Job names are computed from this
/// text, so its form must never change.
/// </summary>
/// <param name="Node">The node that it is bound to.</param>
/// <param name="Role">The role that it follows, if its name does not say so.</param>
public sealed partial record ItemId(string Kind, string Name, string? Node = null, string? Role = null)
{
    /// <summary>The kind whose snapshots have the item's name as their host, and not their job's.</summary>
    public const string DatabaseKind = "database";

    /// <summary>Returns null for a text of another form.</summary>
    public static ItemId? Parse(string? text)
    {
        if (Form().Match(text ?? "") is not { Success: true, Groups: var parts })
            return null;
        var place = parts["place"].Success ? parts["place"].Value : null;
        var id = new ItemId(parts["kind"].Value, parts["name"].Value);
        return parts["role"].Success ? id with { Role = place } : id with { Node = place };
    }

    public override string ToString() =>
        Node is not null ? $"{Kind}:{Name}@{Node}"
        : Role is not null ? $"{Kind}:{Name}@role/{Role}"
        : $"{Kind}:{Name}";

    // A btrfs subvolume such as /mnt/@home does not name a node.
    [GeneratedRegex(@"^(?<kind>[a-z-]+):(?<name>.+?)((?<![^:]/)@(?<role>role/)?(?<place>[a-z0-9-]+))?\z")]
    private static partial Regex Form();
}
