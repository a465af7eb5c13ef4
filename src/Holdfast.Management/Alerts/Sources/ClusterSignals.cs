using System.Collections.Immutable;
using Holdfast.Cluster.Nodes;
using Holdfast.Cluster.Roles;
using Holdfast.Contracts.Alerts;
using Holdfast.Contracts.Nodes;

namespace Holdfast.Management.Alerts.Sources;

/// <summary>What the state of the cluster has to say: source <see cref="Source"/>.</summary>
public static class ClusterSignals
{
    /// <summary>The name of the source.</summary>
    public const string Source = "cluster";

    /// <summary>All that is wrong now.</summary>
    /// <param name="cluster">GET /v1/cluster.</param>
    /// <param name="failures">GET /v1/failures; null when nobody could tell, and then nothing is said about redundancy.</param>
    /// <param name="isBound">Whether a role can be on one node only, as its declaration says: its loss is not lost redundancy.</param>
    public static ImmutableArray<AlertSignal> Of(ClusterStatus cluster, IReadOnlyList<FailureOutlook>? failures, Func<string, bool> isBound) =>
        [.. DataSignals.Of(cluster.Roles), // The first signal about a subject is the one that is shown.
            .. Nodes(cluster), .. Roles(cluster), .. Store(cluster), .. WriteBackSignals.Of(cluster.Roles),
            .. UnitSignals.Of(cluster.Roles),
            .. ReplicatedDiskSignals.Of(cluster.ReplicatedDisks ?? []),
            .. VolumeSignals.Of(cluster.ClusterVolumes ?? []),
            .. failures is null ? [] : Redundancy(cluster, failures, isBound)];

    /// <summary>Why a role's signal has gone although the role does not run; otherwise null.</summary>
    public static AlertOutcome? OutcomeOf(AlertSignal signal, ClusterStatus cluster) =>
        signal.Trigger is not (AlertTrigger.RoleFailed or AlertTrigger.RedundancyLost)
        || cluster.Roles.FirstOrDefault(one => signal.Subject == $"role:{one.Name}") is not { } role ? null
        : role.Desired == DesiredState.Offline || cluster.Stopped ? AlertOutcome.Deleted
        : signal.Trigger == AlertTrigger.RedundancyLost && role.State != "online" ? AlertOutcome.Replaced
        : null;

    private static IEnumerable<AlertSignal> Nodes(ClusterStatus cluster)
    {
        foreach (var node in cluster.Nodes)
        {
            if (node.State is "down")
            {
                yield return new()
                {
                    Trigger = AlertTrigger.NodeDown, Subject = $"node:{node.Name}", Sentence = $"Node {node.Name} is down.",
                    Because = "Its lease expired. The node is powered off or unreachable, or its agent is not running.", Hint = $"Run 'systemctl status holdfast' and 'holdfast doctor' on the node. If it is permanently lost, run 'holdfast node evict {node.Name}'.",
                };
            }

            if (node.PowerTrouble is { } trouble)
            {
                yield return new()
                {
                    Trigger = AlertTrigger.RedundancyLost, Subject = $"power:{node.Name}", Related = [$"node:{node.Name}"], Sentence = $"The fence device of node {node.Name} {trouble}.",
                    Because = $"If {node.Name} fails, it cannot be powered off, and roles with 'fence: power' will wait for manual fencing confirmation.", Hint = $"Fix the device or its settings ('holdfast node show {node.Name}'), then test it with 'holdfast doctor'.",
                };
            }

            foreach (var problem in node.Problems ?? [])
            {
                yield return new()
                {
                    Trigger = AlertTrigger.NodeUnhealthy, Subject = $"node:{node.Name}", Sentence = $"Node {node.Name} {problem.TrimEnd('.')}.", Because = "A health check on the node failed.", Hint = "Run 'holdfast doctor' on the node.",
                };
            }
        }
    }

