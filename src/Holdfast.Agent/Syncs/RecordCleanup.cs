using Holdfast.Cluster.Naming;
using Holdfast.Cluster.Planning;
using Holdfast.Cluster.Syncs;
using Holdfast.Store;
using Holdfast.Store.Registry;

namespace Holdfast.Agent.Syncs;

/// <summary>Removes the records of deleted syncs, removed endpoints and finished trials.</summary>
internal static class RecordCleanup
{
    private const int MaxAtOnce = 100;

    public static async Task RunAsync(SyncContext node, SyncTrials trials, CancellationToken cancellationToken)
    {
        while (true)
        {
            var (state, ended) = (node.Feed.Current, trials.Ended.Next);
            var obsolete = state is null ? [] : Find(state.View, node.Name, trials.IsAwaited).Take(MaxAtOnce).ToList();
            if (obsolete.Count > 0)
            {
                var deletions = obsolete.Select(record => new StoreWrite(record.Key, null));
                await node.Registry.Store.CommitAsync(new([.. obsolete], [.. deletions]), cancellationToken);
            }

            var pause = obsolete.Count > 0 ? TimeSpan.FromSeconds(1) : WorkerHost.Idle;
            await node.Feed.WaitForNewsAsync(state, pause, cancellationToken, ended);
        }
    }

    /// <summary>The obsolete records that this node removes: its own, and those of nodes that are down.</summary>
    public static IEnumerable<StoreCondition> Find(ClusterView view, NodeName self, Func<string, bool> isAwaited)
    {
        foreach (var (id, (trial, revision)) in view.SyncTrials)
        {
            var isOrphan =
                !view.IsThere(trial.Requester) || view.Leases[trial.Requester].Value.Incarnation != trial.Incarnation;
            if (trial.Requester == self ? !isAwaited(id) : isOrphan)
                yield return new(RegistryKeys.SyncTrials + id, revision);
        }

        // An unreadable role may be a sync whose brake is held.
        if (!view.Unreadable.IsEmpty)
            yield break;
        foreach (var (id, (session, revision)) in view.SyncSessions)
        {
            if (IsResponsible(session.Node) && SpecOf(id) is null)
                yield return new(RegistryKeys.SyncSessions + id, revision);
        }

        foreach (var (id, (endpoint, revision)) in view.SyncEndpoints)
        {
            if (
                IsResponsible(endpoint.Node)
                && id.Split('.') is [var sync, var name]
                && SpecOf(sync)?.Endpoints.Any(known => known.Name == name) != true
            )
                yield return new(RegistryKeys.SyncEndpoints + id, revision);
        }

        bool IsResponsible(NodeName writer) => writer == self || !view.IsThere(writer);

        SyncSpec? SpecOf(string id) =>
            EntityName.IsValid(id)
                ? view.Roles.GetValueOrDefault(new RoleName(id)).Value?.Sync
                : view.SyncTrials.GetValueOrDefault(id).Value?.Spec;
    }
}
