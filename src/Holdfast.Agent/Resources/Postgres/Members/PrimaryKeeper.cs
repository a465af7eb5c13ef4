using System.Collections.Immutable;
using Holdfast.Agent.Resources.Postgres.Server;
using Holdfast.Cluster.Leases;
using Holdfast.Cluster.Naming;
using Holdfast.Cluster.Replication;

namespace Holdfast.Agent.Resources.Postgres.Members;

/// <summary>Looks after the writable server of one term: its synchronous standbys and the admission of clients.</summary>
internal sealed class PrimaryKeeper(LocalMember member, PrimaryTerm term, MemberServices services)
{
    private const int MostSwitches = 8;
    private static readonly TimeSpan SwitchInterval = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan BlockedAfter = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan CheckpointRetryDelay = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan SnapshotInterval = TimeSpan.FromSeconds(2);

    private readonly StallDetector _stalls = new();
    private readonly RetrySchedule _snapshots = new(term.Context.Time, SnapshotInterval, SnapshotInterval * 8);
    private ImmutableArray<NodeName> _names;
    private SynchronousStep? _previous;
    private long _endOfRecovery;
    private ClockReading _sampled;
    private ClockReading? _blockedSince;
    private Task? _checkpoint;
    private ClockReading _checkpointBegun;
    private bool _isCheckpointDue = true; // Replication rule 9.
    private bool _isSettingUnproven;
    private (int Count, ClockReading Last) _switches;

    public bool WritesBlocked { get; private set; }

    /// <summary>Gets for how long commits have waited for a missing standby.</summary>
    public TimeSpan BlockedFor => _blockedSince is { } since ? _sampled.ObservedSince(since) : TimeSpan.Zero;

    /// <summary>Takes the next step. Returns whether the keeper should continue at once.</summary>
    public async Task<bool> AdvanceAsync(MemberView view, ServerSample sample, CancellationToken cancellationToken)
    {
        var record = view.Record!;
        term.MayBeWritable = true;
        if (record.Epoch != term.Epoch || sample.Position.Timeline != record.Timeline)
        {
            term.Fail(
                $"it began timeline {sample.Position.Timeline} instead of the claimed timeline {record.Timeline}"
            );
            return false;
        }

        if (_names.IsDefault)
        {
            _names = [.. sample.SynchronousStandbys.Union(record.Synchronous.Select(copy => copy.Node)).Order()];
            _endOfRecovery = sample.Position.Lsn;
            _isSettingUnproven = term.IsAdopted && record.Synchronous.IsEmpty;
        }

        var links = WorkingLinks(view, sample);
        member.AdmitsClients |= SynchronousRules.MayAdmitClients(record, links, _endOfRecovery);
        await member.LeadAsync(view, _names, cancellationToken);
        if (member.AdmitsClients)
            term.Admit();
        else
            term.ReportWaiting(WhyNotAdmitted(record, links));

        NoteBlockedWrites(view, links);
        KeepCheckpoint();
        await PassTornRecordAsync(view, cancellationToken);
        await HastenSlotCopiesAsync(view, cancellationToken);

        // The sample may predate the configuration. A disk that hangs here makes good standbys look stalled.
        if (!sample.SynchronousStandbys.Order().SequenceEqual(_names) || member.Disk.IsHanging)
            return false;
        ImmutableArray<StandbyLink> usable = [.. links.Where(link => MayBeRequired(view, link.Node))];
        return await KeepStandbysAsync(view, new(_names, usable, sample.Position.Lsn), cancellationToken);
    }

    /// <summary>A diverged standby streams its own timeline for a moment, and commits must not start to wait for it.</summary>
    private bool MayBeRequired(MemberView view, NodeName node) =>
        _names.Contains(node) || view.Cluster.CopyOn(view.Role, node)?.Position.Timeline == view.Record!.Timeline;

    private static string Describe(MemberView view, ImmutableArray<DataCopy> standbys) =>
        standbys.IsEmpty
            ? $"{view.Role} has no synchronous standby: {view.Node} commits alone."
                + (view.Replication.Mode == ReplicationMode.Synchronous ? " There is no automatic failover." : "")
            : $"Commits of {view.Role} on {view.Node} wait for {string.Join(", ", standbys.Select(copy => copy.Node))}.";

    private string WhyNotAdmitted(ReplicationRecord record, ImmutableArray<StandbyLink> links)
    {
        var late = record
            .Synchronous.Select(copy => copy.Node)
            .Where(node => !links.Any(link => link.Node == node && link.FlushLsn >= _endOfRecovery));
        return $"clients are admitted once synchronous standby {string.Join(", ", late)} has caught up or is replaced";
    }

    private ImmutableArray<StandbyLink> WorkingLinks(MemberView view, ServerSample sample)
    {
        if (services.WasSuspendedSince(_sampled))
            _stalls.Reset();
        _sampled = services.Clock.Now;
        var relevant = sample.Standbys.RemoveAll(link =>
            !view.Replication.MayBeSynchronous(link.Node) && !_names.Contains(link.Node)
        );
        return _stalls.Working(relevant, sample.Position.Lsn, _sampled.Raw);
    }

