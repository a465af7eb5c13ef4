using System.Collections.Immutable;
using Holdfast.Cluster.Fencing;
using Holdfast.Cluster.Leases;
using Holdfast.Cluster.Naming;
using Holdfast.Cluster.Nodes;
using Holdfast.Cluster.ReplicatedDisks;
using Holdfast.Cluster.Roles;
using Holdfast.Cluster.Syncs;

namespace Holdfast.Cluster.Planning;

/// <summary>Where everything would be after something happened.</summary>
/// <param name="Placements">Every placement, once the cluster has come to rest.</param>
/// <param name="Moved">The roles whose owner is another than before, by name.</param>
/// <param name="Waiting">The roles that would not be where they shall be, and why.</param>
/// <param name="Quorum">The votes that are left.</param>
public sealed record WhatIfOutcome(
    ImmutableSortedDictionary<RoleName, Placement> Placements,
    ImmutableArray<RoleName> Moved,
    ImmutableSortedDictionary<RoleName, Because> Waiting,
    StoreQuorum Quorum)
{
    /// <summary>Gets the replicated roles that would be online, but whose commits would wait for a standby.</summary>
    public ImmutableSortedSet<RoleName> WritesBlocked { get; init; } = [];
}

/// <summary>Runs the planner on a state that is not there: the same rules, nothing committed.</summary>
public static class WhatIf
{
    // Far more than any plan needs: every round settles a start tier, or as much of it as fits into one commit, or one move of the load spread.
    private const int MostRounds = 200;

    /// <summary>Returns what would become of the roles if these nodes fell silent now and everything else worked.</summary>
    /// <exception cref="HoldfastException">Code <c>node.not-found</c>.</exception>
    public static WhatIfOutcome NodesLost(ClusterView view, Observations seen, params ImmutableArray<NodeName> lost)
    {
        foreach (var node in lost) RequireNode(view, node);
        return Lost(view, seen, lost);
    }

    /// <summary>Returns what would become of the roles if one of them were declared differently.</summary>
    public static WhatIfOutcome Declared(ClusterView view, Observations seen, RoleSpec role)
    {
        var changed = view with { Roles = view.Roles.SetItem(role.Name, new(role, view.Revision + 1)), Revision = view.Revision + 1 };
        return OutcomeOf(view, AtRest(changed, AllHeard(view, seen), spread: false), StoreQuorum.Of(view));
    }

    /// <summary>
    /// Returns which node would own a role next if its present owner ended now, and that were known where it must be; null when nobody
    /// would. For a role without an owner it is the best candidate.
    /// </summary>
    public static NodeName? NextOwner(ClusterView view, Observations seen, RoleName role) =>
        NextOwner(view, seen, role, []);

    /// <summary>Returns the same for any role. The loss of each node is planned only once.</summary>
    public static Func<RoleName, NodeName?> NextOwners(ClusterView view, Observations seen)
    {
        Dictionary<NodeName, ClusterView> losses = [];
        return role => NextOwner(view, seen, role, losses);
    }

    private static NodeName? NextOwner(
        ClusterView view, Observations seen, RoleName role, Dictionary<NodeName, ClusterView> losses)
    {
        if (!view.Placements.TryGetValue(role, out var now) || now.Value is not { IsFree: false, Owner: { } owner })
        {
            return Planner.Candidates(view, seen, role).FirstOrDefault(candidate => candidate.Eligible)?.Node;
        }

        if (!StoreQuorum.Of(view, owner).Holds) return null;
        if (!losses.TryGetValue(owner, out var after))
            losses[owner] = after = AtRest(Without(view, [owner], confirmed: true), AllHeard(view, seen)).View;
        // Who takes it first; where spreading the load brings it later is another question.
        return after.Placements[role].Value.History
            .LastOrDefault(decision => decision.Epoch > now.Value.Epoch && decision.Phase == PlacementPhase.Assigned)?.Owner;
    }

    /// <summary>Returns what would happen if a node were drained, switched off and came back: whether it may be, what moves, and what is without a second place meanwhile.</summary>
    /// <exception cref="HoldfastException">Code <c>node.not-found</c>.</exception>
    public static RebootOutlook Reboot(ClusterView view, Observations seen, NodeName node)
    {
        var record = RequireNode(view, node);
        var heard = AllHeard(view, seen);
        var draining = view with { Nodes = view.Nodes.SetItem(node, new(record with { Intent = NodeIntent.Draining }, view.Revision + 1)), Revision = view.Revision + 1 };
        var (drained, waiting) = AtRest(draining, heard);
        var quorum = StoreQuorum.Of(view, node);
        var stay = waiting.Where(role => OwnerIn(drained, role.Key) == node && !view.IsSync(role.Key)).ToImmutableSortedDictionary();
        stay = stay.SetItems(view.RolesServedBy([node]));
        var before = Uncovered(view, heard, []);
        var after = quorum.Holds ? Uncovered(drained, heard, [node]) : [];
        return new(
            node, quorum,
            [.. drained.Placements.Where(p => OwnerIn(view, p.Key) == node && !p.Value.Value.IsFree && p.Value.Value.Owner != node).Select(p => (p.Key, p.Value.Value.Owner!.Value))],
            stay, [.. after.Except(before).Where(role => !stay.ContainsKey(role))], before);
    }