    private static IEnumerable<AlertSignal> Roles(ClusterStatus cluster)
    {
        foreach (var role in cluster.Roles.Where(role => role.Desired == DesiredState.Online && (role.State == "failed" || role.Blocked)))
        {
            yield return new()
            {
                Trigger = AlertTrigger.RoleFailed, Subject = $"role:{role.Name}", Related = role.Owner is { } owner ? [$"node:{owner}"] : [],
                Sentence = role.State == "failed" ? $"Role {role.Name} failed and is not running." : $"Role {role.Name} is not running and needs manual intervention.", Because = role.Reason,
                Hint = $"Run 'holdfast role explain {role.Name}', fix the cause, then run 'holdfast role start {role.Name}'.",
            };
        }
    }

    private static IEnumerable<AlertSignal> Store(ClusterStatus cluster) =>
        cluster.Store == "no-quorum" ? [StoreUnreachable(cluster.Warnings.FirstOrDefault() ?? "Too few voters are reachable for quorum.")] : [];

    internal static AlertSignal StoreUnreachable(string because) => new()
    {
        Trigger = AlertTrigger.StoreUnreachable, Subject = "cluster", Sentence = "The cluster store is unreachable.", Because = because,
        Hint = "Bring a voter back online to restore quorum. Roles cannot fail over until then.",
    };

    /// <summary>What could not be lost now without losing more than it.</summary>
    internal static IEnumerable<AlertSignal> Redundancy(ClusterStatus cluster, IReadOnlyList<FailureOutlook> failures, Func<string, bool> isBound)
    {
        if (cluster.Nodes.Count(node => node.Kind == NodeKind.Member) < 2) yield break; // A cluster of one has none to lose.
        var single = failures.Where(failure => failure.Down.Count == 1).ToList();
        if (single.Where(failure => failure.Store == "no-quorum").SelectMany(failure => failure.Down).ToList() is { Count: > 0 } fatal)
        {
            yield return new()
            {
                Trigger = AlertTrigger.RedundancyLost, Subject = "cluster", Sentence = $"The loss of {Or(fatal)} would stop the cluster.", Because = cluster.Nodes.Where(node => node is { Voter: true, State: not "up" }).Select(node => node.Name).ToList() is { Count: > 0 } down
                    ? $"{string.Join(", ", down)} {(down.Count == 1 ? "is" : "are")} down; one more voter failure would lose quorum."
                    : cluster.Nodes.FirstOrDefault(node => node.VoterProblem is not null) is { } failed
                    ? $"The etcd member of node {failed.Name} {failed.VoterProblem}."
                    : "The remaining voters would not have quorum.",
                Hint = cluster.Quorum?.Advice
                    ?? "Start the nodes that are down, or add a node or a witness ('holdfast node join --witness').",
            };
        }

        // Who has to be asked for their word is a second place all the same.
        var offline = single.SelectMany(failure => failure.Offline.Except(failure.NeedsWord).Where(role => !isBound(role)).Select(role => (Role: role, Node: failure.Down[0]))).GroupBy(loss => loss.Role);
        foreach (var role in offline.Where(role => cluster.Roles.Any(known => known.Name == role.Key && known.State == "online")))
        {
            var nodes = role.Select(loss => loss.Node).ToList();
            yield return new()
            {
                Trigger = AlertTrigger.RedundancyLost, Subject = $"role:{role.Key}", Related = [.. nodes.Select(node => $"node:{node}")], Sentence = $"Role {role.Key} has no failover target if {Or(nodes)} fails.",
                Because = "No other possible owner is available.", Hint = $"Run 'holdfast role standby {role.Key}' to see why each node is not eligible.",
            };
        }

        foreach (var role in single.SelectMany(failure => failure.WritesBlocked).Distinct())
        {
            var nodes = single.Where(failure => failure.WritesBlocked.Contains(role)).Select(failure => failure.Down[0]).ToList();
            yield return new()
            {
                Trigger = AlertTrigger.RedundancyLost,
                Subject = $"role:{role}",
                Related = [.. nodes.Select(node => $"node:{node}")],
                Sentence = $"Database {role} would block writes if {Or(nodes)} fails.",
                Because = "No standby would be left, and commits wait for one (on-standby-loss: block).",
                Hint = $"Add a member, or fix the standbys that 'holdfast database status {role}' reports.",
            };
        }
    }

    private static string Or(List<string> names) => names.Count == 1 ? names[0] : $"{string.Join(", ", names[..^1])} or {names[^1]}";
}
