using System.Collections.Concurrent;
using Holdfast.Agent.Operations;
using Holdfast.Cluster.Naming;
using Holdfast.Cluster.Nodes;
using Holdfast.Cluster.Planning;
using Holdfast.Cluster.Roles;
using Holdfast.Cluster.Syncs;
using Holdfast.Contracts.Helpers.Syncs;
using Holdfast.Store;
using Holdfast.Store.Registry;

namespace Holdfast.Agent.Syncs;

/// <summary>Runs tests and previews. Each has temporary workers, which connect like those of a real sync.</summary>
internal sealed class SyncTrials(SyncContext node, ClusterOperations cluster, WorkerClient workers)
{
    private const int MaxTrials = 8;

    private static readonly TimeSpan StartLimit = TimeSpan.FromSeconds(45);

    private readonly ConcurrentDictionary<string, byte> _awaited = new(StringComparer.Ordinal);

    /// <summary>Set when a trial has ended, so that its records are removed.</summary>
    public RecurringSignal Ended { get; } = new();

    public bool IsAwaited(string id) => _awaited.ContainsKey(id);

    public async Task<SyncReply> RunAsync(RoleSpec role, SyncOperation operation, CancellationToken cancellationToken)
    {
        var view = cluster.Situation().View;
        if (view.SyncTrials.Count >= MaxTrials)
        {
            throw new HoldfastException(
                ErrorKind.Conflict,
                "sync.busy",
                $"{MaxTrials} sync tests and previews are already running.",
                "Try again when one has finished."
            );
        }

        var id = $"{SyncInstance.TrialPrefix}{Guid.NewGuid():N}";
        var incarnation = view.Leases.GetValueOrDefault(node.Name).Value?.Incarnation ?? 0;
        var trial = new TrialRecord(role.Name, role.Sync!, ChooseNode(view, role), node.Name, incarnation);
        _awaited[id] = 0;
        try
        {
            var key = RegistryKeys.SyncTrials + id;
            var outcome = await node.Registry.PutAsync(
                key,
                trial,
                RegistryJson.Default.TrialRecord,
                0,
                cancellationToken
            );
            if (outcome is CommitOutcome.Unknown unknown)
                throw new StoreUnavailableException($"The cluster store did not answer: {unknown.Reason}");
            await node.Feed.SeeAsync(outcome, judged: null, cancellationToken);
            var sync = await WaitForWorkersAsync(id, trial.SessionNode, cancellationToken);
            foreach (var endpoint in operation == SyncOperation.Preview ? sync.Spec.Endpoints : [])
                SyncOperations.RequireAvailable(sync, endpoint);
            return await workers.SendAsync(trial.SessionNode, id, new(operation, Limit: 1000), cancellationToken);
        }
        finally
        {
            _awaited.TryRemove(id, out _);
            Ended.Set();
        }
    }

    /// <summary>Prefers the real session's node, so that the same network paths are tested.</summary>
    private NodeName ChooseNode(ClusterView view, RoleSpec role)
    {
        var members = view.Nodes.Values.Select(known => known.Value).Where(known => known.Kind == NodeKind.Member);
        var allowed = role.PossibleOwners.IsEmpty ? [.. members.Select(member => member.Name)] : role.PossibleOwners;
        var owner = view.Placements.GetValueOrDefault(role.Affinity.FirstOrDefault()?.Role ?? role.Name).Value?.Owner;
        IEnumerable<NodeName> candidates = [owner ?? node.Name, .. role.PreferredOwners, node.Name, .. allowed];
        return candidates
            .Where(name => allowed.Contains(name) && view.IsThere(name))
            .Select(name => (NodeName?)name)
            .FirstOrDefault()
            ?? throw new HoldfastException(
                ErrorKind.Unavailable,
                "sync.not-running",
                $"No node that may run sync {role.Name} is up: {string.Join(", ", allowed)}.",
                "Start one of them, or change the sync's placement."
            );
    }

    /// <summary>Waits for the session, and for each endpoint to be ready or known to be unavailable.</summary>
    private async Task<SyncInstance> WaitForWorkersAsync(
        string id,
        NodeName session,
        CancellationToken cancellationToken
    )
    {
        var begun = node.Time.GetTimestamp();
        while (true)
        {
            var state = node.Feed.Current!;
            var sync = SyncInstance.FindActive(state.View, id);
            var left = StartLimit - node.Time.GetElapsedTime(begun);
            var isLate = left <= TimeSpan.Zero;
            if (sync?.LiveSession is not null && (isLate || !sync.Spec.Endpoints.Select(sync.Locate).Any(IsStarting)))
                return sync;
            if (sync is null || isLate)
            {
                throw new HoldfastException(
                    ErrorKind.Unavailable,
                    "sync.not-running",
                    $"The session for the test or preview did not start on {session}.",
                    "See log/sync_trials.log in that node's state directory."
                );
            }

            await node.Feed.WaitForNewsAsync(state, left, cancellationToken);
        }

        static bool IsStarting(EndpointLocation location) => location is { MayRun: true, Worker: null };
    }
}
