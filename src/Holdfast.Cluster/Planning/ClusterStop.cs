using Holdfast.Cluster.Leases;
using Holdfast.Cluster.Naming;

namespace Holdfast.Cluster.Planning;

/// <summary>The two conditions under which all roles are stopped cleanly (ADR 58).</summary>
public static class ClusterStop
{
    // Longer than a shutdown may take. A node that has been off for longer is simply down.
    private static readonly TimeSpan ShutdownWindow = TimeSpan.FromMinutes(2);
    private static readonly TimeSpan MemberExitTime = TimeSpan.FromSeconds(10);

    /// <summary>Gets the role that <c>cluster stop</c> leaves running, so that the console can start the cluster.</summary>
    public static RoleName ExemptRole { get; } = new("management");

    /// <summary>Whether <c>cluster stop</c> keeps the role offline.</summary>
    public static bool Covers(ClusterView view, RoleName role) =>
        view.Settings is { Stopped: true } && role != ExemptRole;

    /// <summary>Whether voters are shutting down without which the cluster store has no quorum.</summary>
    public static bool IsQuorumEnding(ClusterView view, Observations seen)
    {
        List<NodeName> stopping =
        [
            .. from node in view.Nodes.Values
            where
                node.Value is { Voter: true, StoppingSince: { } since }
                && (seen.Wall - since).Duration() < ShutdownWindow
                && !HasLeft(view, seen, node.Value.Name)
            select node.Value.Name,
        ];
        return stopping.Count > 0 && !StoreQuorum.Of(view, stopping).Holds;
    }

    // Its etcd member is gone by now. If a plan still commits, voters without a lease are keeping the quorum.
    private static bool HasLeft(ClusterView view, Observations seen, NodeName node) =>
        view.Leases.TryGetValue(node, out var lease)
        && lease.Value.State == LeaseState.Ended
        && seen.Leases.TryGetValue(node, out var ended)
        && seen.Now.ObservedSince(ended.FirstSeen) >= MemberExitTime;
}
