using System.Collections.Immutable;
using Holdfast.Cluster.Naming;
using Holdfast.Cluster.Planning;

namespace Holdfast.Cluster.Leases;

/// <summary>
/// The promises that one agent gave and the takeovers that it sent. One lock orders the two, so a takeover is either
/// held back by a promise or prevents it (leases rules 21 to 23). Does no I/O; the caller supplies the time.
/// </summary>
/// <param name="self">The agent's node.</param>
/// <param name="startedAt">When the agent took control. Its predecessor may have given promises until then.</param>
public sealed class PromiseLedger(NodeName self, ClockReading startedAt)
{
    private static readonly TimeSpan LongestRecovery = TimeSpan.FromSeconds(10);

    private readonly Lock _gate = new();
    private readonly Dictionary<NodeName, ClockReading> _promisedAt = [];
    private readonly Dictionary<NodeName, long> _takeovers = [];
    private ClockReading _countFrom = startedAt;
    private ClockReading? _overdueAt;
    private ClockReading _recoveredAt = startedAt;
    private long _firstRevision = long.MaxValue;
    private (ClockReading OutageAt, ClockReading Deadline, TimeSpan Deferral)? _lastRenewal;
    private ClockReading _deferredUntil = startedAt;

    /// <summary>Counts no lease as silent before this instant (leases rules 23 and 28).</summary>
    public void CountFrom(ClockReading instant)
    {
        lock (_gate)
            _countFrom = instant;
    }

    /// <summary>Records an acknowledged renewal of this node's own lease.</summary>
    public void OnRenewed(long revision, ClockReading sentAt, ClockReading now, TimingProfile profile)
    {
        var overdueAfter = FailsafeRules.OverdueAfter(profile);
        lock (_gate)
        {
            _firstRevision = Math.Min(_firstRevision, revision);
            if (_overdueAt is { } overdue && now.HasReached(overdue))
            {
                // Nodes regain the store at different times. TCP backs off in proportion to the outage.
                var recovery = (now.SpentSince(overdue) + overdueAfter) * 2;
                var until = now.Plus(recovery < LongestRecovery ? recovery : LongestRecovery);
                if (until.HasReached(_recoveredAt))
                    _recoveredAt = until;
            }

            _overdueAt = sentAt.Plus(overdueAfter);
            var deferral = FailsafeRules.TakeoverDeferral(profile);
            if (_lastRenewal is { } last && now.HasReached(last.OutageAt))
                _deferredUntil = now.Plus(deferral);
            _lastRenewal = (now.Plus(FailsafeRules.OutageAfter(profile)), sentAt.Plus(profile.LeaseDuration), deferral);
        }
    }

    /// <summary>Forgets the revisions of a store that was replaced (leases rule 17).</summary>
    public void OnStoreReplaced()
    {
        lock (_gate)
        {
            _takeovers.Clear();
            _firstRevision = long.MaxValue;
        }
    }

    /// <summary>Returns the time until this node's renewal is overdue; null before the first renewal.</summary>
    public TimeSpan? OverdueIn(ClockReading now)
    {
        lock (_gate)
            return _overdueAt?.ObservedSince(now);
    }

    /// <summary>Promises not to end the owner's lease for its duration and margin from now.</summary>
    /// <param name="owner">The asking node.</param>
    /// <param name="roster">The leases of all nodes that plan, as this node last saw them.</param>
    /// <param name="now">The time after the request was received.</param>
    public PromiseAnswer Promise(NodeName owner, IReadOnlyList<Versioned<LeaseRecord>> roster, ClockReading now)
    {
        lock (_gate)
        {
            if (_overdueAt is not { } overdue)
                return PromiseAnswer.Restarted;
            if (!now.HasReached(overdue) && now.HasReached(_recoveredAt))
                return PromiseAnswer.StoreAvailable;

            // Even a refused request shows that the owner is alive and about to renew.
            _promisedAt[owner] = now;
            if (roster.Any(lease => lease.Revision <= _takeovers.GetValueOrDefault(lease.Value.Node)))
                return PromiseAnswer.TakeoverPending;
            return roster.Any(lease => lease.Revision < _firstRevision)
                ? PromiseAnswer.Restarted
                : PromiseAnswer.Granted;
        }
    }

    /// <summary>Records a takeover before it is sent. Returns false when it must not be sent.</summary>
    public bool TryBeginTakeover(Versioned<LeaseRecord> lease, ClockReading now)
    {
        lock (_gate)
        {
            return ProtectedFor(lease.Value, now) <= TimeSpan.Zero
                && TryBeginTakeover(lease.Value.Node, lease.Revision, silence: null, now);
        }
    }

    /// <summary>Lets a rebooted node replace its own lease, which counts as a takeover (leases rule 25).</summary>
    public bool TryAllowReplacement(NodeName owner, long revision, TimeSpan silence, ClockReading now)
    {
        lock (_gate)
            return TryBeginTakeover(owner, revision, silence, now);
    }

    /// <summary>Returns the leases that this node must not end yet, each with the time to wait.</summary>
    public ImmutableDictionary<NodeName, TimeSpan> Protected(ClusterView view, ClockReading now)
    {
        var waits = ImmutableDictionary<NodeName, TimeSpan>.Empty;
        lock (_gate)
        {
            foreach (var (node, lease) in view.Leases)
            {
                var wait = ProtectedFor(lease.Value, now);
                if (wait > TimeSpan.Zero)
                    waits = waits.Add(node, wait);
            }
        }

        return waits;
    }

    private bool TryBeginTakeover(NodeName owner, long revision, TimeSpan? silence, ClockReading now)
    {
        if (SincePromise(owner, now) < silence)
            return false;
        _takeovers[owner] = Math.Max(revision, _takeovers.GetValueOrDefault(owner));
        return true;
    }

    private TimeSpan ProtectedFor(LeaseRecord lease, ClockReading now)
    {
        if (lease.Promisers is null || lease.State == LeaseState.Ended)
            return TimeSpan.Zero;

        // The owner does not ask a node that its lease does not list, so that node's wait never ends (leases rule 20).
        var silence = LeaseArithmetic.SilenceNeeded(lease);
        var promised = lease.PromiserNames().Contains(self) ? silence - SincePromise(lease.Node, now) : silence;
        var deferred = DeferredFor(now);
        return promised > deferred ? promised : deferred;
    }

    /// <summary>
    /// This node's own outage may be what silenced the owner (leases rule 28). Past its deadline the node does not
    /// plan, and its status must still show the others as silent.
    /// </summary>
    private TimeSpan DeferredFor(ClockReading now) =>
        _lastRenewal is { } last && now.HasReached(last.OutageAt) && !now.HasReached(last.Deadline)
            ? last.Deferral
            : _deferredUntil.ObservedSince(now);

    private TimeSpan SincePromise(NodeName owner, ClockReading now)
    {
        var counted = now.ObservedSince(_countFrom);
        var promised = _promisedAt.TryGetValue(owner, out var at) ? now.ObservedSince(at) : counted;
        return promised < counted ? promised : counted;
    }
}
