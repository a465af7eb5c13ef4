using Holdfast.Agent.Resources.Postgres.Server;
using Holdfast.Cluster.Leases;
using Holdfast.Cluster.Replication;
using Holdfast.Cluster.Roles;
using Holdfast.Contracts.Helpers.Postgres;

namespace Holdfast.Agent.Resources.Postgres.Members;

/// <summary>One pass of a keeper: observes the server, carries out the step of <see cref="MemberRules"/> and reports.</summary>
internal sealed class MemberDriver(
    ResourceContext context,
    LocalMember member,
    MemberReporter reporter,
    MemberServices services
)
{
    private static readonly TimeSpan UnresponsiveLimit = TimeSpan.FromSeconds(30);

    private readonly CopyMaker _copies = new(context, member, reporter);
    private readonly ManualPromotionGuard _manualPromotions = new(member, services);
    private readonly SlotKeeper _slots = new();
    private readonly RetrySchedule _retry = new(context.Time, TimeSpan.FromMilliseconds(250), TimeSpan.FromSeconds(10));
    private readonly RetrySchedule _comparison = new(context.Time, TimeSpan.FromSeconds(1), TimeSpan.FromSeconds(15));
    private PrimaryDuties? _primary;
    private SourceServer? _source;
    private Lineage? _lineage;
    private (long SpecRevision, Epoch? Primary) _restartedFor;
    private ClockReading? _silentSince;
    private string? _problem;
    private string? _lastEvent;
    private readonly DivergedWalExpiry _expiry = new(member, context.Time);

    /// <summary>Runs one pass. Returns whether the next should follow at once.</summary>
    public async Task<bool> RunAsync(MemberView view, PrimaryTerm? term, CancellationToken cancellationToken)
    {
        if (term is not null && _primary?.Term != term)
        {
            _primary = new(
                term,
                new(member, term, services),
                new(member, term, services),
                new(member, context.Time),
                new(member, term, _copies, services),
                new(context, member, term, services)
            );
            _retry.Reset();
        }

        if (member.Directory is null && !_retry.IsDue)
            return false;

        await member.OpenAsync(view, cancellationToken);
        await ObserveAsync(view, term, cancellationToken);
        _manualPromotions.Observe(view, isOwner: term is not null);
        if (await _manualPromotions.RecordAsync(view, cancellationToken))
            return false;

        if (!member.IsRunning && member.Server.IsStuck)
        {
            OnFailure(view, term, "PostgreSQL was killed, and its processes still wait for the disk");
            return false;
        }

        if (term is not null && _primary!.Upgrader is { HasOutcome: true } upgrader)
        {
            await upgrader.CommitAsync(view, cancellationToken);
            return true;
        }

        var facts = new MemberFacts(member.Directory!)
        {
            IsRunning = member.IsRunning,
            Sample = member.Sample,
            IsResumable = member.Resumable is not null,
            IsOwner = term is { IsActive: true },
            Lineage = _lineage,
            IsComparisonDue =
                _comparison is { IsStarted: true, IsDue: true } && !member.IsDelaying && !member.IsDiskStalled,
            NeedsRestart = _restartedFor != RestartCause(view) && !member.PendingRestart(view).IsEmpty,
        };
        if (await CarryOutAsync(view, MemberRules.Next(view, facts), term, cancellationToken))
            return true;
        if (!member.Disk.IsHanging)
            await _expiry.RunAsync(view.Settings.DivergedWalRetention, cancellationToken);
        return false;
    }

    /// <summary>A step failed. It fails a term that has no writable server yet; otherwise it is retried.</summary>
    public void OnFailure(MemberView view, PrimaryTerm? term, string problem)
    {
        SetProblem(view, problem);
        _retry.Postpone();

        // An adopted server that cannot be queried may well be serving its clients.
        var mayServe = member.Sample is { } sample ? sample.IsPrimary : term?.MayBeWritable == true;
        if (term is not null && !term.Admitted.IsCompleted && !mayServe)
            term.Fail(problem);
    }

    public void Report(MemberView view)
    {
        if (member.Directory is null && _problem is null)
            return;

        var state = member switch
        {
            { Sample.IsPrimary: true } => MemberState.Primary,
            { IsAtEndOfWal: true } or { IsDelaying: true } => MemberState.Standby,
            { IsRunning: true } => MemberState.Starting,
            _ when _problem is not null => MemberState.Failed,
            _ => MemberState.Stopped,
        };
        var report = member.Describe(view, state);
        report = report with
        {
            Problem = _problem ?? report.Problem,
            WritesBlocked = state == MemberState.Primary && _primary?.Keeper.WritesBlocked == true,
            WritesStalled =
                state == MemberState.Primary
                && (report.DiskStalled || _primary?.Keeper.BlockedFor >= view.Settings.WriteTimeout),
        };

        // Between two primaries, the former waits for its shutdown record to arrive and the next for final positions.
        var isAwaited =
            state == MemberState.Standby
            && view.Placement.Value is { } placement
            && (
                placement.Phase == PlacementPhase.Releasing
                    ? report.Upstream is null
                    : placement.Epoch != view.Record?.Epoch
            );
        reporter.Publish(report, isAwaited ? view.Placement.Revision : null);
    }

    // A change that raises one limit and lowers another restarts a standby both before and after the primary.
    private static (long, Epoch?) RestartCause(MemberView view) => (view.SpecRevision, view.Record?.Epoch);

    private async Task ObserveAsync(MemberView view, PrimaryTerm? term, CancellationToken cancellationToken)
    {
        var hasExited = !await member.ObserveAsync(view, cancellationToken);
        if (term is { MayBeWritable: true } && !member.IsRunning)
            (term.MayBeWritable, hasExited) = (false, true);
        if (hasExited)
        {
            var problem = $"PostgreSQL exited: {member.Server.LastError()}";
            OnFailure(view, term, problem);
            term?.Fail(problem);
        }

        // Recovery is awaited without a limit, so a server that cannot open a session must not pass for recovering.
        if (member is { IsRunning: true, Sample: null, Server.Fault: { } fault })
            OnFailure(view, term, $"PostgreSQL accepts no sessions: {fault}");

        WatchResponsiveness(view, term);
        if (view.Source != _source || view.IsFollowedBy(member.Sample))
        {
            (_source, _lineage) = (view.Source, null);
            _comparison.Reset();
        }

        if (_source is not null && !_comparison.IsStarted && !view.IsFollowedBy(member.Sample))
            _comparison.Postpone();
    }

    private void WatchResponsiveness(MemberView view, PrimaryTerm? term)
    {
        var now = services.Clock.Now;
        if (member.Sample is not null || term is not { MayBeWritable: true } || view.InMaintenance)
            _silentSince = null;
        else if (_silentSince is not { } since || services.WasSuspendedSince(since))
            _silentSince = now;
        else if (now.ObservedSince(since) >= UnresponsiveLimit)
            term.Fail(
                $"PostgreSQL has not answered for {Durations.Format(UnresponsiveLimit)}: {member.Server.LastError()}"
            );
    }

    private async Task<bool> CarryOutAsync(
        MemberView view,
        MemberStep step,
        PrimaryTerm? term,
        CancellationToken cancellationToken
    )
    {
        switch (step.Action)
        {
            case MemberAction.Wait:
                if (step.Reason.Length > 0)
                    term?.ReportWaiting(step.Reason);
                else if (
                    member.Resumable is not null
                    || (member.Directory!.State == DataDirectoryState.Empty && view.Source is null)
                )
                    _problem = null;
                return false;
            case MemberAction.Refuse:
                await RefuseAsync(view, term, step.Reason, cancellationToken);
                return false;
            case MemberAction.Follow:
                await FollowAsync(view, cancellationToken);
                return false;
            case MemberAction.Promote:
                await _slots.KeepAsync(view, member, services.Clock.Now, cancellationToken);
                return await _primary!.Promoter.AdvanceAsync(view, cancellationToken);
            case MemberAction.Resume:
                _slots.Reset();
                return await _primary!.Promoter.ResumeAsync(view, member.Resumable!.Value, cancellationToken);
            case MemberAction.Upgrade:
                await _primary!.Upgrader.RunAsync(view, cancellationToken);
                return true;
            case MemberAction.SwitchToRestored:
                await _primary!.Rewinder.SwitchAsync(view, cancellationToken);
                return true;
            case MemberAction.Serve:
                return await ServeAsync(view, term!, cancellationToken);
            case MemberAction.Fence:
                member.AddEvent("database.fenced", $"PostgreSQL on {view.Node} is stopped, because {step.Reason}.");
                await member.StopAsync(cancellationToken);
                return true;
            case not MemberAction.Compare when !_retry.IsDue:
                return false;
            default:
                try
                {
                    await RepairAsync(view, step, term, cancellationToken);
                }
                catch (HoldfastException) when (step.Action is MemberAction.Start or MemberAction.Compare)
                {
                    if (!await HasLostCopyAsync(view, cancellationToken))
                        throw;
                }

                return true;
        }
    }

    private async Task<bool> ServeAsync(MemberView view, PrimaryTerm term, CancellationToken cancellationToken)
    {
        var (_, _, keeper, passwords, upgrader, rewinder) = _primary!;
        var isBusy = await keeper.AdvanceAsync(view, member.Sample!, cancellationToken);
        if (term.IsActive)
        {
            await passwords.KeepAsync(view, cancellationToken);
            await upgrader.ServeAsync(view, cancellationToken);
            await rewinder.ServeAsync(view, cancellationToken);
        }

        await MaintainAsync(view, isSettled: !isBusy, cancellationToken);
        member.Spool.Tend(view.Cluster);
        ClearProblem();
        return isBusy;
    }

    /// <summary>The work that can wait. Slots are saved on the disk, so a disk that hangs would hold up the keeper.</summary>
    private async Task MaintainAsync(MemberView view, bool isSettled, CancellationToken cancellationToken)
    {
        if (member.Disk.IsHanging)
            return;
        await _slots.KeepAsync(view, member, services.Clock.Now, cancellationToken);
        if (isSettled)
            member.Survey();
    }

    /// <summary>Inspects the directory again, which may have been deleted or replaced since the last time.</summary>
    private async Task<bool> HasLostCopyAsync(MemberView view, CancellationToken cancellationToken)
    {
        member.SetDirectory(await member.Server.InspectAsync(cancellationToken));
        if (member.Directory!.State == DataDirectoryState.Empty)
        {
            member.AddEvent(
                "database.data-missing",
                $"The data directory '{view.Settings.DataOn(view.Node)}' on {view.Node} is missing or empty. "
                    + "The member is cloned again as soon as another one is the primary."
            );
        }

        return member.Directory.State != DataDirectoryState.Ready;
    }

    private async Task RepairAsync(
        MemberView view,
        MemberStep step,
        PrimaryTerm? term,
        CancellationToken cancellationToken
    )
    {
        var lineage = _lineage;
        _lineage = null;
        switch (step.Action)
        {
            case MemberAction.Compare:
                _comparison.Postpone();
                await FollowAsync(view, cancellationToken);
                _lineage = await member.Server.CompareAsync(view.SourceForRepair(), cancellationToken);
                var isStuck = member.Sample is { StreamingFrom: null, IsReplaying: false };
                if (isStuck && lineage == Lineage.Follows && _lineage == Lineage.Follows)
                    ReportStuck(view);
                return;
            case MemberAction.Start:
                _slots.Reset();
                await member.StartAsync(view, cancellationToken);
                return;
            case MemberAction.Restart:
                member.AddEvent("database.restarting", $"PostgreSQL on {view.Node} restarts, because {step.Reason}.");
                reporter.Publish(member.Describe(view, MemberState.Starting));
                await member.StopAsync(cancellationToken);
                _restartedFor = lineage == Lineage.NeedsRestart ? _restartedFor : RestartCause(view);
                break;
            case MemberAction.Initialize or MemberAction.Adopt:
                await _copies.CreateAsync(view, term!, cancellationToken);
                break;
            case MemberAction.Clone:
                await _copies.CloneAsync(view, step.Reason, cancellationToken);
                break;
            case MemberAction.Exchange:
                await _copies.ExchangeAsync(view, cancellationToken);
                break;
            case MemberAction.Rejoin:
                await _copies.RejoinAsync(view, step.Reason, lineage, cancellationToken);
                break;
        }

        _problem = null;
        _comparison.Reset();
    }

    private async Task FollowAsync(MemberView view, CancellationToken cancellationToken)
    {
        if (member.Sample is null)
            return;

        // A former primary may hold commits that no other member has, so it serves reads only once it follows.
        var follows = view.IsFollowedBy(member.Sample);
        member.AdmitsClients |= follows || member.IsDelaying;
        await member.FollowAsync(view, view.Upstream, cancellationToken);

        // A standby sets no password, so after its promotion it must not claim those of a revocation.
        if (!view.Cluster.PasswordChanges.ContainsKey(view.Role))
            member.AppliedSecrets = member.Credentials.Revision;

        // Only replay connects to a new primary, whose commits may be waiting for this standby.
        if (!follows && view.Source is not null && member.Sample.IsReplayBlocked)
            await member.Server.UnblockReplayAsync(cancellationToken);
        await MaintainAsync(view, isSettled: follows, cancellationToken);
        if (follows && !member.Disk.IsHanging)
        {
            await member.Server.DropLeftoverSlotsAsync(member.Sample, cancellationToken);
            member.Spool.Tend(view.Cluster);
        }

        if (follows || member.IsDelaying || view.Source is null)
            ClearProblem();
    }

    private async Task RefuseAsync(
        MemberView view,
        PrimaryTerm? term,
        string problem,
        CancellationToken cancellationToken
    )
    {
        SetProblem(view, problem);
        term?.Fail(problem);

        // An administrator may move the directory away at any time.
        if (!_retry.IsDue)
            return;
        _retry.Postpone();
        if (member.IsRunning && term is null)
            await member.StopAsync(cancellationToken);
        member.SetDirectory(await member.Server.InspectAsync(cancellationToken));
    }

    private void SetProblem(MemberView view, string problem)
    {
        _problem = problem;
        if (_lastEvent != problem)
            member.AddEvent(
                "database.problem",
                $"Member {view.Node} of {view.Role}: {(_lastEvent = problem).TrimEnd('.')}."
            );
    }

    /// <summary>The server's error may read differently on each attempt, so only the first is an event.</summary>
    private void ReportStuck(MemberView view)
    {
        var problem = $"It does not stream from {view.Source!.Node}: {member.Server.LastError()}";
        if (_problem is null)
            SetProblem(view, problem);
        _problem = problem;
    }

    private void ClearProblem()
    {
        (_problem, _lastEvent) = (null, null);
        _retry.Reset();
    }

    private sealed record PrimaryDuties(
        PrimaryTerm Term,
        Promoter Promoter,
        PrimaryKeeper Keeper,
        PasswordKeeper Passwords,
        Upgrader Upgrader,
        Rewinder Rewinder
    );
}
