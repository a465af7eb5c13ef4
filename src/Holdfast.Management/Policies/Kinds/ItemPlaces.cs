using System.Collections.Immutable;
using Holdfast.Contracts.Policies;

namespace Holdfast.Management.Policies.Kinds;

/// <summary>What several kinds share in finding and checking their items.</summary>
internal static class ItemPlaces
{
    // What the kernel makes up, and what nobody wants back.
    private static readonly string[] NotFiles = ["/dev/*", "/proc/*", "/run/*", "/sys/*", "/tmp/*", "/var/tmp/*"];

    /// <summary>The role or the nodes that an item names; neither if every node has it.</summary>
    public static IEnumerable<(string? Node, string? Role)> Of(PolicyThing item, PolicyInventory inventory) =>
        item.With is { } role ? [(null, role)]
        : item.Node is null ? [(null, null)]
        : NodesLike(item.Node, inventory).Select(node => ((string?)node.Name, (string?)null));

    public static IEnumerable<InventoryNode> NodesLike(string? pattern, PolicyInventory inventory) =>
        inventory.Nodes.Where(node => pattern is null || Pattern.Matches(pattern, node.Name));

    /// <summary>The members of that name that have not reported their inventory.</summary>
    public static IEnumerable<string> SilentNodes(string? pattern, PolicyInventory inventory) =>
        NodesLike(pattern, inventory).Where(node => node is { RunsJobs: true, Told: false }).Select(node => node.Name);

    /// <summary>The entries of the inventory that an item's kind, name, node and file systems select.</summary>
    public static IEnumerable<InventoryThing> Select(PolicyThing item, PolicyInventory inventory) =>
        from known in inventory.Things
        where known.Kind == item.Kind && Pattern.Matches(item.Name, known.Name)
        where item.Node is null || (known.Node is { } node && Pattern.Matches(item.Node, node))
        where HasFileSystem(known, item)
        select known;

    /// <summary>The first mount point of each volume of a node.</summary>
    public static IEnumerable<string> MountsOf(
        string node,
        PolicyInventory inventory,
        Func<InventoryThing, bool>? isWanted = null
    ) =>
        inventory
            .Things.Where(known => known is { Kind: ThingKind.Volume, Mounts.IsEmpty: false })
            .Where(known => known.Node == node && isWanted?.Invoke(known) != false)
            .Select(volume => volume.Mounts[0])
            .Distinct()
            .Order(StringComparer.Ordinal);

    public static bool HasFileSystem(InventoryThing known, PolicyThing item) =>
        item.FileSystems.IsEmpty || (known.FileSystem is { } type && item.FileSystems.Contains(type));

    public static ImmutableArray<string> Excludes(PolicyThing item, ImmutableArray<string> paths) =>
        paths.Contains("/") ? [.. item.Exclude.Union(NotFiles)] : item.Exclude;

    public static bool IsCleanPath(string path) =>
        path == "/"
        || (
            path is ['/', .., not '/']
            && !path.Contains("//", StringComparison.Ordinal)
            && !path.Split('/').Contains("..")
            && !path.Any(char.IsControl)
        );

    public static void CheckPath(PolicyThing item, string path, Action<string, string> report)
    {
        if (!IsCleanPath(path))
            report("name", $"is '{item.Name}'; it must be an absolute path without '..', '//' or a trailing slash.");
    }

    // The machine protocol sends each value as one line.
    public static bool IsLine(string? text) => !string.IsNullOrWhiteSpace(text) && !text.Any(char.IsControl);

    public static bool IsLinuxPath(string? path) => IsLine(path) && path!.StartsWith('/') && !Pattern.IsPattern(path);

    public static bool IsFileName(string? name) =>
        name is { Length: > 0 and <= 128 } and not ['.' or '-', ..]
        && name.All(letter => char.IsAsciiLetterOrDigit(letter) || letter is '.' or '_' or '-');
}