    /// <summary>Returns what would become of the roles for each node and each pair of nodes lost at once: the two-failure map. Lazily, since there may be many pairs.</summary>
    /// <param name="pairs">Whether two at once are asked about too.</param>
    public static IEnumerable<(ImmutableArray<NodeName> Lost, WhatIfOutcome Outcome)> Failures(ClusterView view, Observations seen, bool pairs = true)
    {
        var nodes = view.Nodes.Values.Where(node => node.Value is { Intent: not NodeIntent.Evicted, Kind: not NodeKind.Client } && view.IsThere(node.Value.Name)).Select(node => node.Value.Name).ToList();
        var sets = nodes.Select(one => (ImmutableArray<NodeName>)[one]).Concat(!pairs ? [] : nodes.SelectMany((one, index) => nodes.Skip(index + 1).Select(other => (ImmutableArray<NodeName>)[one, other])));
        foreach (var lost in sets) yield return (lost, Lost(view, seen, lost));
    }

    /// <summary>Returns the roles of a loss that wait for nothing but an operator's word that the nodes are off; what only follows such a role waits for it too.</summary>
    public static ImmutableArray<RoleName> NeedWord(ClusterView view, Observations seen, ImmutableArray<NodeName> lost, WhatIfOutcome outcome) =>
        outcome.Waiting.Values.All(because => because.Rule != "unconfirmed-end") ? []
            : WithoutPlace(view, AllHeard(view, seen), lost) is var still ? [.. outcome.Waiting.Keys.Where(role => !still.ContainsKey(role))] : [];

    private static NodeRecord RequireNode(ClusterView view, NodeName node) =>
        view.Nodes.TryGetValue(node, out var record) && record.Value.Intent != NodeIntent.Evicted ? record.Value
            : throw new HoldfastException(ErrorKind.NotFound, "node.not-found", $"There is no node '{node}'.", "'holdfast node list' shows the nodes.");

    private static WhatIfOutcome Lost(ClusterView view, Observations seen, ImmutableArray<NodeName> lost)
    {
        var (quorum, heard) = (StoreQuorum.Of(view, [.. lost]), AllHeard(view, seen));
        var rest = quorum.Holds ? AtRest(Without(view, lost, confirmed: false), heard) : Stopped(view, quorum);
        return OutcomeOf(view, rest with { Waiting = rest.Waiting.SetItems(view.RolesServedBy(lost)) }, quorum);
    }

    /// <summary>The roles that would wait although these nodes were known to be off.</summary>
    private static ImmutableSortedDictionary<RoleName, Because> WithoutPlace(ClusterView view, Observations heard, ImmutableArray<NodeName> lost)
    {
        var quorum = StoreQuorum.Of(view, [.. lost]);
        return (quorum.Holds ? AtRest(Without(view, lost, confirmed: true), heard, spread: false) : Stopped(view, quorum)).Waiting;
    }

    /// <summary>The roles that are where they shall be, and would not be if their owner were lost too.</summary>
    private static ImmutableSortedSet<RoleName> Uncovered(ClusterView view, Observations heard, ImmutableArray<NodeName> away)
    {
        var uncovered = ImmutableSortedSet.CreateBuilder<RoleName>();
        foreach (var owned in view.Placements.Values.Select(p => p.Value).Where(p => p is { IsFree: false, Owner: not null } && view.Roles.ContainsKey(p.Role) && !view.IsSync(p.Role)).GroupBy(p => p.Owner!.Value))
        {
            if (away.Contains(owned.Key)) continue;
            var waiting = WithoutPlace(view, heard, [.. away, owned.Key]); // An operator's word is a second place that has to be asked for, not one that is missing.
            uncovered.UnionWith(owned.Select(p => p.Role).Where(waiting.ContainsKey));
        }

        return uncovered.ToImmutable();
    }

