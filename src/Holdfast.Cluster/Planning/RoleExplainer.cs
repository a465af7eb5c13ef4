using System.Collections.Immutable;
using Holdfast.Cluster.Fencing;
using Holdfast.Cluster.Naming;
using Holdfast.Cluster.Roles;

namespace Holdfast.Cluster.Planning;

/// <summary>Puts the planner's own answers about one role into words.</summary>
internal static class RoleExplainer
{
    public static RoleExplanation Explain(ClusterView view, Observations seen, RoleName name)
    {
        var role = RoleRequests.Require(view, name);
        if (role is { IsInstance: false, Spec.Mode: RoleMode.Everywhere }) return Everywhere(view, seen, role);
        var plan = Planner.Plan(view, seen);
        var candidates = Planner.Candidates(view, seen, name);
        var fate = LeaseJudgement.Of(view, seen).FateOfOwner(role.Placement.Value);
        return new(
            name,
            Summary(role, fate),
            role.Placement.Value,
            role.Status,
            role.Placement.Value.History.FirstOrDefault()?.Because,
            plan.Waiting.GetValueOrDefault(name),
            plan.Steps.FirstOrDefault(step => RoleOf(step) == name)?.Because,
            candidates,
            [.. Maintained(view, seen, role), .. Unwell(view, seen, role, fate), .. WouldChange(view, seen, role, fate, candidates)]);
    }

    /// <summary>A role that runs everywhere is where its instances are; each of them can be explained by its own name.</summary>
    private static RoleExplanation Everywhere(ClusterView view, Observations seen, RoleState role)
    {
        var instances = view.Instances(role.Spec).Select(instance => Explain(view, seen, instance.Name)).ToList();
        var online = instances.Count(instance => instance is { Placement.Phase: PlacementPhase.Assigned, Status.State: OnlineState.Online });
        return new(
            role.Name,
            $"{role.Name} runs on every possible owner: it is online on {online} of {instances.Count}.",
            role.Placement.Value,
            Status: null,
            WhyHere: null,
            instances.Select(instance => instance.Waiting).FirstOrDefault(waiting => waiting is not null),
            instances.Select(instance => instance.Next).FirstOrDefault(next => next is not null),
            [.. instances.SelectMany(instance => instance.Candidates.Where(candidate => candidate.Node == instance.Role.Node))
                .OrderByDescending(candidate => candidate.Eligible).ThenBy(candidate => candidate.Node).Select((candidate, index) => candidate with { Rank = candidate.Eligible ? index + 1 : 0 })],
            [.. instances.Select(instance => instance.Summary), .. Maintained(view, seen, role)]);
    }

    private static RoleName? RoleOf(PlanStep step) => step switch
    {
        PlanStep.Place place => place.Next.Role,
        PlanStep.RemoveRole remove => remove.Role,
        _ => null,
    };

    private static IEnumerable<string> Unwell(ClusterView view, Observations seen, RoleState role, OwnerFate? fate)
    {
        if (fate is null && role.Placement.Value is { Phase: PlacementPhase.Assigned, Owner: { } owner } && LeaseJudgement.Of(view, seen)[owner].Problem is { } problem)
            yield return $"{owner} {problem}. The role moves as soon as a healthy node is eligible.";
    }

    /// <summary>What holds the planner back, and what it would do otherwise.</summary>
    private static IEnumerable<string> Maintained(ClusterView view, Observations seen, RoleState role)
    {
        if (MaintenanceMode.Of(view, role.Spec, seen.Wall) is not { } mode) yield break;

        yield return $"It {mode.Phrase}: it is monitored, but automatic recovery is disabled. End maintenance with '{mode.HowToEnd(role.Spec)}'.";
        var acting = view with
        {
            Settings = view.Settings! with { Maintenance = null },
            Roles = view.Roles.SetItem(role.Name.Role, new(view.Roles[role.Name.Role].Value with { Maintenance = null }, role.SpecRevision)),
        };
        if (Planner.Plan(acting, seen).Steps.OfType<PlanStep.Place>().FirstOrDefault(step => step.Next.Role == role.Name) is { } step)
            yield return $"When the maintenance ends: {step.Because.Sentence}";
    }

