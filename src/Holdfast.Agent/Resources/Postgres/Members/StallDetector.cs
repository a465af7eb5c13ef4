using System.Collections.Immutable;
using Holdfast.Cluster.Naming;
using Holdfast.Cluster.Replication;

namespace Holdfast.Agent.Resources.Postgres.Members;

/// <summary>Finds standbys that are connected but flush nothing: a hung disk, a stopped process or a partition.</summary>
internal sealed class StallDetector
{
    /// <summary>How long a standby may stall while another one is further ahead.</summary>
    public static readonly TimeSpan ReplaceableLimit = TimeSpan.FromSeconds(1);

    /// <summary>How long it may stall otherwise. Giving it up then ends automatic failover, or gains nothing.</summary>
    public static readonly TimeSpan Limit = TimeSpan.FromSeconds(5);

    private Dictionary<NodeName, (long Lsn, TimeSpan Since)> _behind = [];

    /// <summary>Returns the links that make progress, one for each node.</summary>
    /// <param name="now">A monotonic time.</param>
    public ImmutableArray<StandbyLink> Working(ImmutableArray<StandbyLink> links, long primaryLsn, TimeSpan now)
    {
        // A standby that has reconnected is listed twice until its old connection times out.
        var newest = links.OrderByDescending(link => link.FlushLsn).DistinctBy(link => link.Node).ToList();
        _behind = newest
            .Where(link => link.FlushLsn < primaryLsn)
            .ToDictionary(
                link => link.Node,
                link =>
                    _behind.TryGetValue(link.Node, out var was) && was.Lsn == link.FlushLsn ? was : (link.FlushLsn, now)
            );
        return [.. newest.Where(link => !IsStalled(link))];

        bool IsStalled(StandbyLink link)
        {
            var isReplaceable = newest.Exists(other => other.IsStreaming && other.FlushLsn > link.FlushLsn);
            return _behind.TryGetValue(link.Node, out var stall)
                && now - stall.Since >= (isReplaceable ? ReplaceableLimit : Limit);
        }
    }

    public void Reset() => _behind.Clear();
}
