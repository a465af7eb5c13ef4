using System.Collections.Immutable;
using Holdfast.Cluster.Naming;
using Holdfast.Cluster.Planning;

namespace Holdfast.Cluster.Replication;

/// <summary>Which diverged copies may be rewound or cloned without a request (replication rule 18).</summary>
public static class DivergenceRules
{
    private const int OlderFailoversKept = 20;

    /// <summary>
    /// The timelines that a failover or rewind of this role began. Each gave up whatever was written after its fork.
    /// </summary>
    public static ImmutableArray<int> ExplainedTimelines(ClusterView view, RoleName role)
    {
        var promotions = view.ReplicationOf(role)?.Promotions ?? [];

        // A failover whose promotion was interrupted is completed by a later claim from the same timeline.
        var failovers =
            from failover in promotions.Where(IsFailover)
            from claim in promotions
            where claim.Fork.Timeline < failover.Timeline && claim.Timeline >= failover.Timeline
            select claim.Timeline;
        var rewinds = view.RewindOf(role) is { Phase: RewindPhase.Done, Restored.Position: var restored } rewind
            ? Enumerable.Range(rewind.Timeline + 1, Math.Max(0, restored.Timeline - rewind.Timeline))
            : [];
        return [.. failovers.Union(rewinds).Order()];
    }

    /// <summary>The promotions to record. Failovers stay longer, because a former primary may return late.</summary>
    internal static ImmutableArray<Promotion> Trim(ImmutableArray<Promotion> promotions) =>
        [
            .. promotions.Take(ReplicationRecord.PromotionsKept),
            .. promotions.Skip(ReplicationRecord.PromotionsKept).Where(IsFailover).Take(OlderFailoversKept),
        ];

    // The first promotion of a role replaces no primary, even if it is forced.
    private static bool IsFailover(Promotion promotion) =>
        promotion
            is {
                From: not null,
                Kind: PromotionKind.Failover or PromotionKind.AsynchronousFailover or PromotionKind.Forced,
            };
}
