using Holdfast.Agent.Resources.Disks;
using Holdfast.Cluster.Jobs;
using Holdfast.Cluster.Naming;
using Holdfast.Cluster.Nodes;
using Holdfast.Cluster.Planning;
using Holdfast.Cluster.Roles;
using Holdfast.Cluster.Syncs;
using Holdfast.Configuration;
using Holdfast.Contracts.Syncs;

namespace Holdfast.Agent.Declarations;

/// <summary>Validates a sync's endpoints against each other and against the cluster's nodes, roles and syncs.</summary>
/// <param name="roles">Every role, as it will be after the change.</param>
internal sealed class SyncRelations(ClusterView view, IReadOnlyDictionary<RoleName, RoleSpec> roles)
{
    private SyncCycles Cycles => field ??= new(roles.Values);

    private SyncCycles StoredCycles => field ??= new(view.Syncs());

    /// <summary>The overlaps that are certain without a cluster: those on the same node or role.</summary>
    public static IEnumerable<SpecProblem> FindOverlaps(RoleSpec sync) =>
        from pair in OverlappingPairs(sync)
        where (pair.First.Node, pair.First.Role) == (pair.Second.Node, pair.Second.Role)
        select Overlap(sync, pair, "");

    /// <summary>Returns the mistakes of one new or changed role, which need not be a sync.</summary>
    public IEnumerable<SpecProblem> Validate(RoleSpec role)
    {
        var before = view.Roles.GetValueOrDefault(role.Name).Value;
        if (before is not null && (before.Sync is null) != (role.Sync is null))
        {
            var other =
                before.Sync is not null ? "sync"
                : before.IsJobOnly() ? "job"
                : "role";
            yield return new(
                role.Sync is null ? $"roles.{role.Name}" : $"syncs.{role.Name}",
                $"there is already a {other} with this name; choose another name, or delete the {other} first."
            );
        }

        if (role.Sync is null)
        {
            if (role.Mode == RoleMode.Everywhere && view.SyncsWith(one => one.Role == role.Name) is [var sync, ..])
                yield return new($"roles.{role.Name}.mode", $"is everywhere, but sync {sync} follows its one owner.");
            yield break;
        }

        if (before is null && roles.Values.Count(other => other.Sync is not null) > SyncSpec.MaxSyncs)
            yield return new($"syncs.{role.Name}", $"exceeds the limit of {SyncSpec.MaxSyncs} syncs in a cluster.");
        foreach (var endpoint in role.Sync.Endpoints)
        {
            if ((endpoint.Role is { } name ? CheckRole(name) : CheckNode(endpoint)) is { } problem)
                yield return new(PathOf(role, endpoint.Name), problem);
        }

        foreach (var pair in OverlappingPairs(role))
        {
            if (NodesOf(pair.First).Intersect(NodesOf(pair.Second)).ToList() is [var node, ..])
                yield return Overlap(role, pair, $" when both are on {node}");
        }

        if (FindNewCycle(role, before) is { } cycle)
            yield return new(PathOf(role, cycle[0].To.Name), SyncCycles.Describe(cycle));
    }

    public static string PathOf(RoleSpec sync, string endpoint) => $"syncs.{sync.Name}.endpoints.{endpoint}";

    public IEnumerable<string> Warnings(RoleSpec sync) =>
        Findings(sync).Select(found => $"{PathOf(sync, found.Endpoint.Name)}: {found.Check.Message}");

    /// <summary>What an apply warns of, as the checks of a test. Only a cycle fails the test.</summary>
    public IEnumerable<(SyncEndpointSpec Endpoint, SyncCheck Check)> Findings(RoleSpec sync)
    {
        foreach (var (endpoint, warning) in OffDisk(sync).Concat(SharedWithMirror(sync)))
            yield return (endpoint, new("warning", true, warning));
        if (sync.Sync is not null && Cycles.Find(sync) is { } cycle)
            yield return (cycle[0].To, new("cycle", false, SyncCycles.Describe(cycle)));
    }

    // A cycle that a release accepted does not prevent a change, which may be a step towards its end.
    private IReadOnlyList<SyncFlow>? FindNewCycle(RoleSpec sync, RoleSpec? before) =>
        (
            from flow in SyncFlow.Of(sync)
            let cycle = Cycles.Find(flow)
            where cycle is not null
            let former = before is null ? null : SyncFlow.Of(before).FirstOrDefault(flow.HasSameRoute)
            where former is null || StoredCycles.Find(former) is null
            select cycle
        ).FirstOrDefault();