    private static WhatIfOutcome OutcomeOf(ClusterView before, Rest after, StoreQuorum quorum) => new(
        after.View.Placements.ToImmutableSortedDictionary(p => p.Key, p => p.Value.Value),
        [.. after.View.Placements.Where(p => OwnerIn(before, p.Key) != p.Value.Value.Owner).Select(p => p.Key)],
        after.Waiting, quorum) { WritesBlocked = quorum.Holds ? ReplicationForecast.Blocked(after.View) : [] };

    private static Rest Stopped(ClusterView view, StoreQuorum quorum) => new(
        view, view.Roles.Values.Where(role => role.Value is { Desired: DesiredState.Online, Deleting: false }).ToImmutableSortedDictionary(role => role.Value.Name, _ => Because.Of("no-quorum", quorum.ToString())));

    /// <param name="after">What happened.</param>
    /// <param name="watching">What is seen of it.</param>
    /// <param name="spread">Until loads are spread too: each move of that is a round, and who only asks whether everything has a place need not wait for it.</param>
    private static Rest AtRest(ClusterView after, Observations watching, bool spread = true)
    {
        for (var round = 0; ; round++)
        {
            after = ReplicationForecast.Settle(after, watching.Wall);
            var plan = Planner.Plan(after, watching);
            if (round == MostRounds || plan.Steps.All(step => !spread && step is PlanStep.Place { Next.Kind: ChangeKind.LoadSpread })) return new(after, plan.Waiting);
            after = plan.Steps.Aggregate(after, (v, step) => v.Apply(step, v.Revision + 1));
            after = ReplicationForecast.Settle(after, watching.Wall); // A primary records its shutdown before it releases.
            var judgement = LeaseJudgement.Of(after, watching);
            // Once every owner has done its part, only what was placed since has one to do.
            var due = round == 0 ? after.Placements.Values.Select(placement => placement.Value) : plan.Steps.OfType<PlanStep.Place>().Select(place => place.Next);
            after = due.Aggregate(after, (v, placement) => OwnerDoesItsPart(v, judgement, placement));
        }
    }

    private static NodeName? OwnerIn(ClusterView view, RoleName role) => view.Placements.TryGetValue(role, out var placement) ? placement.Value.Owner : null;

    private static ClusterView Without(ClusterView view, ImmutableArray<NodeName> lost, bool confirmed) => lost.Aggregate(view, (v, node) =>
        v.IsThere(node)
            ? v with { Leases = v.Leases.SetItem(node, new(v.Leases[node].Value with { State = LeaseState.Ended, EndedClean = false, ConfirmedDown = confirmed || IsSwitchedOff(view, node) }, v.Revision + 1)), Revision = v.Revision + 1 }
            : v);

    /// <summary>Whether a lost node would be switched off because of a role that it has; what else it has then need not wait either.</summary>
    private static bool IsSwitchedOff(ClusterView view, NodeName node) => view.Placements.Values.Any(placement =>
        placement.Value is { IsFree: false } && placement.Value.Owner == node && view.TryFindRole(placement.Value.Role, out var role, out _) && PowerFencing.Covers(view, role, node));

    // The question is about the cluster, not about a renewal that happens to be late at this instant.
    private static Observations AllHeard(ClusterView view, Observations seen) =>
        seen with { Leases = view.Leases.ToImmutableDictionary(l => l.Key, l => new LeaseObservation(l.Value.Revision, seen.Now)) };

    private static ClusterView OwnerDoesItsPart(ClusterView view, LeaseJudgement judgement, Placement placement)
    {
        if (placement.IsFree || placement.Owner is not { } owner || judgement.FateOfOwner(placement) is not null) return view;

        var revision = view.Revision + 1;
        if (placement.Migration is { } migration && migration.IsPending())
        {
            if (judgement[migration.Target].Standing != LeaseStanding.Live) return view;
            placement = placement.Releasing(migration.Kind, migration.Target);
        }

        if (placement.Phase == PlacementPhase.Releasing)
        {
            return view with { Placements = view.Placements.SetItem(placement.Role, new(placement with { Phase = PlacementPhase.Released }, revision)), Revision = revision };
        }

        if (view.Statuses.TryGetValue(placement.Role, out var said) && said.Value is { State: OnlineState.Online, GivenUp: false } && said.Value.Epoch == placement.Epoch && said.Value.Node == owner) return view;
        var status = new RoleStatus { Role = placement.Role, Node = owner, Epoch = placement.Epoch, State = OnlineState.Online, Reason = "what-if" };
        return view with { Statuses = view.Statuses.SetItem(placement.Role, new(status, revision)), Revision = revision };
    }

    /// <summary>A cluster in which the planner wants nothing more, and the roles that wait there.</summary>
    private sealed record Rest(ClusterView View, ImmutableSortedDictionary<RoleName, Because> Waiting);
}
