namespace Holdfast.Cluster.Replication;

/// <summary>Whether a copy may be promoted. Exactly one of the two values is set.</summary>
/// <param name="Refusal">Why not, as the end of a sentence that starts with the node's name.</param>
public readonly record struct PromotionVerdict(PromotionKind? Kind, string? Refusal)
{
    public static PromotionVerdict Allow(PromotionKind kind) => new(kind, null);

    public static PromotionVerdict Refuse(string reason) => new(null, reason);
}
