using System.Collections.Immutable;
using Holdfast.Cluster.Naming;
using Holdfast.Cluster.Nodes;
using Holdfast.Cluster.Planning.Rules;
using Holdfast.Cluster.Roles;

namespace Holdfast.Cluster.Planning;

/// <summary>What people ask for by hand, checked against the same judgement that the planner uses.</summary>
internal static class RoleRequests
{
    public static RoleState Require(ClusterView view, RoleName role) =>
        RoleState.TryRead(view, role, out var state)
            ? state
            : throw new HoldfastException(ErrorKind.NotFound, "role.not-found", $"There is no role '{role}'.", "'holdfast role list' shows the roles.");

    public static ImmutableArray<Contender> Candidates(ClusterView view, Observations seen, RoleState role, LeaseJudgement judgement, ChangeKind? cause = null)
    {
        var roles = RoleState.InOrder(view);
        var loads = LoadMap.Of(roles, judgement);
        return CandidateRanking.Rank(view, role, judgement, loads, new Relations(roles, judgement, loads), seen.Wall, cause);
    }

    public static PlanStep.Place Move(ClusterView view, Observations seen, RoleName name, NodeName? to)
    {
        var role = Require(view, name);
        var judgement = LeaseJudgement.Of(view, seen);
        RequireNoMaintenance(view, role.Spec, seen.Wall);
        if (to is not null && to == role.Placement.Value.Owner && IsStuck(role, judgement))
            return TakeBack(role, judgement, seen.Wall);
        var owner = RequireMovable(role, judgement);
        if (to is { } named && !view.Nodes.ContainsKey(named))
        {
            throw new HoldfastException(ErrorKind.NotFound, "node.not-found", $"There is no node '{named}'.", "'holdfast node list' shows the nodes.");
        }

        var candidates = Candidates(view, seen, role, judgement);
        var chosen = to is { } node
            ? candidates.Single(c => c.Node == node)
            : candidates.FirstOrDefault(c => c.Eligible && c.Node != owner)
                ?? throw new HoldfastException(ErrorKind.Conflict, "role.nowhere-to-go",
                    $"No other node can run {name}: {string.Join("; ", candidates.Where(c => c.Node != owner))}.", $"'holdfast role explain {name}' shows why.",
                    details: new(SuggestedAction.Show($"role:{name}")));
        if (chosen.Node == owner) throw NotEligible(name, $"{chosen.Node} already owns {name}.");
        if (!chosen.Eligible) throw NotEligible(name, $"{chosen.Node} cannot run {name}: it {chosen.WhyNot}.");
        if (chosen.Unreached > view.PingResultOf(owner, name)?.Unreached.Length)
            throw NotEligible(name, $"{chosen.Node} reaches fewer ping targets of {name} than {owner}, so the role would move back.");

        var because = Because.Of("planned-move", $"A move of {name} from {owner} to {chosen.Node} was requested.", $"{chosen}");
        var next = role.MovingTo(chosen, ChangeKind.PlannedMove).Remembering(because, seen.Wall);
        return new(next, role.Placement.Revision, LostOwner: null, because);
    }

    public static PlanStep.Place Failback(ClusterView view, Observations seen, RoleName name)
    {
        var role = Require(view, name);
        RequireNoMaintenance(view, role.Spec, seen.Wall);
        var judgement = LeaseJudgement.Of(view, seen);
        var owner = RequireMovable(role, judgement);
        var standing = CandidateRanking.PreferenceOf(role.Spec, owner);
        var better = role.Spec.PreferredOwners.Take(standing).ToList();
        var candidates = Candidates(view, seen, role, judgement).Where(c => better.Contains(c.Node)).ToList();
        var chosen = candidates.Where(c => c.Eligible).MinBy(c => CandidateRanking.PreferenceOf(role.Spec, c.Node))
            ?? throw new HoldfastException(ErrorKind.Conflict, "role.nowhere-better",
                better.Count == 0 ? $"{name} has no preferred owner that ranks above {owner}." : $"No preferred owner of {name} that ranks above {owner} is eligible: {string.Join("; ", candidates)}.", $"'holdfast role explain {name}' shows why.",
                details: new(SuggestedAction.Show($"role:{name}")));

        var because = Because.Of("failback", $"A failback of {name} from {owner} to {chosen.Node} was requested.", $"{chosen}");
        return new(role.MovingTo(chosen, ChangeKind.Failback).Remembering(because, seen.Wall), role.Placement.Revision, LostOwner: null, because);
    }

    public static PlanStep.Place Stay(ClusterView view, Observations seen, RoleName name)
    {
        var role = Require(view, name);
        RequireNoMaintenance(view, role.Spec, seen.Wall);
        var owner = RequireMovable(role, LeaseJudgement.Of(view, seen));
        var because = Because.Of("stay", $"Failback was declined: {name} stays on {owner} until its owner changes for another reason.");
        return new((role.Placement.Value with { Kind = ChangeKind.PlannedMove }).Remembering(because, seen.Wall), role.Placement.Revision, LostOwner: null, because);
    }

    public static PlanStep.Place RestartAfterFailure(ClusterView view, RoleName name, DateTimeOffset wall)
    {
        var role = Require(view, name);
        RequireNoMaintenance(view, role.Spec, wall);
        if (role.Placement.Value.Phase != PlacementPhase.Failed)
        {
            throw new HoldfastException(ErrorKind.Conflict, "role.not-failed", $"{name} has not failed.", $"'holdfast role explain {name}' shows its status.",
                details: new(SuggestedAction.Show($"role:{name}")));
        }

        var because = Because.Of("start-again", $"A start of {name} was requested after it exceeded its failover limit.");
        var next = (role.Placement.Value.Released(ChangeKind.FirstStart) with { Failures = [] }).Remembering(because, wall);
        return new(next, role.Placement.Revision, LostOwner: null, because);
    }

