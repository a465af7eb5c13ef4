using Holdfast.Agent.Events;
using Holdfast.Cluster.Naming;
using Holdfast.Cluster.Nodes;
using Holdfast.Store.Registry;

namespace Holdfast.Agent.Resources.MountPoints;

/// <summary>
/// Keeps this node's mount points locked, and reports files in them. It needs no lease, and no start waits for it.
/// </summary>
/// <param name="hasLeft">Whether this node is out of its cluster, which its last view may not show.</param>
internal sealed class MountPointMonitor(
    NodeName node,
    ClusterFeed feed,
    MountPointLocks locks,
    Func<ServiceProblem[], CancellationToken, Task> publish,
    Func<bool> hasLeft,
    EventJournal journal,
    TimeProvider time
)
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(10);

    private List<string> _errors = [];

    public async Task RunAsync(CancellationToken cancellationToken)
    {
        while (true)
        {
            var state = feed.Current;
            var wanted = WantedIn(state);
            await ReconcileAsync(state, wanted, cancellationToken);

            var since = time.GetTimestamp();
            while (
                Interval - time.GetElapsedTime(since) is { Ticks: > 0 } rest && wanted.SequenceEqual(WantedIn(state))
            )
            {
                await feed.WaitForNewsAsync(state, rest, cancellationToken);
                cancellationToken.ThrowIfCancellationRequested();
                state = feed.Current;
            }
        }
    }

    private List<(RoleName Role, string Path)> WantedIn(FeedState? state) =>
        state is null || hasLeft() ? [] : MountPointRules.Of(state.View, node);

    private async Task ReconcileAsync(
        FeedState? state,
        List<(RoleName Role, string Path)> wanted,
        CancellationToken cancellationToken
    )
    {
        // A role or node that cannot be read may still need its locks.
        var isComplete =
            hasLeft() || state?.View.Unreadable.Values.All(record => record is { Role: null, Node: null }) == true;

        // Storage can hang, and the agent's end must not wait for it.
        var paths = wanted.Select(one => one.Path).Distinct();
        var findings = await Task.Run(() => locks.Reconcile(paths, isComplete), cancellationToken)
            .WaitAsync(cancellationToken);

        List<string> errors =
        [
            .. from finding in findings
            where finding.Error is not null
            select $"Mount point {finding.Path} on node {node} {finding.Error}.",
        ];
        foreach (var error in errors.Except(_errors))
            journal.Add("mount-point.problem", error);
        _errors = errors;

        if (state is null || hasLeft())
            return;
        var problems =
            from mount in wanted
            join finding in findings on mount.Path equals finding.Path
            where finding.Error is null
            select MountPointRules.Describe(mount.Role, node, finding);
        await publish([.. problems], cancellationToken);
    }
}
