using System.Runtime.CompilerServices;
using Holdfast.Contracts.Client;
using Holdfast.Contracts.Nodes;
using Holdfast.Store.Registry;

namespace Holdfast.Agent.Status;

/// <summary>Reads the cluster's status for one watcher, whenever it may have changed.</summary>
/// <param name="readAsync">Asks etcd and the disk once, and returns what builds statuses from their answers.</param>
/// <param name="standing">What this node knows of the store and the leases. It is compared each second.</param>
internal sealed class StatusWatch(
    ClusterFeed feed,
    Func<CancellationToken, Task<Func<StatusScope, Task<ClusterStatus>>>> readAsync,
    Func<object> standing,
    TimeProvider time
)
{
    // etcd's leader and voters, free space and clocks change without a commit.
    private static readonly TimeSpan CalmInterval = TimeSpan.FromSeconds(4);
    private static readonly TimeSpan StandingInterval = TimeSpan.FromSeconds(1);

    // The planner's reasons follow a commit by a moment, and one change is often followed by another.
    private static readonly TimeSpan Settling = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan SettlingInterval = TimeSpan.FromMilliseconds(500);

    private readonly StatusMemory _whole = new();
    private readonly StatusMemory _outline = new();

    /// <summary>Yields after every reading. The status is null if it is unchanged.</summary>
    public async IAsyncEnumerable<(ClusterStatus? Status, long News)> FollowAsync(
        [EnumeratorCancellation] CancellationToken cancellationToken
    )
    {
        var (news, changedAt, isCalm) = (0L, 0L, false);
        while (true)
        {
            var (state, stood, begun) = (feed.Current, standing(), time.GetTimestamp());
            var hasNews = news != (state?.News ?? 0);
            var status = await ReadChangeAsync(isCalm && !hasNews, cancellationToken);
            if (status is not null || hasNews)
                (news, changedAt) = (state?.News ?? 0, time.GetTimestamp());
            yield return (status, news);

            // A report on thousands of roles is slow.
            var rest = PollPace.After(time.GetElapsedTime(begun), TimeSpan.Zero, longest: TimeSpan.FromSeconds(1));
            var (ended, isSettling) = (time.GetTimestamp(), time.GetElapsedTime(changedAt) < Settling);
            isCalm = true;
            for (var waited = TimeSpan.Zero; isCalm && waited < CalmInterval; waited += StandingInterval)
            {
                await feed.WaitForNewsAsync(state, isSettling ? SettlingInterval : StandingInterval, cancellationToken);
                isCalm = !isSettling && feed.Current?.News == state?.News && standing().Equals(stood);
            }

            if (rest - time.GetElapsedTime(ended) is { Ticks: > 0 } left)
                await Task.Delay(left, time, cancellationToken);
        }
    }

    // Without a commit, the jobs can change only if something else does, so their number does not matter at rest.
    private async Task<ClusterStatus?> ReadChangeAsync(bool isCalm, CancellationToken cancellationToken)
    {
        var buildAsync = await readAsync(cancellationToken);
        if (!isCalm)
            _outline.Forget();
        else if (!_outline.Update(await buildAsync(StatusScope.Outline)))
            return null;
        var status = await buildAsync(StatusScope.Whole);
        return _whole.Update(status) ? status : null;
    }
}