    private async Task<bool> KeepStandbysAsync(
        MemberView view,
        PrimarySample server,
        CancellationToken cancellationToken
    )
    {
        var record = view.Record!;
        var standbys = SynchronousRules.Standbys(view.Cluster, view.Role, view.Node);
        var step = SynchronousRules.Next(view.Replication, record, server, standbys, _previous);
        _previous = _isSettingUnproven ? null : step;
        switch (step)
        {
            case SynchronousStep.Widen widen:
                // Commits wait only once the checkpointer has reloaded too, which its next checkpoint proves.
                _isSettingUnproven |= _names.IsEmpty;
                _isCheckpointDue |= _names.IsEmpty;
                await SetNamesAsync(view, widen.Names, cancellationToken);
                return true;

            case SynchronousStep.Commit commit when !_isSettingUnproven || commit.Names.IsEmpty:
                // Replication rule 3: an unknown outcome relaxes nothing, and the next pass writes again.
                if (!await services.TryWriteAsync(view, term.Epoch, commit.Record, cancellationToken))
                    return false;
                if (!commit.Record.Synchronous.SequenceEqual(record.Synchronous))
                    member.AddEvent("database.standbys-changed", Describe(view, commit.Record.Synchronous));
                await SetNamesAsync(view, commit.Names, cancellationToken);
                return true;

            default:
                return false;
        }
    }

    private Task SetNamesAsync(MemberView view, ImmutableArray<NodeName> names, CancellationToken cancellationToken) =>
        member.LeadAsync(view, _names = [.. names.Order()], cancellationToken);

    /// <summary>
    /// A member whose WAL ends inside a record asks for the rest of it, which lies beyond the end of an idle primary's WAL.
    /// It finds the new timeline only once the primary has written past that position.
    /// </summary>
    private async Task PassTornRecordAsync(MemberView view, CancellationToken cancellationToken)
    {
        var isStuck = view.Others.Any(node =>
            view.Cluster.CurrentReportOf(view.Role, node)
                is { State: MemberState.Standby, Upstream: null, Problem: not null, Position: { } position }
            && position.Timeline < view.Record!.Timeline
        );
        if (!isStuck || _switches.Count == MostSwitches || _sampled.ObservedSince(_switches.Last) < SwitchInterval)
            return;
        _switches = (_switches.Count + 1, _sampled);
        await member.Server.SwitchWalAsync(cancellationToken);
    }

    /// <summary>A standby copies a failover slot once its client has passed a snapshot, which is otherwise logged rarely.</summary>
    private async Task HastenSlotCopiesAsync(MemberView view, CancellationToken cancellationToken)
    {
        var isAwaited = view.Others.Any(node =>
            view.Replication.WhyNeverPromoted(node) is null
            && view.Cluster.MissingSlotsOn(view.Role, node).Any()
            && view.Cluster.StreamingLag(view.Role, node) is not null
        );
        if (!isAwaited)
        {
            _snapshots.Reset();
        }
        else if (_snapshots.IsDue && !member.Disk.IsHanging)
        {
            _snapshots.Postpone();
            await member.Server.LogSnapshotAsync(cancellationToken);
        }
    }

    private void KeepCheckpoint()
    {
        if (_checkpoint is { IsCompleted: false })
            return;

        if (_checkpoint is { IsCompletedSuccessfully: false })
        {
            if (services.Clock.Now.ObservedSince(_checkpointBegun) < CheckpointRetryDelay)
                return;
            var cause = _checkpoint.Exception?.InnerException?.Message;
            member.AddEvent("database.checkpoint-failed", $"A checkpoint failed and is retried: {cause}");
            _isCheckpointDue = true;
        }

        _isSettingUnproven &= _isCheckpointDue;
        if (!_isCheckpointDue)
            return;
        (_isCheckpointDue, _checkpointBegun) = (false, services.Clock.Now);
        _checkpoint = member.Server.CheckpointAsync(term.Context.Abandoned);
    }

    private void NoteBlockedWrites(MemberView view, ImmutableArray<StandbyLink> links)
    {
        var missing = _names.Except(links.Where(link => link.IsStreaming).Select(link => link.Node)).ToList();
        _blockedSince = missing.Count == 0 ? null : _blockedSince ?? _sampled;
        var isBlocked = BlockedFor >= BlockedAfter;
        if (isBlocked == WritesBlocked)
            return;

        WritesBlocked = isBlocked;
        if (isBlocked)
        {
            member.AddEvent(
                "database.writes-blocked",
                $"Writes to {view.Role} wait until standby {string.Join(", ", missing)} streams or is replaced."
            );
        }
        else
        {
            member.AddEvent("database.writes-resumed", $"Writes to {view.Role} no longer wait for a missing standby.");
        }
    }
}