    private static string Summary(RoleState role, OwnerFate? fate) => role.Placement.Value switch
    {
        { Phase: PlacementPhase.Failed } => $"{role.Name} exceeded its failover limit and is stopped.",
        { Phase: PlacementPhase.Released } => role.IsWantedOnline ? $"{role.Name} has no owner." : $"{role.Name} is offline, as requested.",
        var placement when fate is not null => $"{role.Name} belongs to {placement.Owner}, whose lease ended (epoch {placement.Epoch}).",
        { Migration: { } migration } placement when migration.IsPending() => $"{role.Name} is migrating live from {placement.Owner} to {migration.Target}.",
        { Phase: PlacementPhase.Releasing } placement =>
            placement.Target is { } target ? $"{role.Name} is moving from {placement.Owner} to {target}." : $"{role.Name} is being taken offline on {placement.Owner}.",
        var placement => $"{role.Name} is {(role.Status?.State ?? OnlineState.Starting).ToString().ToLowerInvariant()} on {placement.Owner} since epoch {placement.Epoch}.",
    };

    private static IEnumerable<string> WouldChange(ClusterView view, Observations seen, RoleState role, OwnerFate? fate, ImmutableArray<Candidate> candidates)
    {
        var placement = role.Placement.Value;
        if (ClusterStop.Covers(view, role.Name))
        {
            yield return "The cluster is stopped. 'holdfast cluster start' starts the roles that are set to online.";
            yield break;
        }

        if (placement is { Phase: PlacementPhase.Failed, QuarantinedUntil: { } until }) yield return $"It is in quarantine and will be retried at {MaintenanceMode.Instant(until)}.";
        if (placement.Phase == PlacementPhase.Failed) yield return $"'holdfast role start {role.Name}' resets its failure count and starts it on the best candidate.";
        else if (!role.IsWantedOnline) yield return $"'holdfast role start {role.Name}' brings it online on the best candidate.";
        if (placement is not { Phase: PlacementPhase.Assigned, Owner: { } owner } || fate is not null || !role.IsWantedOnline) yield break;

        var next = candidates.FirstOrDefault(c => c.Eligible && c.Node != owner);
        if (role.IsReplicated) foreach (var sentence in ReplicationExplainer.Failures(view, seen, role, owner)) yield return sentence;
        else yield return next is null
            ? $"If {owner} fails, no node can currently take over."
            : PowerFencing.Covers(view, role.Spec, owner)
                ? $"If {owner} fails, {next.Node} takes over after {owner} is fenced."
            : role.NeedsConfirmedEnd
                ? $"If {owner} fails, {next.Node} takes over after {owner} is confirmed down."
                : $"If {owner} fails, {next.Node} takes over.";
        yield return Failures(view, role, seen.Wall);
        foreach (var sentence in Failback(role, owner)) yield return sentence;
    }

    private static string Failures(ClusterView view, RoleState role, DateTimeOffset wall)
    {
        var left = role.Spec.Failovers.Count - FailureBudget.Recent(role.Spec, role.Placement.Value, wall).Length;
        return left > 0
            ? $"If it fails here, it fails over; {SpokenTime.Count(left, "more failure")} within {role.Spec.Failovers.Period.Spoken()} {(left == 1 ? "is" : "are")} allowed."
            : RetryBackoff.Applies(view.Settings, role.Spec) ? "If it fails here, it is retried after a delay: it has reached its failover limit."
            : "If it fails here, it stays failed: it has reached its failover limit.";
    }

    private static IEnumerable<string> Failback(RoleState role, NodeName owner)
    {
        var better = role.Spec.PreferredOwners.Take(CandidateRanking.PreferenceOf(role.Spec, owner)).ToList();
        if (better.Count == 0 || role.Spec.StandbyOf is not null) yield break;

        var names = string.Join(" or ", better);
        yield return role.Spec.Failback switch
        {
            _ when Rules.FailbackRule.IsPinned(role.Placement.Value) => $"It was moved here manually, so it does not fail back to {names} automatically.",
            _ when Rules.FailbackRule.IsBetweenRuns(role) => $"It fails back to {names} between runs, as soon as that node is eligible.",
            { Policy: FailbackPolicy.AtOnce } => $"It fails back to {names} as soon as that node is eligible.",
            { Policy: FailbackPolicy.WhenIdle } => $"It fails back to {names} as soon as that node is eligible and the role is idle{(role.Status is { Idle: true } ? " (it is idle now)" : "")}.",
            { Policy: FailbackPolicy.Ask } => $"It fails back to {names} on request: holdfast role failback {role.Name}",
            { Policy: FailbackPolicy.Window, From: { } from, To: { } to } => $"It fails back to {names} between {from:HH\\:mm} and {to:HH\\:mm} UTC.",
            _ => $"It does not fail back to {names} automatically: failback is set to never.",
        };
    }
}
