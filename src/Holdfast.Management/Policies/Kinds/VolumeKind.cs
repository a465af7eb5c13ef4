using Holdfast.Contracts.DisasterRecovery;
using Holdfast.Contracts.Policies;

namespace Holdfast.Management.Policies.Kinds;

/// <summary>A volume of one node, by its mount path.</summary>
internal class VolumeKind : ItemKind
{
    public override ThingKind? Type => ThingKind.Volume;

    public override string Word => "volume";

    public override IReadOnlyList<ItemForm> Forms => [ItemForm.OnNode("Volume of a node"), DirectoryKind.OfSystem];

    internal override ItemKeys Keys => ItemKeys.Node | ItemKeys.Exclude | ItemKeys.FileSystems | ItemKeys.AllowEmpty;

    internal override void Validate(PolicyThing item, Action<string, string> report)
    {
        if (!Pattern.IsPattern(item.Name))
            ItemPlaces.CheckPath(item, item.Name, report);
    }

    // A volume that is mounted in several places has the same files in each.
    internal override IEnumerable<ProtectedThing> Find(PolicyThing item, PolicyInventory inventory) =>
        from known in ItemPlaces.Select(item, inventory)
        where !known.Mounts.IsEmpty
        let paths = known.Mounts[..1]
        select Create(known.Name, known.Node, known.Role, paths, ItemPlaces.Excludes(item, paths));

    internal override ItemForm FormOf(ProtectedThing item, Policy policy, PolicyInventory inventory) =>
        item.Paths.Any(SystemPaths.Overlap) ? DirectoryKind.OfSystem : Forms[0];

    internal override IEnumerable<UntoldThing> FindUntold(PolicyThing item, PolicyInventory inventory) =>
        ItemPlaces.SilentNodes(item.Node, inventory).Select(node => new UntoldThing(Word, item.Name, node));

    internal override ProtectedThing StandIn(PolicyThing item) => Create(item.Name, "node", null, ["/"], item.Exclude);
}
