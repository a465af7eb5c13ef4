using Holdfast.Cluster;
using Holdfast.Contracts;
using Holdfast.Contracts.Nodes;
using Holdfast.Management.Link;

namespace Holdfast.Management.Collecting;

/// <summary>The journals as this node's agent finds them.</summary>
internal sealed class AgentJournals(AgentLink agent, TimeProvider time) : IJournalSource
{
    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(15);

    /// <inheritdoc/>
    public async Task<IReadOnlyList<string>> ListNodesAsync(CancellationToken cancellationToken) =>
        [.. (await AskAsync(NodesApi.List, cancellationToken)).Select(node => node.Name)];

    /// <inheritdoc/>
    public Task<JournalPage> ReadAsync(string node, JournalPosition? after, int limit, CancellationToken cancellationToken) =>
        AskAsync(EventApi.ReadJournal.With("node", node).With("after", $"{after}").With("limit", $"{limit}"), cancellationToken);

    private async Task<T> AskAsync<T>(Contract<T> call, CancellationToken cancellationToken)
    {
        using var limit = new CancellationTokenSource(Limit, time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(limit.Token, cancellationToken);
        try
        {
            return await agent.CallAsync(call, either.Token);
        }
        catch (Exception exception) when (exception is HttpRequestException or IOException or System.Text.Json.JsonException || (exception is OperationCanceledException && !cancellationToken.IsCancellationRequested))
        {
            throw new HoldfastException(ErrorKind.Unavailable, "agent.not-running", $"The agent on this node is not responding: {exception.Message}", "Events are kept in the node journals until it responds.", exception);
        }
    }
}
