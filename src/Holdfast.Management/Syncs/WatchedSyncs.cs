using System.Collections.Immutable;
using Holdfast.Contracts.Alerts;
using Holdfast.Contracts.Nodes;
using Holdfast.Contracts.Syncs;
using Holdfast.Management.Alerts;
using Holdfast.Management.Link;

namespace Holdfast.Management.Syncs;

internal sealed class WatchedSyncs(AgentLink agent, TimeProvider time) : IWatchedList<SyncInfo>
{
    public string Source => SyncSignals.Source;

    public async Task<IReadOnlyList<SyncInfo>> ListAsync(ClusterStatus cluster, CancellationToken cancellationToken) =>
        cluster.Syncs.Count == 0 ? [] : (await agent.CallAsync(SyncApi.List, cancellationToken)).Syncs;

    public ImmutableArray<AlertSignal> SignalsOf(
        IReadOnlyList<SyncInfo> items,
        ClusterStatus cluster,
        List<Alert> holding
    )
    {
        var up = cluster.Nodes.Where(node => node.State == "up").Select(node => node.Name).ToHashSet();
        return new SyncSignals(up, holding.ConvertAll(alert => alert.Signal), time.GetUtcNow()).Of(items);
    }
}