    private IEnumerable<(SyncEndpointSpec, string)> SharedWithMirror(RoleSpec sync) =>
        from endpoint in Written(sync)
        from other in roles.Values
        where other.Name != sync.Name && !other.Deleting
        from shared in Written(other)
        where
            (shared.Node, shared.Role) == (endpoint.Node, endpoint.Role)
            && (IsMirroredBy(sync, endpoint, shared) || IsMirroredBy(other, shared, endpoint))
        select (
            endpoint,
            $"sync {other.Name} writes to {shared.Path} too. "
                + "A mirror deletes whatever its source lacks, "
                + "so use separate directories or exclude the other's files."
        );

    private static bool IsMirroredBy(RoleSpec sync, SyncEndpointSpec destination, SyncEndpointSpec other) =>
        sync.Sync!.Mode == SyncMode.Mirror && RoleDisks.Overlap(destination.Path, other.Path);

    private static IEnumerable<SyncEndpointSpec> Written(RoleSpec role) =>
        role.Sync?.Endpoints.Skip(role.Sync.Mode == SyncMode.MultiWay ? 0 : 1) ?? [];

    /// <summary>Names the endpoints that follow a role but are not on one of its disks.</summary>
    private IEnumerable<(SyncEndpointSpec, string)> OffDisk(RoleSpec sync) =>
        from endpoint in sync.Sync?.Endpoints ?? []
        where
            endpoint.Role is { } name
            && roles.TryGetValue(name, out var role)
            && !Folders(role)
                .Concat(VolumeRelations.PathsOf(role, roles))
                .Any(folder => RoleDisks.IsWithin(endpoint.Path, folder))
        select (
            endpoint,
            $"{endpoint.Path} is not on a disk of role {endpoint.Role}. "
                + "Unless all nodes mount it from shared storage, "
                + "a failover switches the sync to a different directory."
        );

    private static IEnumerable<string> Folders(RoleSpec role) =>
        role.Resources.Select(RoleDisks.FolderOf).OfType<string>();

    private static IEnumerable<(SyncEndpointSpec First, SyncEndpointSpec Second)> OverlappingPairs(RoleSpec sync) =>
        from second in (sync.Sync?.Endpoints ?? []).Index()
        from first in sync.Sync!.Endpoints.Take(second.Index)
        where RoleDisks.Overlap(first.Path, second.Item.Path)
        select (first, second.Item);

    private static SpecProblem Overlap(
        RoleSpec sync,
        (SyncEndpointSpec First, SyncEndpointSpec Second) pair,
        string condition
    ) =>
        new(
            PathOf(sync, pair.Second.Name),
            $"{pair.Second.Path} overlaps {pair.First.Path} of endpoint {pair.First.Name}{condition}; "
                + "use separate directories."
        );

    private string? CheckRole(RoleName name) =>
        roles.GetValueOrDefault(name) switch
        {
            null or { Deleting: true } => NearestName.Sentence(
                "role",
                name.Value,
                roles.Values.Where(role => !role.IsJobOnly() && !role.Deleting).Select(role => role.Name.Value)
            ),
            { Mode: RoleMode.Everywhere } => $"role {name} runs everywhere; name a node instead.",
            var role when role.IsJobOnly() => $"{name} is a job or sync; name a role or a node instead.",
            _ => null,
        };

    private string? CheckNode(SyncEndpointSpec endpoint)
    {
        var node = endpoint.Node!.Value;
        if (Nodes().FirstOrDefault(known => known.Name == node) is not { } record)
            return NearestName.Sentence("node", node.Value, Nodes().Select(known => known.Name.Value));
        if (record.Kind == NodeKind.Witness)
            return $"{node} is a witness, which runs no workers; name a member or a client machine.";
        return (
            from role in roles.Values
            from folder in Folders(role)
            where RoleDisks.Overlap(endpoint.Path, folder) && OwnersOf(role).Contains(node)
            select $"{endpoint.Path} overlaps {folder}, where role {role.Name} mounts a disk; "
                + $"use role: {role.Name} to follow the disk, or choose another directory."
        ).FirstOrDefault();
    }

    private IEnumerable<NodeRecord> Nodes() =>
        view.Nodes.Values.Select(node => node.Value).Where(node => node.Intent != NodeIntent.Evicted);

    private IEnumerable<NodeName> OwnersOf(RoleSpec role) =>
        role.PossibleOwners.IsEmpty
            ? Nodes().Where(node => node.Kind == NodeKind.Member).Select(node => node.Name)
            : role.PossibleOwners;

    private IEnumerable<NodeName> NodesOf(SyncEndpointSpec endpoint) =>
        endpoint.Node is { } node ? [node]
        : roles.TryGetValue(endpoint.Role!.Value, out var role) ? OwnersOf(role)
        : [];
}
