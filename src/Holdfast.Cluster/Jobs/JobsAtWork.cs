using Holdfast.Cluster.Naming;
using Holdfast.Cluster.Planning;
using Holdfast.Cluster.Syncs;

namespace Holdfast.Cluster.Jobs;

/// <summary>Which jobs have a run at work, and where: a glance, for whoever waits and for who chooses a node. Who may begin is decided by the cap's record when it does.</summary>
public static class JobsAtWork
{
    /// <summary>Every one of them that takes a slot.</summary>
    public static IEnumerable<(RoleName Job, NodeName Node)> In(ClusterView view)
    {
        foreach (var ledger in view.Ledgers.Values)
        {
            if (ledger.Value.Open is { State: JobState.Running, Attempt: { } attempt }
                && view.Placements.TryGetValue(ledger.Value.Job, out var placement) && !placement.Value.IsFree && placement.Value.Epoch == attempt.Epoch
                && !view.IsMonitor(ledger.Value.Job))
                yield return (ledger.Value.Job, attempt.Node);
        }
    }

    /// <summary>Whether a node has as many at work as its settings let it have.</summary>
    public static bool IsFull(ClusterView view, NodeName node) => view.SettingsOf(node).Jobs is { } most && In(view).Count(work => work.Node == node) >= most;
}
