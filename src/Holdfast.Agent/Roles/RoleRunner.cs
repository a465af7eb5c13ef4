using System.Collections.Immutable;
using System.Diagnostics.CodeAnalysis;
using Holdfast.Agent.Leases;
using Holdfast.Agent.Local;
using Holdfast.Agent.Planning;
using Holdfast.Cluster.Migration;
using Holdfast.Cluster.Naming;
using Holdfast.Cluster.Planning;
using Holdfast.Cluster.Roles;
using Holdfast.Cluster.Volumes;
using Holdfast.Contracts.Nodes;
using Holdfast.Leash.Protocol;
using Holdfast.Store;
using Holdfast.Store.Registry;
using Microsoft.Extensions.Logging;

namespace Holdfast.Agent.Roles;

/// <summary>
/// Runs what the placements give this node and releases what they take away. It acts only while the node holds its lease and
/// reads itself as owner at the present epoch (DESIGN section 6, step 5); the leash checks the same again at every effect.
/// </summary>
internal sealed partial class RoleRunner(
    ClusterRegistry registry, ClusterFeed feed, LeaseKeeper keeper, PlannerLoop planner, RoleRunContext context, ProgressMonitor progress, ILogger<RoleRunner> logger)
{
    private const int MostReports = 200; // In one commit, which fails as a whole when one of the placements has moved on.
    private static readonly TimeSpan StrayPause = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan FencePause = TimeSpan.FromMilliseconds(20);
    private readonly Dictionary<RoleName, RoleRun> _runs = [];
    private readonly HashSet<RoleName> _releasing = [];
    private readonly HashSet<RoleName> _takenBack = [];
    private readonly HashSet<RoleName> _straying = [];
    private readonly Dictionary<RoleName, (RoleStatus Status, long Revision)> _reported = [];
    private readonly TakeoverClock _takeovers = new();
    private readonly HandoverReports _handovers = new();
    private readonly Dictionary<string, LeashEvent.UnitExited> _ended = [];
    private ImmutableArray<HeldUnit> _held = [];
    private long _incarnation;
    private bool _stopping;
    private bool _awaitsFence;
    private readonly RecurringSignal _nudge = new();

    /// <summary>Gets how many roles run here.</summary>
    public int Count => _runs.Count;

    /// <summary>Hands over what the leash held when this agent started, to be adopted or ended.</summary>
    public void Adopt(IEnumerable<HeldUnit> held) => _held = [.. held.Where(unit => RoleName.IsValid(unit.Role))];

    /// <summary>Prepares this process for its first takeover.</summary>
    public Task WarmUpAsync() => RoleWarmUp.RunAsync(context);

    /// <summary>A unit's main process ended by itself.</summary>
    public void OnExit(LeashEvent.UnitExited exited)
    {
        lock (_runs)
        {
            _ended[exited.Unit] = exited; // Nobody may have taken it up yet: it can end between the agent's look at what the leash holds and the role's turn.
            foreach (var run in _runs.Values)
            {
                if (run.Epoch == exited.Epoch.ToEpoch()) run.OnExit(exited.Unit, exited.ProcessId, exited.ExitCode);
            }
        }
    }

    /// <summary>The leash ended everything of an incarnation: nothing here runs any more.</summary>
    public void OnExpired(long incarnation)
    {
        lock (_runs)
        {
            if (incarnation != _incarnation) return;
            AbandonRuns();
            _held = [];
        }
    }

    /// <summary>For a shutdown: stops every role in dependency order, without the store, and starts no more.</summary>
    /// <returns>A task that ends when all are offline, or is cancelled when the lease expires first.</returns>
    public Task StopAllAsync()
    {
        lock (_runs)
        {
            _stopping = true;
            foreach (var run in _runs.Values) run.Leave();
            return Task.WhenAll(_runs.Values.Select(run => run.Offline));
        }
    }

    /// <summary>Whether a shared volume's mount still has a dependent role here or, in a shutdown, its server has this node's mount.</summary>
    public bool IsVolumeInUse(RoleName name)
    {
        lock (_runs)
        {
            return name.Node is not null ? _runs.Values.Any(run => run.Spec.SharedVolumes.Contains(name.Role) && !run.Offline.IsCompleted)
                : _stopping && _runs.TryGetValue(name.On(context.Node), out var mount) && !mount.Offline.IsCompleted;
        }
    }

    /// <summary>The planner judged by a report, and a mount may have failed since. What already runs is adopted anyway.</summary>
    private bool AwaitsVolume(ClusterView view, RoleSpec spec) =>
        !_stopping && !_held.Any(unit => unit.Role == spec.Name.Value)
        && spec.SharedVolumes.Any(volume => _runs.GetValueOrDefault(volume.On(context.Node)) is not { IsWhole: true } || AwaitsFence(view, volume));

    /// <summary>The volume's server may still accept the writes of a node whose lease has ended (leases rule 29).</summary>
    private bool AwaitsFence(ClusterView view, RoleName volume)
    {
        var awaits = (context.MountReportOf(volume)?.FenceRevision ?? 0) < view.FenceRevision();
        _awaitsFence |= awaits;
        return awaits;
    }

    private void AbandonRuns()
    {
        if (_runs.Count > 0) planner.Interruptions = [.. _runs.Where(run => run.Value.IsWhole).Select(run => new Interruption(run.Key, run.Value.Epoch, context.Clock.Now))];
        foreach (var run in _runs.Values) run.Abandon();
        _runs.Clear();
        _reported.Clear();
    }

    /// <summary>Follows the placements until cancelled.</summary>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        while (!cancellationToken.IsCancellationRequested)
        {
            progress.Beat("role runner");
            var state = feed.Current;
            var (nudge, pause) = (_nudge.Next, keeper.RenewInterval);
            var acted = false;
            if (state is not null && keeper.MayActOn(state.View))
            {
                acted = true;
                lock (_runs)
                {
                    EndStrays(state.View, cancellationToken);
                    Follow(state.View, cancellationToken);
                }

                _takeovers.See(state, context.Clock.Now);

                pause = await ReportAsync(state.View, cancellationToken);
                if (_awaitsFence) pause = FencePause;
            }

            try
            {
                // What lets it act is a renewal, and that is no news.
                await (acted ? feed.WaitForNewsAsync(state, pause, cancellationToken, nudge) : feed.WaitForChangeAsync(state, pause, cancellationToken, nudge));
            }
            catch (OperationCanceledException) when (cancellationToken.IsCancellationRequested)
            {
                return;
            }
        }
    }

    private void Follow(ClusterView view, CancellationToken cancellationToken)
    {
        var incarnation = keeper.Standing.Incarnation;
        if (incarnation != _incarnation)
        {
            AbandonRuns();
            _incarnation = incarnation;
        }

        var wall = context.Time.GetUtcNow();
        _awaitsFence = false;
        foreach (var (name, placement) in view.Placements)
        {
            if (view.WhyFrozen(name) is not null) continue; // What runs goes on, and nothing is begun.
            var mine = placement.Value.Owner == context.Node && placement.Value.OwnerIncarnation == incarnation;
            _runs.TryGetValue(name, out var run);
            if (run is not null && (!mine || placement.Value.IsFree || run.Epoch != placement.Value.Epoch))
            {
                // A view may be older than the epoch that is running here, never the other way round.
                if (run.Epoch < placement.Value.Epoch || !mine) Release(name, run, incarnation, cancellationToken);
                continue;
            }

            if (!mine || placement.Value.IsFree || _straying.Contains(name) || !TryFindSpec(view, name, wall, out var spec)) continue;
            if (placement.Value.Phase == PlacementPhase.Assigned)
            {
                if (run is null && AwaitsVolume(view, spec)) continue;
                if (!_stopping && _releasing.Contains(name) && _takenBack.Add(name)) run?.Stay();
                if (run is null) Begin(view, spec, placement.Value, incarnation, leaving: _stopping);
                else if (run.Spec != spec) run.Declare(spec);
            }
            else
            {
                Release(name, run ?? Begin(view, spec, placement.Value, incarnation, leaving: true), incarnation, cancellationToken);
            }
        }
    }

    /// <summary>The declaration to follow now: with the maintenance that the role is in, be it its own or the cluster's, and without one that is over.</summary>
    private static bool TryFindSpec(ClusterView view, RoleName name, DateTimeOffset wall, [NotNullWhen(true)] out RoleSpec? spec)
    {
        if (!view.TryFindRole(name, out spec, out _)) return false;
        spec = spec with { Maintenance = MaintenanceMode.Of(view, spec, wall) is { } mode ? mode.Maintenance with { Reminders = 0 } : null };
        return true;
    }

    private void Release(RoleName name, RoleRun run, long incarnation, CancellationToken cancellationToken)
    {
        if (_releasing.Add(name)) _ = ReleaseAsync(name, run, incarnation, cancellationToken);
        else if (_takenBack.Remove(name)) run.Leave(); // The first release still waits for it.
    }

    private RoleRun Begin(ClusterView view, RoleSpec spec, Placement placement, long incarnation, bool leaving)
    {
        var held = _held.Where(unit => unit.Role == spec.Name.Value && unit.Epoch == placement.Epoch.ToLeash()).ToList();
        _held = _held.RemoveRange(held);
        if (!leaving || held.Count > 0) context.Journal.Add(held.Count > 0 ? "role.adopted" : "role.starting", held.Count > 0
            ? $"Role {spec.Name} is already running at epoch {placement.Epoch} and was adopted from the previous agent."
            : $"Role {spec.Name} is starting at epoch {placement.Epoch}. {placement.History.FirstOrDefault()?.Because.Sentence}".TrimEnd(), spec.Name.Value, epoch: placement.Epoch.ToString());
        // The first start only: who told something at this epoch has begun before.
        var told = view.Statuses.TryGetValue(spec.Name, out var status) ? status.Value : null;
        var isNew = held.Count == 0 && told?.Epoch != placement.Epoch;
        var arrival = new Arrival(isNew && !leaving ? placement.Kind : null, _takeovers.Since(placement), told?.Takeovers ?? []);
        var run = new RoleRun(spec, placement.Epoch, incarnation, held, leaving, handedOver: isNew && placement.HandedOver, arrival, context);
        run.Changed += () => _nudge.Set();
        _runs[spec.Name] = run;
        foreach (var unit in held)
        {
            if (_ended.TryGetValue(unit.Unit, out var exited)) run.OnExit(exited.Unit, exited.ProcessId, exited.ExitCode);
        }

        return run;
    }

    private void Forget(RoleName name)
    {
        _runs.Remove(name);
        _reported.Remove(name);
        _handovers.Forget(name);
    }

    /// <summary>Takes a role offline, closes its epoch at the leash, and only then records it as released (leases rule 11).</summary>
    private async Task ReleaseAsync(RoleName name, RoleRun run, long incarnation, CancellationToken cancellationToken)
    {
        var (epoch, wasOnline) = (run.Epoch, run.Status.State == OnlineState.Online && run.IsWhole);
        try
        {
            run.Leave();
            await run.Offline.WaitAsync(cancellationToken);
            await CloseEpochAsync(name, epoch, cancellationToken);
            while (feed.Current is { } state && state.View.Placements.TryGetValue(name, out var placement) && placement.Value is { Phase: PlacementPhase.Releasing } releasing
                && releasing.Epoch == epoch && releasing.Owner == context.Node && releasing.OwnerIncarnation == incarnation)
            {
                if (state.View.WhyFrozen(name) is not null)
                {
                    await feed.WaitForNewsAsync(state, cancellationToken);
                    continue;
                }

                var released = releasing with { Phase = PlacementPhase.Released };
                var outcome = await planner.PassOnAsync(released, placement.Revision, wasOnline, cancellationToken) ?? await registry.ReleaseAsync(released, placement.Revision, cancellationToken);
                if (outcome is CommitOutcome.Committed) context.Journal.Add("role.released", $"Role {name} is offline here and its epoch {epoch} is closed.", name.Value, epoch: epoch.ToString(),
                    data: new JournalData(Owner: new OwnerEntry(name.Value, context.Node.Value, epoch.ToString(), Ended: true, null, null)));
                await SeeAsync(outcome, state.View, cancellationToken);
            }
        }
        catch (Exception exception) when (exception is LeashRefusedException or OperationCanceledException)
        {
            // The lease ended meanwhile (then the leash ended the role), or the agent is stopping.
            if (exception is LeashRefusedException)
            {
                Log.NotReleased(logger, name.Value, exception.Message);
                await context.Time.PauseAsync(keeper.RenewInterval, cancellationToken);
            }
        }
        finally
        {
            lock (_runs)
            {
                _releasing.Remove(name);
                _takenBack.Remove(name);
                if (_runs.TryGetValue(name, out var present) && ReferenceEquals(present, run)) Forget(name);
            }

            _nudge.Set();
        }
    }

    /// <summary>
    /// Closes an epoch at the leash. It is refused while anything of the role is left, and something may be that this agent does not know of: a leash that stood still makes what it was asked
    /// for when it goes on, long after nobody waits for it any more.
    /// </summary>
    private async Task CloseEpochAsync(RoleName name, Epoch epoch, CancellationToken cancellationToken)
    {
        try
        {
            await context.Leash.CloseEpochAsync(name.Value, epoch.ToLeash(), cancellationToken);
        }
        catch (LeashRefusedException)
        {
            var left = (await context.Leash.GetStateAsync(cancellationToken)).Units.Where(unit => unit.Role == name.Value).OrderBy(unit => unit.Kind).ToList(); // Processes before what they stand on.
            if (left.Count == 0) throw;
            foreach (var unit in left)
            {
                TellStray(unit);
                await context.Leash.EndAsync(unit, cancellationToken);
            }

            await context.Leash.CloseEpochAsync(name.Value, epoch.ToLeash(), cancellationToken);
        }
    }

    private async Task SeeAsync(CommitOutcome outcome, ClusterView judged, CancellationToken cancellationToken)
    {
        try
        {
            await feed.SeeAsync(outcome, judged, cancellationToken);
        }
        catch (StoreUnavailableException)
        {
            await Task.Delay(TimeSpan.FromMilliseconds(25), context.Time, cancellationToken);
        }
    }

    /// <summary>Tells how the roles are that run here, and returns when to look again.</summary>
    private async Task<TimeSpan> ReportAsync(ClusterView view, CancellationToken cancellationToken)
    {
        List<(RoleStatus Status, long Revision)> news = [];
        var pause = keeper.LongestRest;
        lock (_runs)
        {
            foreach (var (name, run) in _runs)
            {
                if (IsReported(name, run.Status, view) || view.WhyFrozen(name) is not null || !view.Placements.TryGetValue(name, out var placement) || placement.Value.Epoch != run.Epoch) continue;
                var status = run.Status;
                if (_handovers.Postponement(status, view.Statuses.GetValueOrDefault(name).Value, placement.Value, context.Clock.Now) is not { } rest) news.Add((status, placement.Revision));
                else if (rest < pause) pause = rest;
            }
        }

        var isTold = true;
        foreach (var (together, reports) in TransactionBatch.Pack(news, report => ClusterRegistry.Report(report.Status, report.Revision), MostReports))
        {
            var outcome = await registry.Store.CommitAsync(reports, cancellationToken);
            isTold &= outcome is CommitOutcome.Committed;
            switch (outcome)
            {
                case CommitOutcome.Committed committed:
                    lock (_runs)
                    {
                        foreach (var (status, _) in together) _reported[status.Role] = (status, committed.Revision);
                    }

                    break;
                case CommitOutcome.Conflict lost:
                    await SeeAsync(lost, view, cancellationToken); // A placement moved on; the next round reports against it.
                    break;
            }
        }

        return isTold || pause < keeper.RenewInterval ? pause : keeper.RenewInterval;
    }

    /// <summary>Whether the store has this status, and not an older one whose commit was taken for lost and arrived after it.</summary>
    private bool IsReported(RoleName name, RoleStatus status, ClusterView view) =>
        _reported.TryGetValue(name, out var told) && told.Status == status
        && (view.Revision < told.Revision || (view.Statuses.TryGetValue(name, out var stored) && stored.Value == status));

    /// <summary>Ends what an earlier agent left running that no placement gives this node now; beside the loop, because it may take long.</summary>
    private void EndStrays(ClusterView view, CancellationToken cancellationToken)
    {
        if (_held.IsEmpty || keeper.Standing.ArmedUntil is null) return;
        var strays = _held.Where(unit => view.WhyFrozen(new RoleName(unit.Role!)) is null && (!view.Placements.TryGetValue(new RoleName(unit.Role!), out var placement) || placement.Value.IsFree
            || placement.Value.Owner != context.Node || placement.Value.Epoch.ToLeash() != unit.Epoch) && !IsReceivedGuest(view, new RoleName(unit.Role!))).ToList();
        _held = _held.RemoveRange(strays);
        foreach (var role in strays.GroupBy(unit => new RoleName(unit.Role!)))
        {
            _straying.Add(role.Key); // Nothing of the role is started here before these are gone.
            _ = EndStraysAsync(role.Key, [.. role.OrderBy(unit => unit.Kind)], cancellationToken); // Processes before what they stand on.
        }
    }

    /// <summary>Whether the role's unit here may be the only copy of a guest that this node is about to own.</summary>
    private bool IsReceivedGuest(ClusterView view, RoleName role) =>
        view.Placements.GetValueOrDefault(role).Value?.Migration is { Stage: MigrationStage.Received or MigrationStage.HandedOver } migration
        && MigrationRules.FateOfCopy(view, role, migration.Id, context.Node, keeper.Standing.Incarnation) == CopyFate.Keep;

    private async Task EndStraysAsync(RoleName role, IEnumerable<HeldUnit> strays, CancellationToken cancellationToken)
    {
        foreach (var stray in strays)
        {
            TellStray(stray);
            while (!cancellationToken.IsCancellationRequested)
            {
                try
                {
                    await context.Leash.EndAsync(stray, cancellationToken);
                    break;
                }
                catch (LeashRefusedException exception)
                {
                    Log.StrayNotEnded(logger, stray.Unit, exception.Message);
                    await context.Time.PauseAsync(StrayPause, cancellationToken);
                }
                catch (OperationCanceledException)
                {
                    return;
                }
            }
        }

        lock (_runs) _straying.Remove(role);
        _nudge.Set();
    }

    private void TellStray(HeldUnit stray) =>
        context.Journal.Add("role.stray", $"Stopping {stray.Unit}, left over from epoch {stray.Epoch}.", stray.Role, epoch: stray.Epoch.ToString());

    private static partial class Log // Event ids 2300-2399: roles.
    {
        [LoggerMessage(2300, LogLevel.Warning, "Role {Role} was not released: {Reason}")]
        public static partial void NotReleased(ILogger logger, string role, string reason);

        [LoggerMessage(2301, LogLevel.Warning, "{Unit}, left by the previous agent, could not be stopped yet: {Reason}")]
        public static partial void StrayNotEnded(ILogger logger, string unit, string reason);
    }
}
