using System.Collections.Immutable;
using Holdfast.Cluster.Leases;
using Holdfast.Cluster.Naming;
using Holdfast.Cluster.Nodes;
using Holdfast.Cluster.Planning;
using Holdfast.Cluster.Roles;

namespace Holdfast.Cluster.Fencing;

/// <summary>
/// Decides who switches a lost node off, and whether that has to be: pure. It stands in for an operator's word (leases rule 15), and so says the same thing in the same place: of one
/// incarnation, in its lease, that the machine is off.
/// </summary>
public static class PowerFencing
{
    /// <summary>How long a lost node may take to come back by itself. One that was only late or cut off for a moment is there within a second, with a new incarnation and nothing left of the old one.</summary>
    public static readonly TimeSpan Patience = TimeSpan.FromSeconds(3);

    /// <summary>How much later than the node whose turn it is the next one steps in.</summary>
    public static readonly TimeSpan Stagger = TimeSpan.FromSeconds(10);

    /// <summary>The longest that an attempt can take; whoever makes it has ended by then, or does not do its work.</summary>
    public static readonly TimeSpan LongestAttempt = TimeSpan.FromMinutes(5);

    private static readonly TimeSpan FirstPause = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan LongestPause = TimeSpan.FromMinutes(5);

    /// <summary>Returns whom this node has to switch off now.</summary>
    /// <remarks>
    /// Only a node with a live lease acts, and only on a lease that the store says has ended: what a node that is cut off makes of the others' silence is never in the store, so of two
    /// that lost sight of each other at most one shoots.
    /// </remarks>
    public static PowerPlan Plan(ClusterView view, Observations seen, NodeName self)
    {
        // Nearly always nobody is, and this is asked whenever anybody renews.
        var unsure = view.Leases.Values.Where(lease => lease.Value.Node != self && IsUnsure(lease.Value) && view.SettingsOf(lease.Value.Node).Power is not null).ToList();
        if (unsure.Count == 0) return PowerPlan.Nothing;

        var judgement = LeaseJudgement.Of(view, seen);
        var able = Able(judgement);
        var own = able.IndexOf(self);
        if (own < 0) return PowerPlan.Nothing;

        var turns = ImmutableArray.CreateBuilder<PowerTurn>();
        TimeSpan? again = null;
        foreach (var lease in unsure.Where(lease => IsWorthIt(view, seen, judgement, lease.Value.Node)))
        {
            var attempts = lease.Value.PowerCut?.Attempt ?? 0;
            var away = (own - (attempts % able.Length) + able.Length) % able.Length; // Each attempt is the next node's: what one cannot reach, another may.
            var left = DueAfter(lease.Value, judgement, self, away) - (judgement[lease.Value.Node].Counted ?? TimeSpan.Zero);
            if (left <= TimeSpan.Zero) turns.Add(new(lease.Value with { PowerCut = new(self, judgement[self].Lease!.Value.Value.Incarnation, attempts + 1, lease.Value.PowerCut?.Trouble) }, lease.Revision));
            else if (again is null || left < again) again = left;
        }

        return new(turns.ToImmutable(), again);
    }

    /// <summary>Returns what the lease says once an attempt is over.</summary>
    /// <param name="begun">The lease as who made the attempt had written it.</param>
    /// <param name="trouble">Why it is not known that the machine is off, one sentence; null when it is known.</param>
    public static LeaseRecord After(LeaseRecord begun, string? trouble) =>
        begun with { ConfirmedDown = trouble is null, PowerCut = begun.PowerCut! with { Ended = true, Trouble = trouble is null ? null : $"{begun.PowerCut.By}: {trouble}" } };

    /// <summary>Returns the nodes whose power switches this node tries now and then, so that a dead one is noticed before it is needed: each switch has one node that does.</summary>
    public static ImmutableArray<NodeName> TriedBy(ClusterView view, Observations seen, NodeName self)
    {
        var switched = view.Nodes.Values.Select(node => node.Value).Where(node => node is { Intent: not NodeIntent.Evicted, Settings.Power: not null } && node.Name != self).Select(node => node.Name).ToList();
        if (switched.Count == 0) return [];
        var able = Able(LeaseJudgement.Of(view, seen));
        return able.Contains(self) ? [.. switched.Where(node => (able.Where(other => other.CompareTo(node) > 0).Cast<NodeName?>().FirstOrDefault() ?? able.First(other => other != node)) == self)] : [];
    }

    /// <summary>
    /// Finds a role that waits to hear that a machine is off. Until it has, no other machine may have that one's name: with its new incarnation it would be taken for the old machine, back
    /// with nothing left of what it ran, while that may still be at work.
    /// </summary>
    /// <returns>The role; null when none waits.</returns>
    public static RoleName? WaitingToHearOf(ClusterView view, NodeName node) =>
        view.Leases.TryGetValue(node, out var lease) && lease.Value is not ({ State: LeaseState.Ended, EndedClean: true } or { State: LeaseState.Ended, ConfirmedDown: true })
            ? view.Placements.Values.Where(placement => !placement.Value.IsFree && placement.Value.Owner == node && view.TryFindRole(placement.Value.Role, out var role, out _) && role.NeedsConfirmedEnd)
                .Select(placement => (RoleName?)placement.Value.Role).FirstOrDefault()
            : null;

