using System.Collections.Immutable;
using Holdfast.Contracts.Alerts;
using Holdfast.Contracts.Databases;
using Holdfast.Contracts.Nodes;
using Holdfast.Management.Alerts;
using Holdfast.Management.Link;

namespace Holdfast.Management.Databases;

internal sealed class WatchedDatabases(AgentLink agent, TimeProvider time) : IWatchedList<ReplicatedDatabase>
{
    public string Source => DatabaseSignals.Source;

    public async Task<IReadOnlyList<ReplicatedDatabase>> ListAsync(
        ClusterStatus cluster,
        CancellationToken cancellationToken
    ) =>
        cluster.Roles.Any(role => role.Health is not null)
            ? (await agent.CallAsync(ReplicatedDatabaseApi.List, cancellationToken)).Databases
            : [];

    public ImmutableArray<AlertSignal> SignalsOf(
        IReadOnlyList<ReplicatedDatabase> items,
        ClusterStatus cluster,
        List<Alert> holding
    ) => new DatabaseSignals(holding, time.GetUtcNow()).Of(items);
}
