using Holdfast.Contracts.Policies;

namespace Holdfast.Management.Policies.Kinds;

/// <summary>A role's disk, or a shared volume with its VMs. It is backed up on its present owner.</summary>
internal sealed class SharedVolumeKind : VolumeKind
{
    public override ThingKind? Type => ThingKind.SharedVolume;

    public override string Word => "shared-volume";

    internal override ItemKeys Keys => base.Keys & ~ItemKeys.Node;

    // Its name is no path.
    internal override void Validate(PolicyThing item, Action<string, string> report) { }

    // Only the node that it was last attached to knows its file system.
    internal override IEnumerable<UntoldThing> FindUntold(PolicyThing item, PolicyInventory inventory) =>
        !inventory.KnowsShared
            ? [new(Word, item.Name, null)]
            : from known in ItemPlaces.Select(item with { FileSystems = [] }, inventory)
            where !item.FileSystems.IsEmpty && known.FileSystem is null
            select new UntoldThing(Word, known.Name, null);

    internal override ProtectedThing StandIn(PolicyThing item) => Create(item.Name, null, "role", ["/"], item.Exclude);
}
