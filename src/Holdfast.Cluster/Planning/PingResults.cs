using Holdfast.Cluster.Leases;
using Holdfast.Cluster.Naming;
using Holdfast.Cluster.Nodes;
using Holdfast.Cluster.Roles;

namespace Holdfast.Cluster.Planning;

/// <summary>Reads the nodes' ping results from a view.</summary>
public static class PingResults
{
    /// <summary>The key of an <c>ip-address</c> resource that lists its ping targets.</summary>
    public const string Key = "ping";

    /// <summary>The type of the resources that can have ping targets.</summary>
    public const string ResourceType = "ip-address";

    /// <summary>Whether a role has ping targets.</summary>
    public static bool HasPingTargets(this RoleSpec role) =>
        role.Resources.Any(resource => resource.Type == ResourceType && resource.Properties.ContainsKey(Key));

    /// <summary>Returns a node's current results; none if its live incarnation has not reported any.</summary>
    public static IReadOnlyList<RoleReachability> PingResultsOf(this ClusterView view, NodeName node) =>
        view.Reachability.TryGetValue(node, out var record)
        && view.Leases.GetValueOrDefault(node).Value is { State: LeaseState.Live } lease
        && lease.Incarnation == record.Value.Incarnation
            ? record.Value.Roles
            : [];

    /// <summary>Returns a node's current result for a role; null if it has none.</summary>
    public static RoleReachability? PingResultOf(this ClusterView view, NodeName node, RoleName role) =>
        view.Reachability.IsEmpty ? null : view.PingResultsOf(node).FirstOrDefault(result => result.Role == role);

    /// <summary>Describes a result with unreached targets, as the end of a sentence that starts with the node.</summary>
    public static string Describe(this RoleReachability result) =>
        $"cannot reach {string.Join(", ", result.Unreached)} (ping for role {result.Role})";
}
