using System.Text.Json;
using Holdfast.Agent.Peers;
using Holdfast.Cluster.Naming;
using Holdfast.Cluster.Nodes;
using Holdfast.Cluster.Planning;
using Holdfast.Cluster.Roles;

namespace Holdfast.Agent.LogQueries;

/// <summary>Asks nodes for their logs. A node that does not answer becomes a gap, not an error.</summary>
internal sealed class ClusterLogs(
    NodeName self,
    LocalLogs local,
    PeerClient? peers,
    Func<ClusterView?> view,
    TimeProvider time
)
{
    public const string PeerPath = "v1/peer/logs";

    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(10);

    // For a status, which must stay quick, and for a node without a lease, which is probably off.
    private static readonly TimeSpan ShortLimit = TimeSpan.FromSeconds(3);

    public IEnumerable<NodeRecord> Nodes =>
        view()?.Nodes.Values.Select(node => node.Value).Where(node => node.Intent != NodeIntent.Evicted) ?? [];

    /// <summary>Asks one node, or every node on which the role can have run.</summary>
    public async Task<LogExcerpt[]> AskAsync(LogQuery query, NodeName? only, CancellationToken cancellationToken)
    {
        if (only is { } one)
            return [await AskNodeAsync(one, query, cancellationToken)];
        if (view() is not { } current)
        {
            var alone = $"Node {self} has not reached the cluster store, so the logs of other nodes are missing.";
            return [await AskNodeAsync(self, query, cancellationToken), LogExcerpt.Gap(self.Value, alone)];
        }

        var role = current.Roles.GetValueOrDefault(new(query.Role!)).Value;
        var nodes = Nodes.Where(node => node.Kind == NodeKind.Member || IsNamedBy(role, node.Name));
        return await Task.WhenAll(nodes.Select(node => AskNodeAsync(node.Name, query, cancellationToken)));
    }

    public async Task<LogExcerpt> AskNodeAsync(NodeName node, LogQuery query, CancellationToken cancellationToken)
    {
        var isBrief = query.OfFailure || (node != self && view()?.IsThere(node) != true);
        using var limit = new CancellationTokenSource(isBrief ? ShortLimit : Limit, time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(limit.Token, cancellationToken);
        try
        {
            if (node == self)
                return await local.ReadAsync(query, either.Token);
            if (peers is null || Nodes.FirstOrDefault(other => other.Name == node) is not { } record)
                return Gap("It is no longer in the cluster.");
            var answer = await peers.PostForBytesAsync(record, PeerPath, query, LogJson.Default.LogQuery, either.Token);
            return JsonSerializer.Deserialize(answer, LogJson.Default.LogExcerpt)!;
        }
        catch (Exception error)
            when (error is OperationCanceledException or { InnerException: OperationCanceledException }
                && !cancellationToken.IsCancellationRequested
            )
        {
            return Gap("The node did not respond in time.");
        }
        catch (Exception error)
            when (error
                    is HoldfastException
                        or IOException
                        or UnauthorizedAccessException
                        or HttpRequestException
                        or JsonException
            )
        {
            return Gap(error.Message);
        }

        LogExcerpt Gap(string reason) => LogExcerpt.Gap(node.Value, $"The log of node {node} is missing. {reason}");
    }

    private static bool IsNamedBy(RoleSpec? role, NodeName node) =>
        role is not null
        && (role.PossibleOwners.Contains(node) || role.Sync?.Endpoints.Any(endpoint => endpoint.Node == node) == true);
}
