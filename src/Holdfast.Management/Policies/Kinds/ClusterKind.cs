using Holdfast.Configuration.Jobs;
using Holdfast.Contracts.Policies;
using Holdfast.Management.Coverage;
using Holdfast.Management.Repository.Rows;

namespace Holdfast.Management.Policies.Kinds;

/// <summary>The cluster's manifest: its configuration, keys, nodes and volume map.</summary>
internal sealed class ClusterKind : ItemKind
{
    public override ThingKind? Type => ThingKind.Cluster;

    public override string Word => "cluster";

    public override IReadOnlyList<ItemForm> Forms { get; } =
    [ItemForm.OnNode("Cluster manifest").With(Stage.RecoveryInPlace, "holdfast cluster restore")];

    internal override ItemKeys Keys => ItemKeys.None;

    internal override string JobKind => "manifest";

    internal override bool ReadsFiles => false;

    internal override IEnumerable<(string Key, int Format)> FindNewKeys(PolicyThing item) => [(Word, 2)];

    internal override IEnumerable<ProtectedThing> Find(PolicyThing item, PolicyInventory inventory) =>
        ItemPlaces.Select(item, inventory).Select(known => Create(known.Name, null, null, [], []));

    internal override IEnumerable<UntoldThing> FindUntold(PolicyThing item, PolicyInventory inventory) =>
        inventory.Things.Any(known => known.Kind == Type) ? [] : [new(Word, item.Name, null)];

    internal override JobText Backup(JobText job, Policy policy, ProtectedThing item) =>
        job.Add(policy.Schedule, except: JobProperties.OfBackups.Select(rule => rule.Name).Append("type"))
            .Add("tags", TagsOf(item));

    internal override DataItem DataOf(ProtectedThing item, ClusterTopology topology) =>
        new(Word, item.Name, [])
        {
            Class = this,
            Nodes = topology.Members,
            BackupNames = [SnapshotMatcher.ManifestPath(topology.Cluster.Name, topology.Cluster.Id)],
        };

    internal override bool Holds(SnapshotContent content, DataItem item) => content.Paths.Contains(item.BackupNames[0]);
}
