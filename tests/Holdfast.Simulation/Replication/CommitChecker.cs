using Holdfast.Cluster.Replication;
using Holdfast.Simulation.Engine;

namespace Holdfast.Simulation.Replication;

/// <summary>The invariants, judged by the servers' WAL and not by any record or report.</summary>
internal sealed class CommitChecker(ReplicationMode mode)
{
    public const string LostCommit = "lacks an acknowledged commit";
    public const string TwoPrimaries = "two writable primaries";
    public const string ReusedTimeline = "a timeline was used twice";

    private readonly HashSet<int> _timelines = [];
    private (long Lsn, WalRecord Record)? _promised;
    private bool _isLossAccepted;

    public List<PromotionKind> Promotions { get; } = [];

    public long PromisedLsn => _promised?.Lsn ?? 0;

    /// <summary>Notes that clients were told of, or have read, everything up to an LSN.</summary>
    public void Promise(ModelServer primary, long lsn)
    {
        if (lsn > PromisedLsn)
            _promised = (lsn, primary.Wal[(int)lsn - 1]);
    }

    /// <summary>A claim that admits a loss covers the next promotion, which may follow a further claim.</summary>
    public void Claimed(PromotionKind kind) =>
        _isLossAccepted |=
            kind == PromotionKind.Forced
            || (kind, mode) is (PromotionKind.AsynchronousFailover, ReplicationMode.Asynchronous);

    /// <summary>Finds a loss before the failover that would cause it, which random faults rarely bring in time.</summary>
    public void CheckRecorded(ReplicationRecord record, ModelServer standby)
    {
        if (_promised is not var (lsn, commit) || standby.Has(lsn, commit) || standby.Wal.Count < record.FloorLsn)
            return;
        if (standby.Copy?.Copy is { } copy && record.Synchronous.Contains(copy))
            throw new SimulationException($"the recorded standby {copy.Node} {LostCommit} at LSN {lsn}");
    }

    public void Promoted(ModelServer server, PromotionKind kind, IEnumerable<ModelServer> all)
    {
        Promotions.Add(kind);
        if (all.Count(one => one.IsWritable) > 1)
            throw new SimulationException(TwoPrimaries);
        if (!_timelines.Add(server.Position.Timeline))
            throw new SimulationException($"{ReusedTimeline}: {server.Position.Timeline}");
        if (_promised is var (lsn, record) && !server.Has(lsn, record))
        {
            if (!_isLossAccepted)
                throw new SimulationException(
                    $"the new primary {server.Copy!.Copy.Node} ({kind}) {LostCommit} at LSN {lsn}"
                );
            _promised = null;
        }

        _isLossAccepted = false;
    }
}
