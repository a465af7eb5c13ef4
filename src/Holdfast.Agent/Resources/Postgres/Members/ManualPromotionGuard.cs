using Holdfast.Cluster.Replication;

namespace Holdfast.Agent.Resources.Postgres.Members;

/// <summary>
/// Discards the copy of a standby that someone promoted by hand. A real primary looks the same to a store that went back
/// in time, so only a server that this keeper saw as a standby, and did not promote, is discarded.
/// </summary>
internal sealed class ManualPromotionGuard(LocalMember member, MemberServices services)
{
    private int? _standbyTimeline;
    private UnclaimedTimeline? _unrecorded;

    public void Observe(MemberView view, bool isOwner)
    {
        if (isOwner || !member.IsRunning)
            _standbyTimeline = null;
        else if (member.Sample is { IsPrimary: false, Position.Timeline: var seen } && seen <= view.Record?.Timeline)
            _standbyTimeline = seen;
        else if (member.Sample is { IsPrimary: true } sample && _standbyTimeline <= view.Record?.Timeline)
            _unrecorded = new(member.Copy!, sample.Position.Timeline);
    }

    /// <summary>Records a fenced copy. Returns whether the server must stay stopped: its report would make the record stale.</summary>
    public async Task<bool> RecordAsync(MemberView view, CancellationToken cancellationToken)
    {
        if (_unrecorded is not { } found || member.IsRunning)
            return false;
        if (view.Record is not { } record || record.Primary == found.Copy || record.Unclaimed.Contains(found))
        {
            _unrecorded = null;
            return false;
        }

        await services.TryWriteAsync(view, record.Discard(found.Copy, found.Timeline), cancellationToken);
        return true;
    }
}