    /// <summary>Whether a role would go on by itself if its owner were lost without being seen to finish.</summary>
    public static bool Covers(ClusterView view, RoleSpec role, NodeName owner) => role.FencedByPower && view.SettingsOf(owner).Power is not null;

    /// <summary>Why a role waits whose owner was lost without being seen to finish.</summary>
    /// <param name="canGoElsewhere">Whether another node could take it now.</param>
    internal static Because WhyWaiting(ClusterView view, RoleState role, NodeName owner, OwnerFate fate, bool canGoElsewhere)
    {
        var byHand = $"Make sure that the machine is powered off, then: holdfast node confirm-down {owner}";
        var lease = view.Leases[owner].Value;
        if (!role.Spec.FencedByPower)
            return Because.Of("unconfirmed-end", $"Node {owner} may still be running, so {role.Name} waits for manual fencing confirmation. {byHand}", fate.Evidence);
        if (!Covers(view, role.Spec, owner))
            return Because.Of("unconfirmed-end", $"Node {owner} may still be running and has no fence device, so {role.Name} waits for manual fencing confirmation (add a device with 'holdfast node set {owner} power=…'). {byHand}", fate.Evidence);
        if (lease.PowerCut is { Trouble: { } trouble })
            return Because.Of("unconfirmed-end", $"Fencing node {owner} failed and will be retried ({trouble.TrimEnd('.')}). If you know that it is powered off: holdfast node confirm-down {owner}", fate.Evidence);
        return !canGoElsewhere || !role.IsWantedOnline || IsOfEarlierStore(lease)
            ? Because.Of("unconfirmed-end", $"Node {owner} may still be running, but is not being fenced for {role.Name}: {(IsOfEarlierStore(lease) ? "its lease was ended by a cluster store recovery" : role.IsWantedOnline ? "no other node can run the role" : "the role is set to offline")}. {byHand}", fate.Evidence)
            : Because.Of(Rule, $"Node {owner} may still be running and is being fenced{(lease.PowerCut is { } cut ? $" by {cut.By}" : "")} before {role.Name} starts elsewhere.", fate.Evidence);
    }

    /// <summary>The rule by which a role waits for what the cluster does by itself.</summary>
    public const string Rule = "power-off";

    private static ImmutableArray<NodeName> Able(LeaseJudgement judgement) =>
        [.. judgement.All.Where(standing => standing is { Standing: LeaseStanding.Live, Record: { Kind: NodeKind.Member, Intent: not NodeIntent.Evicted } }).Select(standing => standing.Node)];

    // Of a lease that only ended because the store began anew (leases rule 17), the node may be about to come back.
    private static bool IsUnsure(LeaseRecord lease) => lease is { State: LeaseState.Ended, EndedClean: false, ConfirmedDown: false } && !IsOfEarlierStore(lease);

    private static bool IsOfEarlierStore(LeaseRecord lease) => lease.Nonce.Length == 0;

    /// <summary>A machine is switched off for a role that waits for nothing else: not for one in maintenance, where somebody is at work, nor for one that would start nowhere.</summary>
    private static bool IsWorthIt(ClusterView view, Observations seen, LeaseJudgement judgement, NodeName node) => RoleState.InOrder(view).Any(role =>
        role is { IsWantedOnline: true, IsBound: false, Spec.FencedByPower: true } && role.Placement.Value is { IsFree: false } placement && placement.Owner == node
        && judgement.FateOfOwner(placement) is { EndIsKnown: false } && MaintenanceMode.Of(view, role.Spec, seen.Wall) is null
        && Planner.Candidates(view, seen, role.Name).Any(candidate => candidate.Eligible));

    /// <summary>After how long, from when this node saw the lease as it is, it may act.</summary>
    private static TimeSpan DueAfter(LeaseRecord lease, LeaseJudgement judgement, NodeName self, int away) => lease.PowerCut switch
    {
        null => Patience + (Stagger * away),
        { Ended: true } failed => PauseAfter(failed.Attempt) + (Stagger * away),
        // Its own agent was restarted meanwhile; to switch off twice does no harm.
        { } begun when begun.By == self && IsAlive(judgement, begun) => TimeSpan.Zero,
        { } begun => IsAlive(judgement, begun) ? LongestAttempt : Stagger * away,
    };

    private static bool IsAlive(LeaseJudgement judgement, PowerCut cut) => judgement[cut.By] is { Standing: LeaseStanding.Live, Lease.Value: var lease } && lease.Incarnation == cut.ByIncarnation;

    private static TimeSpan PauseAfter(int attempt) => attempt > 7 ? LongestPause : FirstPause * (1 << (attempt - 1));
}
