using System.Collections.Immutable;
using Holdfast.Agent.Events;
using Holdfast.Agent.Leases;
using Holdfast.Agent.Resources.Addresses;
using Holdfast.Cluster.Naming;
using Holdfast.Cluster.Nodes;
using Holdfast.Cluster.Planning;
using Holdfast.Cluster.Roles;
using Holdfast.Store;
using Holdfast.Store.Registry;

namespace Holdfast.Agent.Health;

/// <summary>Pings the targets of every role that this node could own, and stores the results for the planner.</summary>
internal sealed class ReachabilityMonitor(
    NodeName node,
    ClusterRegistry registry,
    ClusterFeed feed,
    LeaseKeeper keeper,
    TimeProvider time,
    EventJournal journal
)
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);

    /// <summary>Runs until cancelled.</summary>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        var tracker = new ReachabilityTracker(node);
        while (true)
        {
            var state = feed.Current;
            List<RoleSpec> roles = state is null ? [] : [.. RolesToCheck(state.View)];
            if (state is null || (roles.Count == 0 && state.View.PingResultsOf(node).Count == 0))
            {
                tracker = new(node);
                await feed.WaitForNewsAsync(state, cancellationToken);
                continue;
            }

            var pause = Task.Delay(Interval, time, cancellationToken);
            var answers = await Task.WhenAll(
                roles
                    .SelectMany(PingTarget.Of)
                    .Distinct()
                    .Select(async target => KeyValuePair.Create(target, await target.PingAsync(cancellationToken)))
            );
            var view = feed.Current!.View;
            var results = tracker.Record(view, roles, answers.ToDictionary());
            if (keeper.Holds)
                await PublishAsync(view, results, cancellationToken);
            await pause;
        }
    }

    private static byte[] Encode(NodeReachability record) =>
        RegistryJson.Encode(record, RegistryJson.Default.NodeReachability).ToArray();

    private IEnumerable<RoleSpec> RolesToCheck(ClusterView view) =>
        from stored in view.Roles.Values
        let role = stored.Value
        where role.HasPingTargets() && view.MayOwn(role, node)
        select role;

    private async Task PublishAsync(
        ClusterView view,
        ImmutableArray<RoleReachability> results,
        CancellationToken cancellationToken
    )
    {
        var record = new NodeReachability(keeper.Standing.Incarnation, results);
        if (view.Reachability.TryGetValue(node, out var stored) && Encode(stored.Value).SequenceEqual(Encode(record)))
            return;
        try
        {
            var key = RegistryKeys.Reachability + node.Value;
            var revision = view.Unreadable.GetValueOrDefault(key)?.Revision ?? stored.Revision;
            var type = RegistryJson.Default.NodeReachability;
            if (await registry.PutAsync(key, record, type, revision, cancellationToken) is not CommitOutcome.Committed)
                return;
        }
        catch (StoreUnavailableException)
        {
            return; // The next round tries again.
        }

        foreach (var result in results)
        {
            var (before, role) = (view.PingResultOf(node, result.Role)?.Unreached ?? [], result.Role.Value);
            if (before.SequenceEqual(result.Unreached))
                continue;
            if (result.Unreached.IsEmpty)
                journal.Add("node.ping-restored", $"Node {node} reaches all ping targets of role {role} again.", role);
            else
                journal.Add("node.ping-failed", $"Node {node} {result.Describe()}.", role);
        }
    }
}
