using Holdfast.Cluster;
using Holdfast.Contracts;
using Holdfast.Contracts.Nodes;
using Holdfast.Management.Link;

namespace Holdfast.Management.Collecting;

/// <summary>The journals as this node's agent finds them.</summary>
internal sealed class AgentJournals(AgentLink agent, Hosting.ClusterFollower follower, TimeProvider time)
    : IJournalSource
{
    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(15);

    /// <inheritdoc/>
    public Task<IReadOnlyList<string>> ListNodesAsync(CancellationToken cancellationToken) =>
        Task.FromResult<IReadOnlyList<string>>([.. (follower.Status?.Nodes ?? []).Select(node => node.Name)]);

    /// <inheritdoc/>
    public Task<JournalPage> ReadAsync(string node, JournalPosition? after, int limit, CancellationToken cancellationToken) =>
        AskAsync(From(node, after).With("limit", $"{limit}"), Limit, cancellationToken);

    /// <inheritdoc/>
    public Task WaitAsync(string node, JournalPosition after, CancellationToken cancellationToken) => AskAsync(
        From(node, after).With("limit", "1").With("wait", true), Limit + EventApi.LongestWait, cancellationToken);

    private static Contract<JournalPage> From(string node, JournalPosition? after) =>
        EventApi.ReadJournal.With("node", node).With("after", $"{after}");

    private async Task<T> AskAsync<T>(Contract<T> call, TimeSpan within, CancellationToken cancellationToken)
    {
        using var limit = new CancellationTokenSource(within, time);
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
