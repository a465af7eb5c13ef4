using System.Collections.Immutable;
using System.Runtime.InteropServices;
using Holdfast.Cluster.Naming;
using Holdfast.Cluster.Roles;

namespace Holdfast.Cluster.Planning;

/// <summary>The weight on each node: of roles that are there, or are going there. Follows a plan as it is made.</summary>
internal sealed class LoadMap
{
    private readonly Dictionary<NodeName, long> _loads = [];
    private readonly Dictionary<RoleName, NodeName?> _planned = []; // Only what this plan changes: where the thousands of others are, their placements say.
    private readonly LeaseJudgement _judgement;

    private LoadMap(LeaseJudgement judgement) => _judgement = judgement;

    public static LoadMap Of(ImmutableArray<RoleState> roles, LeaseJudgement judgement)
    {
        var map = new LoadMap(judgement);
        foreach (var role in roles) map.Count(Where(role, judgement), role.Weight);
        return map;
    }

    /// <summary>Returns a node's load.</summary>
    public long On(NodeName node) => _loads.GetValueOrDefault(node);

    /// <summary>Counts a role on a node, or on none, and no longer where it was.</summary>
    public void Put(RoleState role, NodeName? node)
    {
        Count(WhereIs(role), -role.Weight);
        Count(node, role.Weight);
        _planned[role.Name] = node;
    }

    /// <summary>Returns where a role is or is going; null when that is not known.</summary>
    public NodeName? WhereIs(RoleState role) => _planned.TryGetValue(role.Name, out var node) ? node : Where(role, _judgement);

    public void Remove(RoleState role) => Put(role, null);

    private void Count(NodeName? where, long weight)
    {
        if (where is { } node) CollectionsMarshal.GetValueRefOrAddDefault(_loads, node, out _) += weight;
    }

    private static NodeName? Where(RoleState role, LeaseJudgement judgement) => (role.IsWantedOnline, role.Placement.Value) switch
    {
        (false, _) or (_, { Phase: PlacementPhase.Failed }) => null,
        (_, { Phase: PlacementPhase.Assigned } placement) => judgement.FateOfOwner(placement) is null ? (placement.Migration?.IsPending() == true ? placement.Migration.Target : placement.Owner) : null,
        (_, var placement) => placement.Target,
    };
}
