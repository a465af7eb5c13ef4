using Holdfast.Cluster.Nodes;
using Holdfast.Contracts.DisasterRecovery;
using Holdfast.Contracts.Formatting;
using Holdfast.Vault.Snapshots;

namespace Holdfast.DisasterRecovery.Sites;

/// <summary>Plans <c>recover site</c>. Pure.</summary>
internal static class SitePlanner
{
    public const string Scenario = "site";
    public const string ManifestKind = "manifest";

    /// <summary>The node that creates the new store.</summary>
    public const string SeedParameter = "seed";

    private const double StoreSeconds = 120;

    /// <param name="storage">The plan for the volumes; null if none is to be served.</param>
    public static RecoveryPlan Plan(GuestFacts facts, RecoverySnapshot manifest, RecoveryPlan? storage)
    {
        var plan = GuestPlanner.Plan(facts, Scenario, "Recover the site");
        var seed = facts
            .Chosen.Where(one =>
                one is { Node: { Voter: true, Kind: NodeKind.Member }, Backup.Machine.Node.EtcdDirectory: not null }
            )
            .MaxBy(one => one.Backup!.Snapshot.Time);
        return plan with
        {
            Snapshots = [manifest, .. plan.Snapshots, .. storage?.Snapshots ?? []],
            Overwrites =
            [
                $"The cluster's configuration returns to {Phrases.Instant(manifest.Time)}. Maintenance modes and job pauses end.",
                .. plan.Overwrites,
                .. storage?.Overwrites ?? [],
            ],
            EstimatedSeconds = plan.EstimatedSeconds + StoreSeconds + (storage?.EstimatedSeconds ?? 0),
            Blockers = [.. BlockersOf(facts, seed).Union(plan.Blockers).Union(storage?.Blockers ?? [])],
            Warnings =
            [
                .. plan.Warnings,
                .. storage?.Warnings ?? [],
                .. from volume in facts.Cluster.Volumes
                where storage?.Snapshots.Any(one => one.Item == volume.Id) != true
                select facts.Host.ServedLuns.Contains(volume.Device)
                    ? $"{volume.Id} is already served by this appliance, and keeps its current data."
                    : $"{volume.Id} is not restored. Role {volume.Role} starts only if the nodes reach {volume.Device}.",
            ],
            Parameters = plan
                .Parameters.Concat(storage?.Parameters ?? plan.Parameters)
                .Append(new(SeedParameter, seed?.Node.Name ?? ""))
                .DistinctBy(pair => pair.Key)
                .ToDictionary(),
        };
    }

    /// <summary>The warnings about volumes that the manifest lacks, and that later backups have seen.</summary>
    public static IEnumerable<string> NewerVolumes(
        ClusterLayout cluster,
        DateTimeOffset manifest,
        IEnumerable<Snapshot> snapshots
    ) =>
        snapshots
            .Where(one => one.Time > manifest && cluster.Nodes.Any(node => node.Name == one.Facts.Node))
            .SelectMany(one => one.Facts.SharedVolumes)
            .Except(cluster.Volumes.Select(volume => volume.Id))
            .Select(id => $"{id} is not restored, because it was declared after the newest manifest.");

    private static IEnumerable<string> BlockersOf(GuestFacts facts, NodeFacts? seed)
    {
        // Also those that are not restored: two stores must never run at once.
        foreach (
            var one in facts
                .Nodes.Where(one => one is { Presence: Presence.Answers, HasGuest: false })
                .Except(facts.Chosen)
        )
            yield return $"Node {one.Node.Name} is running. Use 'holdfast recover nodes' and 'holdfast recover storage', or power it off.";
        foreach (var one in facts.Nodes.Where(one => one.HasGuest).Except(facts.Chosen))
            yield return $"This appliance already has a virtual machine of node {one.Node.Name}. If its cluster is in service, use 'holdfast recover nodes'. "
                + $"After a cancelled recovery, delete it: holdfast recovery discard {Guest.RecoveryOf(Guest.NameOf(facts.Cluster.Id, one.Node.Name))}.";
        if (
            facts.Nodes.All(one => !one.Node.Voter)
            || facts.Nodes.Any(one => one.Backup?.Machine.Node is { HasOnlyStore: true, EtcdDirectory: null })
        )
            yield return $"Cluster {facts.Cluster.Name} does not use etcd. Restore its store, and its nodes with 'holdfast recover node'.";
        else if (seed is null && facts.Chosen.Any())
            yield return "At least one of the nodes must be a voting member with a machine backup.";
    }
}
