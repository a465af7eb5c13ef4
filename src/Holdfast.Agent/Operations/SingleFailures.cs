using Holdfast.Cluster.Planning;
using Holdfast.Contracts.Nodes;

namespace Holdfast.Agent.Operations;

/// <summary>
/// What the loss of each single node would mean, for the management service, which asks every few seconds. An answer takes a run of the planner for each node: seconds of a processor with sixty nodes and two
/// thousand roles, on the node whose agent has a lease to renew. So an answer stands for ten times as long as it took, and who asks meanwhile gets it too.
/// </summary>
internal sealed class SingleFailures(TimeProvider time) : IDisposable
{
    private const int Rest = 10;
    private readonly SemaphoreSlim _one = new(1, 1);
    private (IReadOnlyList<FailureOutlook> Outlooks, long At, TimeSpan Stands)? _last;

    /// <summary>Answers from the situation, or with the last answer while that stands.</summary>
    public async Task<IReadOnlyList<FailureOutlook>> LookAsync(Func<(ClusterView View, Observations Seen)> situation, CancellationToken cancellationToken)
    {
        await _one.WaitAsync(cancellationToken);
        try
        {
            if (_last is { } last && time.GetElapsedTime(last.At) < last.Stands) return last.Outlooks;
            var begun = time.GetTimestamp();
            var (view, seen) = situation();
            var outlooks = Outlooks.Failures(view, seen, pairs: false);
            _last = (outlooks, time.GetTimestamp(), Rest * time.GetElapsedTime(begun));
            return outlooks;
        }
        finally
        {
            _one.Release();
        }
    }

    /// <inheritdoc/>
    public void Dispose() => _one.Dispose();
}