    /// <summary>What is asked for by hand in a maintenance would only be done when that is over; so it is refused, and the way out is named.</summary>
    /// <exception cref="HoldfastException">Code <c>role.in-maintenance</c>.</exception>
    public static void RequireNoMaintenance(ClusterView view, RoleSpec role, DateTimeOffset now)
    {
        if (MaintenanceMode.Of(view, role, now) is { } mode)
            throw new HoldfastException(ErrorKind.Conflict, "role.in-maintenance", $"{role.Name} {mode.Phrase}, so it cannot be started, stopped or moved.", $"End maintenance first: {mode.HowToEnd(role)}",
            details: new(SuggestedAction.EndMaintenance(mode.OfCluster ? "cluster" : $"role:{role.Name.Role}")));
    }

    private static bool IsStuck(RoleState role, LeaseJudgement judgement) =>
        role is { IsWantedOnline: true, IsInstance: false, IsReplicated: false, Status.GivenUp: false }
        && role.Placement.Value is { Phase: PlacementPhase.Releasing } placement
        && judgement.FateOfOwner(placement) is null
        && role.Status.Resources.Any(resource => resource.IsStuck);

    /// <summary>The epoch stays. If the stop has ended meanwhile, the leash refuses that epoch (ADR 181).</summary>
    private static PlanStep.Place TakeBack(RoleState role, LeaseJudgement judgement, DateTimeOffset wall)
    {
        var owner = role.Placement.Value.Owner!.Value;
        if (judgement[owner].Record?.Intent == NodeIntent.Draining)
            throw new HoldfastException(ErrorKind.Conflict, "node.not-eligible",
                $"{role.Name} cannot stay on {owner}, which is being drained.",
                $"End the drain first: holdfast node resume {owner}");
        if (!CandidateRanking.IsPossible(role.Spec, owner))
            throw NotEligible(role.Name, $"{owner} is no longer a possible owner of {role.Name}.");

        var because = Because.Of("take-back", $"{role.Name} could not be stopped on {owner}, and stays there.");
        var next = role.Placement.Value with
        {
            Phase = PlacementPhase.Assigned, Kind = ChangeKind.PlannedMove, Target = null, HandedOver = false,
        };
        return new(next.Remembering(because, wall), role.Placement.Revision, LostOwner: null, because);
    }

    private static NodeName RequireMovable(RoleState role, LeaseJudgement judgement)
    {
        if (role.Spec.Mode == RoleMode.Everywhere)
            throw new HoldfastException(ErrorKind.Conflict, "role.everywhere", $"{role.Name.Role} runs on every possible owner and cannot be moved.", "To keep it off a node, list only the other nodes in possible-owners.");
        if (role is { IsInstance: true, Spec.Volume: not null })
            throw new HoldfastException(ErrorKind.Conflict, "role.everywhere", $"{role.Name} is a mount of a shared volume and cannot be moved.", $"To move the attachment: holdfast volume move {role.Name.Role}");
        if (role.Spec.Volume is { InMaintenance: true })
            throw new HoldfastException(ErrorKind.Conflict, "role.in-maintenance", $"Shared volume {role.Name} is in maintenance mode, so it cannot be moved.", $"End maintenance first: holdfast volume maintenance {role.Name} --end",
                details: new(SuggestedAction.EndMaintenance($"shared-volume:{role.Name}")));
        if (role.IsInstance)
            throw new HoldfastException(ErrorKind.Conflict, "role.everywhere", $"{role.Name} is a member of a replicated database and cannot be moved.", $"To move the primary: holdfast role move {role.Name.Role}");
        var placement = role.Placement.Value;
        if (!role.IsWantedOnline) throw NotOnline(role, "is set to offline",
            $"Start it first: holdfast role start {role.Name}", new(SuggestedAction.Start($"role:{role.Name}")));
        return placement switch
        {
            { Phase: PlacementPhase.Failed } => throw NotOnline(role, "exceeded its failover limit", $"Fix the cause, then: holdfast role start {role.Name}"),
            _ when IsStuck(role, judgement) => throw NotOnline(role, $"cannot be stopped on {placement.Owner}",
                $"See 'holdfast role show {role.Name}'. To keep it there: "
                    + $"holdfast role move {role.Name} --to {placement.Owner}"),
            { Phase: PlacementPhase.Releasing } => throw NotOnline(role, $"is being taken offline on {placement.Owner}", "Try again when it is online."),
            { Phase: PlacementPhase.Released } => throw NotOnline(role, "has no owner yet", $"'holdfast role explain {role.Name}' shows why."),
            _ when judgement.FateOfOwner(placement) is { } fate => throw NotOnline(role, $"lost its owner ({fate.Evidence})", "Failover is in progress; try again when it is online."),
            { Migration: { } migration } when migration.IsPending() => throw NotOnline(role, $"is migrating to {migration.Target}", "Try again when the migration has ended."),
            _ when LiveMigrationRule.IsGuestStarting(role) => throw NotOnline(role, $"is starting its guest on {placement.Owner}", "Try again when it is online."),
            _ => placement.Owner!.Value,
        };
    }

    private static HoldfastException NotOnline(RoleState role, string why, string hint, ErrorDetails? details = null) =>
        new(ErrorKind.Conflict, "role.not-online", $"{role.Name} cannot be moved: it {why}.", hint, details: details);

    private static HoldfastException NotEligible(RoleName role, string message) =>
        new(ErrorKind.Conflict, "node.not-eligible", message, $"'holdfast role standby {role}' shows the eligible nodes.",
            details: new(SuggestedAction.Show($"role:{role}")));
}
