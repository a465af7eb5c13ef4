using System.Collections.Immutable;
using Holdfast.Contracts.DisasterRecovery;
using Holdfast.Contracts.Policies;

namespace Holdfast.Management.Policies.Kinds;

/// <summary>Every local volume of a node, as files.</summary>
internal sealed class NodeVolumesKind : ItemKind
{
    public override ThingKind? Type => ThingKind.Node;

    public override string Word => "node";

    public override bool IsNamedAfterNode => true;

    public override IReadOnlyList<ItemForm> Forms =>
        [ItemForm.OnNode("Data volumes of a node"), DirectoryKind.OfSystem];

    internal override ItemKeys Keys => ItemKeys.Exclude | ItemKeys.FileSystems | ItemKeys.AllowEmpty;

    internal override bool FollowsMounts => true;

    internal override IEnumerable<ProtectedThing> Find(PolicyThing item, PolicyInventory inventory)
    {
        // A shared volume that happens to be attached here is not the node's.
        var shared = inventory
            .Things.Where(known => known.Kind == ThingKind.SharedVolume)
            .SelectMany(known => known.Mounts, (_, path) => $"{path}/*");
        return from node in ItemPlaces.NodesLike(item.Name, inventory)
            let paths = MountsOf(node.Name)
            where !paths.IsEmpty
            select Create(node.Name, node.Name, null, paths, [.. ItemPlaces.Excludes(item, paths).Union(shared)]);

        ImmutableArray<string> MountsOf(string node) =>
            [.. ItemPlaces.MountsOf(node, inventory, known => ItemPlaces.HasFileSystem(known, item))];
    }

    internal override ItemForm FormOf(ProtectedThing item, Policy policy, PolicyInventory inventory) =>
        item.Paths.Any(SystemPaths.Overlap) ? DirectoryKind.OfSystem : Forms[0];

    internal override IEnumerable<UntoldThing> FindUntold(PolicyThing item, PolicyInventory inventory) =>
        ItemPlaces.SilentNodes(item.Name, inventory).Select(node => new UntoldThing(Word, node, node));
}
