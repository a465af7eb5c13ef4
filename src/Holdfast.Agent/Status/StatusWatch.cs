using System.Buffers;
using System.Runtime.CompilerServices;
using System.Text.Json;
using Holdfast.Contracts.Client;
using Holdfast.Contracts.Nodes;
using Holdfast.Store.Registry;

namespace Holdfast.Agent.Status;

/// <summary>Reads the cluster's status for one watcher, whenever it may have changed.</summary>
/// <param name="standing">What this node knows of the store and the leases. It is compared each second.</param>
internal sealed class StatusWatch(
    ClusterFeed feed,
    Func<CancellationToken, Task<ClusterStatus>> readAsync,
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

    private ArrayBufferWriter<byte> _shown = new();
    private ArrayBufferWriter<byte> _spare = new();

    /// <summary>Yields after every reading. The status is null if it is unchanged.</summary>
    public async IAsyncEnumerable<(ClusterStatus? Status, long News)> FollowAsync(
        [EnumeratorCancellation] CancellationToken cancellationToken
    )
    {
        var (news, changedAt) = (0L, 0L);
        while (true)
        {
            var (state, stood, begun) = (feed.Current, standing(), time.GetTimestamp());
            var status = await readAsync(cancellationToken);
            var isChanged = Remember(status);
            if (isChanged || news != state?.News)
                (news, changedAt) = (state?.News ?? 0, time.GetTimestamp());
            yield return (isChanged ? status : null, news);

            // A report on thousands of roles is slow.
            var rest = PollPace.After(time.GetElapsedTime(begun), TimeSpan.Zero, longest: TimeSpan.FromSeconds(1));
            var (ended, isSettling) = (time.GetTimestamp(), time.GetElapsedTime(changedAt) < Settling);
            for (var waited = TimeSpan.Zero; waited < CalmInterval; waited += StandingInterval)
            {
                await feed.WaitForNewsAsync(state, isSettling ? SettlingInterval : StandingInterval, cancellationToken);
                if (isSettling || feed.Current?.News != state?.News || !standing().Equals(stood))
                    break;
            }

            if (rest - time.GetElapsedTime(ended) is { Ticks: > 0 } left)
                await Task.Delay(left, time, cancellationToken);
        }
    }

    // Renewals change the revision several times a second; only what a user would see counts as a change.
    private bool Remember(ClusterStatus status)
    {
        _spare.ResetWrittenCount();
        using (var writer = new Utf8JsonWriter(_spare))
        {
            List<NodeStatus> nodes = [.. status.Nodes.Select(node => node with { LeaseAgeMs = null })];
            JsonSerializer.Serialize(
                writer,
                status with
                {
                    Revision = 0,
                    Nodes = nodes,
                },
                ApiJson.Default.ClusterStatus
            );
        }

        (_shown, _spare) = (_spare, _shown);
        return !_shown.WrittenSpan.SequenceEqual(_spare.WrittenSpan);
    }
}
