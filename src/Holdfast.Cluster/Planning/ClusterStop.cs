using Holdfast.Cluster.Naming;

namespace Holdfast.Cluster.Planning;

/// <summary>The two conditions under which all roles are stopped cleanly (ADR 58).</summary>
public static class ClusterStop
{
    // Longer than a shutdown may take. A node that has been off for longer is simply down.
    private static readonly TimeSpan ShutdownWindow = TimeSpan.FromMinutes(2);

    /// <summary>Gets the role that <c>cluster stop</c> leaves running, so that the console can start the cluster.</summary>
    public static RoleName ExemptRole { get; } = new("management");

    /// <summary>Whether <c>cluster stop</c> keeps the role offline.</summary>
    public static bool Covers(ClusterView view, RoleName role) =>
        view.Settings is { Stopped: true } && role != ExemptRole;

    /// <summary>Whether voters are shutting down without which the cluster store has no quorum.</summary>
    public static bool IsQuorumEnding(ClusterView view, DateTimeOffset now)
    {
        List<NodeName> stopping =
        [
            .. from node in view.Nodes.Values
            where node.Value is { Voter: true, StoppingSince: { } since } && (now - since).Duration() < ShutdownWindow
            select node.Value.Name,
        ];
        return stopping.Count > 0 && !StoreQuorum.Of(view, stopping).Holds;
    }
}
