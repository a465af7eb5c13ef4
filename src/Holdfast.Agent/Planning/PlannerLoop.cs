using System.Collections.Immutable;
using Holdfast.Agent.Events;
using Holdfast.Agent.Leases;
using Holdfast.Cluster.Leases;
using Holdfast.Cluster.Migration;
using Holdfast.Cluster.Naming;
using Holdfast.Cluster.Planning;
using Holdfast.Cluster.Roles;
using Holdfast.Store;
using Holdfast.Store.Registry;
using Microsoft.Extensions.Logging;

namespace Holdfast.Agent.Planning;

/// <summary>
/// Runs the planner on every change and whenever time alone may change the answer, and commits what it wants. Every node
/// does; compare-and-swap makes the rest harmless (DESIGN section 6).
/// </summary>
internal sealed partial class PlannerLoop(
    NodeName node, ClusterRegistry registry, ClusterFeed feed, LeaseKeeper keeper,
    INodeClock clock, TimeProvider time, ProgressMonitor progress, EventJournal journal, ILogger<PlannerLoop> logger)
{
    private static readonly TimeSpan Stagger = TimeSpan.FromMilliseconds(20);

    private readonly StepAges _ages = new();
    private (long News, ClockReading At, TimeSpan For)? _settled; // The last plan, when no renewal can change it.

    /// <summary>Gets whether this node, a client machine, leaves to others what is to be done: it may be slow, far away and asleep the next moment.</summary>
    public bool OnlyWatches { get; init; }

    /// <summary>Gets or sets the roles that were online here when this node's lease last expired.</summary>
    public ImmutableArray<Interruption> Interruptions { get; set; } = [];

    /// <summary>Gets why roles that are wanted online wait, as of the last plan.</summary>
    public ImmutableSortedDictionary<RoleName, Because> Waiting { get; private set; } = ImmutableSortedDictionary<RoleName, Because>.Empty;

    /// <summary>Gets what somebody is asked about, as of the last plan.</summary>
    public ImmutableSortedDictionary<RoleName, Because> Questions { get; private set; } = ImmutableSortedDictionary<RoleName, Because>.Empty;

    /// <summary>What this node knows, for the planner and for every question that the planner can answer.</summary>
    public (ClusterView View, Observations Seen)? Situation()
    {
        if (feed.Current is not { } state) return null;
        var now = clock.Now;
        return (state.View, new Observations { Now = now, Wall = time.GetUtcNow(), Interruptions = Interruptions, Leases = state.Sightings, Protected = keeper.Promises.Protected(state.View, now) });
    }

    /// <summary>Plans until cancelled.</summary>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        while (!cancellationToken.IsCancellationRequested)
        {
            progress.Beat("planner");
            var state = feed.Current;
            var pause = keeper.RenewInterval;
            try
            {
                if (state is not null && StillSettled(state) is null && keeper.Holds && Situation() is { } situation) pause = await PlanAsync(state, situation.View, situation.Seen, cancellationToken);
                if (state is not null && StillSettled(state) is { } rest) await feed.WaitForNewsAsync(state, rest, cancellationToken);
                else await feed.WaitForChangeAsync(state, pause, cancellationToken);
            }
            catch (StoreUnavailableException exception)
            {
                Log.StoreUnavailable(logger, exception.Message);
                await feed.WaitForChangeAsync(state, keeper.RenewInterval, cancellationToken);
            }
            catch (OperationCanceledException) when (cancellationToken.IsCancellationRequested)
            {
                return;
            }
        }
    }

    /// <summary>
    /// Records that the owner has released a role and, in the same commit, what follows for it: a role that is moved is its next
    /// owner's one commit earlier than if every node first had to hear that it is free. Null when nothing follows at once.
    /// </summary>
    /// <param name="wasOnline">Everything of the role was online until now: what it had, nobody else can have taken meanwhile.</param>
    public async Task<CommitOutcome?> PassOnAsync(Placement released, long judgedRevision, bool wasOnline, CancellationToken cancellationToken)
    {
        if (!keeper.Holds || Situation() is not var (view, seen)) return null;
        // As if the release were in the store; it is, when the step commits, because the step was judged at the same revision.
        view = view with { Placements = view.Placements.SetItem(released.Role, new(released, judgedRevision)) };
        if (Planner.Plan(view, seen).Steps.OfType<PlanStep.Place>().FirstOrDefault(step => step.Next.Role == released.Role) is not { } next) return null;
        next = next with { Next = next.Next with { HandedOver = wasOnline && next.Next.Phase == PlacementPhase.Assigned } };
        var (outcome, _) = await registry.CommitPlanAsync(node, view, [next], cancellationToken);
        if (outcome is CommitOutcome.Committed) Tell(next);
        return outcome;
    }

    private async Task<TimeSpan> PlanAsync(FeedState state, ClusterView view, Observations seen, CancellationToken cancellationToken)
    {
        var plan = Planner.Plan(view, seen);
        Waiting = plan.Waiting;
        var longest = plan.IsSettled ? keeper.LongestRest : keeper.RenewInterval;
        var again = plan.LookAgainIn is { } look && look < longest ? look : longest;
        if (plan.Steps.IsEmpty) TellQuestions(view, plan.Questions); // Else there is another one in a moment, and this one may not have come to every role.
        var wantedFor = _ages.OldestOf(plan.Steps, seen.Now);
        _settled = plan.IsSettled ? (state.News, seen.Now, again) : null;
        if (plan.Steps.IsEmpty || OnlyWatches) return again;

        // Whoever is to run the first role commits at once and can start without being told; the others follow in the order
        // of their names, in case it does not.
        var delay = Delay(view, seen, plan) - wantedFor;
        if (delay > TimeSpan.Zero)
        {
            await feed.WaitForChangeAsync(state, delay, cancellationToken);
            if (!ReferenceEquals(state, feed.Current)) return TimeSpan.Zero;
        }

        if (!keeper.Holds) return again; // Only a node with a valid lease plans (leases rule 13).

        // A promise may have been given since the plan was made (leases rule 22).
        if (!plan.Steps.OfType<PlanStep.EndLease>().All(end => keeper.Promises.TryBeginTakeover(view.Leases[end.Next.Node], clock.Now))) return TimeSpan.Zero;
        var (outcome, steps) = await registry.CommitPlanAsync(node, view, plan.Steps, cancellationToken);
        if (outcome is CommitOutcome.Committed) foreach (var step in steps) Tell(step);
        if (outcome is CommitOutcome.Unknown unknown) Log.Unknown(logger, unknown.Reason);
        await feed.SeeAsync(outcome, view, cancellationToken); // Never again from the same view (leases rule 13).
        return outcome switch { CommitOutcome.Committed => TimeSpan.Zero, CommitOutcome.Conflict => TimeSpan.FromMilliseconds(1), _ => TimeSpan.FromMilliseconds(20) };
    }

    /// <summary>How much longer the last plan stands: nodes renew all the time, and when nothing else happens only time can bring something to do.</summary>
    private TimeSpan? StillSettled(FeedState state) =>
        _settled is { } settled && settled.News == state.News && settled.For - clock.Now.ObservedSince(settled.At) is var rest && rest > TimeSpan.Zero ? rest : null;

    private TimeSpan Delay(ClusterView view, Observations seen, Plan plan)
    {
        var target = plan.Steps.OfType<PlanStep.Place>().Select(p => p.Next.Phase == PlacementPhase.Assigned ? p.Next.Owner : null).FirstOrDefault(owner => owner is not null);
        if (target == node) return TimeSpan.Zero;
        var rank = 0;
        foreach (var (name, lease) in view.Leases)
        {
            if (name == node) break;
            if (lease.Value.State == LeaseState.Live && !view.IsClient(name) && seen.Leases.TryGetValue(name, out var sighting) && seen.Now.ObservedSince(sighting.FirstSeen) < lease.Value.Duration / 2) rank++;
        }

        return target is null ? Stagger * rank : Stagger * (rank + 1);
    }

    private void Tell(PlanStep step)
    {
        switch (step)
        {
            case PlanStep.EndLease end:
                journal.Add("lease.ended", $"Incarnation {end.Next.Incarnation} of node {end.Next.Node} ended. {step.Because.Sentence}", because: step.Because.Rule);
                break;
            case PlanStep.Place place:
                var (kind, text) = place.Next.Phase switch
                {
                    PlacementPhase.Assigned when place.Next.Migration is { Stage: MigrationStage.Failed } => ("role.migration-failed", ""),
                    PlacementPhase.Assigned when place.Next.Migration is { Stage: MigrationStage.Requested } => ("role.migrating", $"Role {place.Next.Role} is migrating live."),
                    PlacementPhase.Assigned => ("role.assigned", $"Role {place.Next.Role} is assigned to {place.Next.Owner} at epoch {place.Next.Epoch}."),
                    PlacementPhase.Releasing => ("role.releasing", $"Role {place.Next.Role} is stopping on {place.Next.Owner}."),
                    PlacementPhase.Failed => ("role.failed", $"Role {place.Next.Role} has failed and stays offline."),
                    _ => ("role.released", $"Role {place.Next.Role} has no owner."),
                };
                journal.Add(kind, $"{text} {step.Because.Sentence}".TrimStart(), place.Next.Role.Value, epoch: place.Next.Epoch.ToString(), because: step.Because.Rule);
                break;
            case PlanStep.UpdateRole update:
                journal.Add(KindOf(step.Because), step.Because.Sentence, update.Next.Name.Value, because: step.Because.Rule);
                break;
            case PlanStep.UpdateNode { Because.Rule: "node-loss" }: // That the lease ended is told already.
                break;
            case PlanStep.UpdateSettings or PlanStep.UpdateNode:
                journal.Add(KindOf(step.Because), step.Because.Sentence, because: step.Because.Rule);
                break;
            case PlanStep.RemoveRole remove:
                journal.Add("role.removed", $"Role {remove.Role} is removed.", remove.Role.Value, because: step.Because.Rule);
                break;
        }
    }

    /// <summary>Each question is told once, by the owner of its role.</summary>
    private void TellQuestions(ClusterView view, ImmutableSortedDictionary<RoleName, Because> questions)
    {
        foreach (var (role, because) in questions)
        {
            if (!Questions.ContainsKey(role) && view.Placements[role].Value.Owner == node) journal.Add("role.failback-asked", because.Sentence, role.Value, because: because.Rule);
        }

        Questions = questions;
    }

    /// <summary><c>maintenance-ended</c> is told as <c>maintenance.ended</c>.</summary>
    private static string KindOf(Because because) => because.Rule.IndexOf('-', StringComparison.Ordinal) is > 0 and var dash ? $"{because.Rule[..dash]}.{because.Rule[(dash + 1)..]}" : because.Rule;

    private static partial class Log // Event ids 2200-2299: planning.
    {
        [LoggerMessage(2200, LogLevel.Warning, "The planner cannot reach the store: {Reason}")]
        public static partial void StoreUnavailable(ILogger logger, string reason);

        [LoggerMessage(2201, LogLevel.Warning, "The outcome of a plan commit is unknown: {Reason}")]
        public static partial void Unknown(ILogger logger, string reason);
    }
}
