using System.Collections.Immutable;
using System.Runtime.InteropServices;
using Holdfast.Cluster.Jobs;
using Holdfast.Cluster.Naming;
using Holdfast.Cluster.Nodes;
using Holdfast.Cluster.ReplicatedDisks;
using Holdfast.Cluster.Roles;
using Holdfast.Cluster.Volumes;

namespace Holdfast.Cluster.Planning;

/// <summary>
/// Who could own a role now, best first. The order: the fewest unreached ping targets, nodes in quarantine and nodes that are unwell last, nodes it did not fail on lately, then preferred owners as listed, then
/// the fewest unmet wishes for company, then (for jobs) nodes that could begin another one, then the lowest load, then the name, so that every node breaks a tie the same way.
/// </summary>
internal static class CandidateRanking
{
    private const int MostFacts = 8;

    /// <param name="cause">Why a replicated role would be without an owner; by default, what its placement says.</param>
    public static ImmutableArray<Contender> Rank(ClusterView view, RoleState role, LeaseJudgement judgement, LoadMap loads, Relations relations, DateTimeOffset wall, ChangeKind? cause)
    {
        if (role.IsReplicated) cause ??= CauseOfVacancy(role.Placement.Value, judgement);
        var recent = FailureBudget.Recent(role.Spec, role.Placement.Value, wall);
        var present = loads.WhereIs(role);
        var named = role.Spec.PossibleOwners.Concat(role.Spec.PreferredOwners).Where(node => !judgement.Knows(node)).Distinct().Select(node => judgement[node]);
        var contenders = judgement.All.Concat(named).Select(standing => new Contender
        {
            Role = role.Spec,
            Standing = standing,
            WhyNot = WhyNot(role, standing) ?? relations.WhyNot(role.Spec, standing.Node)
                ?? view.WhyNotMounted(role.Spec, standing.Node)
                ?? view.WhyNotCurrent(role.Spec, standing.Node),
            Failures = FailureBudget.On(recent, standing.Node),
            Preference = PreferenceOf(role.Spec, standing.Node),
            Unreached = view.PingResultOf(standing.Node, role.Name)?.Unreached.Length,
            Unmet = relations.Unmet(role.Spec, standing.Node),
            Load = loads.On(standing.Node) - (standing.Node == present ? role.Weight : 0),
        }).ToArray();
        if (role.IsReplicated) contenders = Array.ConvertAll(contenders, contender => WithReplica(view, role, contender, relations, cause));
        else if (role.Spec.StandbyOf is { } database) contenders = Array.ConvertAll(contenders, contender => contender.With(ReplicaStanding.ForReading(view, database, contender.Node)));
        Array.Sort(contenders, (one, other) => one.CompareTo(other));
        return ImmutableCollectionsMarshal.AsImmutableArray(contenders);
    }

    /// <summary>Returns the place in the list of preferred owners, from 0; <see cref="int.MaxValue"/> when not listed.</summary>
    public static int PreferenceOf(RoleSpec spec, NodeName node) => spec.PreferredOwners.IndexOf(node) is >= 0 and var index ? index : int.MaxValue;

    public static bool IsPossible(RoleSpec spec, NodeName node) => spec.PossibleOwners.IsEmpty || spec.PossibleOwners.Contains(node);

    public static string Times(int count) => count switch { 1 => "once", 2 => "twice", _ => $"{count} times" };

    /// <summary>The best of them, one fact each. Not all: a decision is kept with its role, and a cluster may have many nodes.</summary>
    public static ImmutableArray<string> Evidence(ImmutableArray<Contender> ranked) => ranked.Length <= MostFacts ? [.. ranked.Select(contender => $"{contender}")]
        : [.. ranked.Take(MostFacts - 1).Select(contender => $"{contender}"), $"{ranked.Length - MostFacts + 1} other nodes, {ranked.Skip(MostFacts - 1).Count(contender => contender.Eligible)} of them eligible"];

    private static ChangeKind? CauseOfVacancy(Placement placement, LeaseJudgement judgement) =>
        placement.IsFree ? placement.Kind : judgement.FateOfOwner(placement) is null ? null : ChangeKind.NodeLost;

    private static Contender WithReplica(ClusterView view, RoleState role, Contender contender, Relations relations, ChangeKind? cause)
    {
        var replica = cause is { } kind ? ReplicaStanding.ForTakeover(view, role, contender.Node, kind) : ReplicaStanding.ForSwitchover(view, role.Name, contender.Node);

        // A paused or leaving member takes the role rather than leave the only safe copy unused.
        var isLastResort = cause is not null && !contender.Eligible && replica is { WhyNot: null, Tier: ReplicaTier.Lossless or ReplicaTier.Unfit or ReplicaTier.JustFailed } && view.Replications.ContainsKey(role.Name)
            && contender.Standing is { Standing: LeaseStanding.Live, IsFresh: true, Record: { ShuttingDown: false, Intent: not NodeIntent.Evicted } } && relations.WhyNot(role.Spec, contender.Node) is null;
        return isLastResort
            ? contender with { WhyNot = null, Replica = replica.Tier == ReplicaTier.Lossless ? replica with { Tier = ReplicaTier.Leaving } : replica }
            : contender.With(replica);
    }

    private static string? WhyNot(RoleState role, NodeStanding standing) =>
        standing.Record is not null && !IsPossible(role.Spec, standing.Node) ? "is not a possible owner of this role"
        : (role.IsOfClient ? standing.WhyNotForItsOwn : standing.WhyNotAvailable) ?? (standing.SchedulerStop is not null && role.Spec.IsJobOnly() ? "has its job scheduler stopped" : null);
}
