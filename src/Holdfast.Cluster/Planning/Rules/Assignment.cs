using System.Collections.Immutable;
using Holdfast.Cluster.Migration;
using Holdfast.Cluster.Naming;
using Holdfast.Cluster.Roles;

namespace Holdfast.Cluster.Planning.Rules;

/// <summary>Gives a role that nobody owns to the node it was meant for, or else to the best candidate.</summary>
internal static class Assignment
{
    public static void Apply(PlanDraft draft, RoleState role, ChangeKind kind, OwnerFate? lostOwner)
    {
        if (FailedTooOften(draft, role, lostOwner)) return;
        if (LiveMigrationRule.AwaitedOfHolder(draft, role) is { } awaited)
        {
            draft.Wait(role, Because.Of("migration-target", $"{role.Name} waits for {role.Placement.Value.Target}, which holds its paused guest, to {awaited}."));
            return;
        }

        var candidates = draft.Candidates(role, kind);
        var chosen = candidates.FirstOrDefault(c => c.Eligible && c.Node == role.Placement.Value.Target && (!role.IsReplicated || c.Replica!.Tier == candidates[0].Replica!.Tier)) ?? candidates.FirstOrDefault(c => c.Eligible);
        if (role.IsReplicated && PromotionWait.TryApply(draft, role, chosen, candidates, Facts(lostOwner))) return;
        if (chosen is null && ComesWithItsNode(draft, role)) return;
        if (VolumeRule.TryDelayStart(draft, role, chosen, candidates, kind)) return;
        if (chosen is null)
        {
            draft.Wait(role, Because.Of("no-candidate", $"No node is currently eligible to run {role.Name}.", [.. Facts(lostOwner), .. CandidateRanking.Evidence(candidates)]));
            return;
        }

        var blocking = MigrationRules.IsHandedOver(role.Placement.Value) ? null : draft.Tiers.Blocking(role); // A paused guest is not a new start.
        if (!role.IsOfClient) draft.Tiers.OnItsWay(role); // Nobody waits for a machine that may be asleep.
        if (blocking is not null)
        {
            draft.Wait(role, Because.Of("start-tier", $"{role.Name} (tier {role.Spec.StartTier}) starts after {blocking.Name} (tier {blocking.Spec.StartTier}) is online.", Facts(lostOwner)));
            return;
        }

        var lease = draft.Judgement[chosen.Node].Lease!.Value.Value;
        var because = Because.Of(RuleOf(kind), Sentence(role, chosen.Node, kind), [.. Facts(lostOwner), .. CandidateRanking.Evidence(candidates)]);
        draft.Place(role, role.Placement.Value.AssignedTo(lease, draft.Settings.Generation, kind), because, lostOwner);
        draft.Loads.Put(role, chosen.Node);
    }

    // Its node is down, or given nothing: that is no news of the role.
    private static bool ComesWithItsNode(PlanDraft draft, RoleState role) => role.IsInstance || (role.IsOfClient && draft.Judgement[role.Spec.PossibleOwners[0]].WhyNotForItsOwn is not null);

    // Only a role that is free because it failed is judged: the loss of a node, a move or a stop is not its fault.
    private static bool FailedTooOften(PlanDraft draft, RoleState role, OwnerFate? lostOwner)
    {
        if (role.Placement.Value is not { Kind: ChangeKind.ResourceFailure, Phase: not PlacementPhase.Assigned } placement) return false;
        var recent = FailureBudget.Recent(role.Spec, placement, draft.Wall);
        if (!FailureBudget.IsSpent(role.Spec, recent)) return false;

        var until = draft.Wall + RetryBackoff.Delay(draft.Settings, role.Spec, recent.Length);
        var because = BudgetSpent(role, recent, until);
        draft.Place(role, placement.Failed(until), because, lostOwner);
        draft.Wait(role, because);
        return true;
    }

    private static Because BudgetSpent(RoleState role, ImmutableArray<FailureEntry> recent, DateTimeOffset? until)
    {
        var places = recent.GroupBy(failure => failure.From).OrderBy(on => on.Key).Select(on => $"{CandidateRanking.Times(on.Count())} on {on.Key}");
        var last = role.Placement.Value.History.FirstOrDefault(decision => decision.Kind == ChangeKind.ResourceFailure)?.Because.Sentence.TrimEnd('.');
        return Because.Of("budget-spent",
            $"{role.Name} failed {string.Join(", ", places)}; the failover limit is {role.Spec.Failovers.Count} in {role.Spec.Failovers.Period.Spoken()}.{(last is null ? "" : $" Last failure: {last}.")} {(until is { } end ? $"It is in quarantine and will be retried at {MaintenanceMode.Instant(end)}. To retry now" : "Fix the cause, then")}: holdfast role start {role.Name}",
            [.. recent.Select(failure => $"failed on {failure.From} at {failure.At:u}")]);
    }

    private static ImmutableArray<string> Facts(OwnerFate? lostOwner) => lostOwner is null ? [] : [lostOwner.Evidence];

    private static string RuleOf(ChangeKind kind) => kind switch
    {
        ChangeKind.NodeLost => "node-lost",
        ChangeKind.ResourceFailure => "resource-failure",
        ChangeKind.PlannedMove => "planned-move",
        ChangeKind.Drain => "drain",
        ChangeKind.Failback => "failback",
        ChangeKind.LoadSpread => "load-spread",
        ChangeKind.Affinity => "affinity",
        ChangeKind.NodeUnhealthy => "node-unhealthy",
        ChangeKind.Restart => "rolling-restart",
        ChangeKind.SharedVolume => "shared-volume",
        _ => "first-start",
    };

    private static string Sentence(RoleState role, NodeName to, ChangeKind kind)
    {
        var from = role.Placement.Value.Owner;
        return kind switch
        {
            ChangeKind.NodeLost => $"{to} takes over {role.Name} because the lease of {from} ended.",
            ChangeKind.ResourceFailure when to == from => $"{to} retries {role.Name}{(role.IsBound ? "" : ": no other node is eligible")}.",
            ChangeKind.ResourceFailure => $"{to} takes over {role.Name} because it failed on {from}.",
            ChangeKind.Restart => $"{to} takes over {role.Name} in a rolling restart.",
            ChangeKind.PlannedMove or ChangeKind.Failback or ChangeKind.LoadSpread when to == from && role.IsReplicated => $"{to} keeps {role.Name}: the switchover could not be completed without loss.",
            ChangeKind.PlannedMove => $"{to} takes over {role.Name} because a move was requested.",
            ChangeKind.Drain when to == from => $"{to} starts {role.Name} again after its drain.",
            ChangeKind.Drain => $"{to} takes over {role.Name} because {from} is being drained.",
            ChangeKind.Failback => $"{to} takes {role.Name} back because it is preferred over {from}.",
            ChangeKind.LoadSpread => $"{to} takes over {role.Name} because {from} had a higher load.",
            ChangeKind.NodeUnhealthy => $"{to} takes over {role.Name} because {from} was unhealthy.",
            ChangeKind.SharedVolume => $"{to} starts {role.Name} because its shared volumes are mounted there.",
            ChangeKind.Affinity => $"{to} takes over {role.Name} to satisfy affinity or anti-affinity rules.",
            _ => $"{to} starts {role.Name}, which had no owner.",
        };
    }
}
