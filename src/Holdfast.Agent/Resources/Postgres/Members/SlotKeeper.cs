using Holdfast.Cluster.Leases;
using Holdfast.Cluster.Naming;
using Holdfast.Cluster.Replication;

namespace Holdfast.Agent.Resources.Postgres.Members;

/// <summary>Keeps a replication slot for each other member, also on standbys (replication rule 12).</summary>
internal sealed class SlotKeeper
{
    /// <summary>How long an absent member keeps its slot.</summary>
    public static readonly TimeSpan Expiry = TimeSpan.FromMinutes(30);

    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(5);

    private readonly Dictionary<NodeName, TimeSpan> _lastSeen = [];
    private (NodeName[] Members, TimeSpan At)? _kept;

    /// <summary>The members that need a slot, each with the LSN to which a standby advances it.</summary>
    /// <param name="now">A monotonic time.</param>
    public Dictionary<NodeName, long?> Wanted(MemberView view, bool isPrimary, TimeSpan now)
    {
        Dictionary<NodeName, long?> slots = [];
        foreach (var node in SynchronousRules.Standbys(view.Cluster, view.Role, view.Node).Select(one => one.Node))
        {
            if (view.Cluster.CurrentReportOf(view.Role, node) is { State: not MemberState.Failed })
                _lastSeen[node] = now;
            _lastSeen.TryAdd(node, now);
            if (now - _lastSeen[node] >= Expiry)
                continue;

            var report = view.Cluster.ReportOf(view.Role, node);
            var isComparable = !isPrimary && report?.Position is { } at && at.Timeline == view.Record?.Timeline;
            var replayed = view.Replication.Delayed.Contains(node) ? null : report?.ReplayLsn;
            slots[node] = isComparable ? replayed ?? report!.Position!.Value.Lsn : null;
        }

        return slots;
    }

    public async Task KeepAsync(
        MemberView view,
        LocalMember member,
        ClockReading now,
        CancellationToken cancellationToken
    )
    {
        var slots = Wanted(view, member.Sample!.IsPrimary, now.Raw);
        NodeName[] members = [.. slots.Keys.Order()];
        if (_kept is { } kept && kept.Members.SequenceEqual(members) && now.Raw - kept.At < Interval)
            return;

        var expired = _kept?.Members.Except(members).Intersect(view.Others).ToList() ?? [];
        _kept = (members, now.Raw);
        await member.Server.KeepSlotsAsync(slots, cancellationToken);
        foreach (var node in expired)
        {
            member.AddEvent(
                "database.slot-expired",
                $"{view.Node} dropped the replication slot of {node}, which has been absent for "
                    + $"{Durations.Format(Expiry)}. {node} may have to be cloned when it returns."
            );
        }
    }

    /// <summary>A new server or directory may lack the slots.</summary>
    public void Reset() => _kept = null;
}
