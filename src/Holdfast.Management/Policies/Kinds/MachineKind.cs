using Holdfast.Contracts.Helpers.Vaults;
using Holdfast.Contracts.Policies;
using Holdfast.Management.Coverage;
using Holdfast.Management.Repository.Rows;

namespace Holdfast.Management.Policies.Kinds;

/// <summary>A machine with its disk layout, for a recovery to bare metal or a start as a VM.</summary>
internal sealed class MachineKind : ItemKind
{
    public override ThingKind? Type => ThingKind.Machine;

    public override string Word => "machine";

    public override string FleetWord => Word;

    public override bool IsNamedAfterNode => true;

    public override IReadOnlyList<ItemForm> Forms =>
        [
            ItemForm
                .OnNode("Machine")
                .With(Stage.RecoveryInPlace, "holdfast recover node")
                .Without(Stage.Rebuild, "A rebuild uses newly installed hosts. Add an item for each data directory."),
        ];

    public override ItemForm FleetForm =>
        ItemForm.InFleet("Whole fleet machine").With(Stage.RecoveryInPlace, "holdfast recover node");

    internal override ItemKeys Keys => ItemKeys.Exclude | ItemKeys.AllowEmpty;

    internal override bool CanBoot => true;

    internal override bool SkipsVault => true;

    internal override bool Matches(PolicyFleetItem item) => item.WholeMachine == true;

    internal override IEnumerable<PolicyProblem> Validate(Policy policy) =>
        policy.User == "root" ? [] : [new("user", "must be root to back up a machine.")];

    internal override IEnumerable<(string Key, int Format)> FindNewKeys(PolicyThing item) => [(Word, 2)];

    // A pattern passes over witnesses, which run no jobs.
    internal override IEnumerable<ProtectedThing> Find(PolicyThing item, PolicyInventory inventory) =>
        from node in ItemPlaces.NodesLike(item.Name, inventory)
        where node.RunsJobs || !Pattern.IsPattern(item.Name)
        select Create(node.Name, node.Name, null, ["/"], item.Exclude);

    internal override SourceQuery? SourceOf(ProtectedThing item, PolicyInventory inventory) =>
        base.SourceOf(item with { Paths = [.. ItemPlaces.MountsOf(item.Name, inventory).Union(["/"])] }, inventory);

    internal override DataItem DataOf(ProtectedThing item, ClusterTopology topology) =>
        base.DataOf(item with { Paths = [.. topology.LocalMountsOf(item.Name)] }, topology);

    internal override bool Holds(SnapshotContent content, DataItem item) =>
        content.Facts.DatabaseBackup is null
        && content.Node == item.Node
        && (content.Facts.Machine || item.Paths.All(path => content.Paths.Contains(path.Path)));

    private protected override JobText AddSources(JobText job, ProtectedThing item) => job.Add("machine", "on");
}
