using Holdfast.Agent.Leases;
using Holdfast.Agent.Operations;
using Holdfast.Cluster;
using Holdfast.Cluster.Naming;
using Holdfast.Cluster.Nodes;
using Holdfast.Cluster.Planning;
using Holdfast.Cluster.Roles;
using Holdfast.Leash.Protocol;
using Holdfast.Store.Registry;
using Microsoft.Extensions.Logging;

namespace Holdfast.Agent.Roles;

/// <summary>
/// The orderly shutdown of a node: moves the roles that can move, stops the others cleanly, and ends the lease so
/// that no node waits for it (ADR 58). The three limits add up to less than the leash's <c>--stop-time</c>.
/// </summary>
internal sealed partial class NodeShutdown(
    NodeName node,
    ClusterOperations operations,
    ClusterFeed feed,
    LeaseKeeper keeper,
    RoleRunner runner,
    TimeProvider time,
    ILogger logger
)
{
    private static readonly TimeSpan MarkLimit = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan DrainLimit = TimeSpan.FromSeconds(45);
    private static readonly TimeSpan StopLimit = TimeSpan.FromSeconds(45);
    private static readonly TimeSpan EndLeaseLimit = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(100);

    /// <param name="hasPeers">Whether the store can have other nodes to hand roles to.</param>
    public async Task RunAsync(bool hasPeers)
    {
        if (hasPeers && CanCommit)
            await TryAsync("hand over every role", DrainLimit, DrainAsync);
        if (keeper.RolesMayRun)
            await TryAsync("stop every role cleanly", StopLimit, limit => runner.StopAllAsync().WaitAsync(limit));
        await TryAsync("end the lease", EndLeaseLimit, keeper.EndCleanAsync);
    }

    private bool CanCommit => keeper.Holds && feed.Trouble is null;

    private async Task DrainAsync(CancellationToken cancellationToken)
    {
        // If the store has just been lost, the rest of the lease is needed for a clean stop.
        using var marking = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        marking.CancelAfter(MarkLimit);
        await operations.UpdateNodeAsync(node, MarkStopping, marking.Token);
        while (keeper.Holds && HasWorkLeft())
            await feed.WaitForChangeAsync(feed.Current, PollInterval, cancellationToken);
    }

    private NodeRecord MarkStopping(NodeRecord record)
    {
        if (record.Voter && operations.Format >= 2)
            record = record with { StoppingSince = time.GetUtcNow() };
        return record.Intent == NodeIntent.Active
            ? record with
            {
                Intent = NodeIntent.Draining,
                ShuttingDown = true,
            }
            : record;
    }

    private bool HasWorkLeft()
    {
        var (view, seen) = operations.Situation();
        var owned = view.Placements.Values.Select(placement => placement.Value).Where(placement => !placement.IsFree);

        // The other nodes need this node's vote to keep their leases while their roles stop.
        if (ClusterStop.IsQuorumEnding(view, seen))
            return owned.Any(placement => placement.Owner is { } owner && Planner.IsUp(view, seen, owner));

        return runner.Count > 0
            && operations.FindNode(node).Value.Intent == NodeIntent.Draining
            && owned.Any(placement => placement.Owner == node && WillLeave(view, seen, placement.Role));
    }

    private static bool WillLeave(ClusterView view, Observations seen, RoleName name) =>
        view.TryFindRole(name, out var role, out _)
        && MaintenanceMode.Of(view, role, seen.Wall) is null
        && (role.Mode == RoleMode.Everywhere || Planner.Candidates(view, seen, name).Any(other => other.Eligible));

    private async Task TryAsync(string step, TimeSpan limit, Func<CancellationToken, Task> action)
    {
        using var timeout = new CancellationTokenSource(limit, time);
        try
        {
            await action(timeout.Token);
        }
        catch (Exception error) when (error is OperationCanceledException or HoldfastException or LeashRefusedException)
        {
            LogIncomplete(logger, step, timeout.IsCancellationRequested ? "timed out" : error.Message);
        }
    }

    [LoggerMessage(2401, LogLevel.Warning, "The shutdown could not {Step}: {Reason}")]
    private static partial void LogIncomplete(ILogger logger, string step, string reason);
}
