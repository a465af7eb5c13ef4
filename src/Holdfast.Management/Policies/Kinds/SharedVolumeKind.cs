using Holdfast.Contracts.Policies;

namespace Holdfast.Management.Policies.Kinds;

/// <summary>A role's disk, or a shared volume with its VMs. It is backed up on its present owner.</summary>
internal sealed class SharedVolumeKind : VolumeKind
{
    private const string Recover = "holdfast recover volume";

    public override ThingKind? Type => ThingKind.SharedVolume;

    public override string Word => "shared-volume";

    public override IReadOnlyList<ItemForm> Forms =>
        [
            ItemForm.OnNode("Disk of a role").With(Stage.RecoveryInPlace, Recover),
            ItemForm.OnNode("Shared volume").With(Stage.RecoveryInPlace, Recover),
            ItemForm
                .OnNode("VM on a shared volume")
                .With(Stage.TestRestore, "verification.verify", "Its disks are not booted. Use 'holdfast vm verify'.")
                .With(Stage.RecoveryInPlace, Recover, "Name the VM's role to leave the rest of the volume as it is."),
        ];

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

    // The inventory does not tell the forms apart, and they support the same stages.
    internal override ItemForm FormOf(ProtectedThing item, Policy policy, PolicyInventory inventory) => Forms[0];

    internal override ProtectedThing StandIn(PolicyThing item) => Create(item.Name, null, "role", ["/"], item.Exclude);
}
