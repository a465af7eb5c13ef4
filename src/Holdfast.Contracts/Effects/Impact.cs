using System.Collections.Immutable;
using Holdfast.Cluster.Access;
using Holdfast.Contracts.Approvals;
using Holdfast.Contracts.Settings;
using static Holdfast.Contracts.Effects.Effect;

namespace Holdfast.Contracts.Effects;

/// <summary>What an action can do, and therefore which access level and approval it needs (ADR 118).</summary>
/// <param name="What">A description for the approver, without a full stop.</param>
/// <param name="Acts">The names under which its destructive effects can be made to need approval.</param>
public sealed record Impact(Effect Effects, string What, params ImmutableArray<DestructiveAct> Acts)
{
    public AccessLevel Level => LevelOf(Effects);

    public static AccessLevel LevelOf(Effect effects) =>
        (effects & ~(SignsIn | Reads | ChangesOwnAccount | Inspects | Controls)) != 0 ? AccessLevel.Admin
        : (effects & (Inspects | Controls)) != 0 ? AccessLevel.Operator
        : effects == SignsIn ? AccessLevel.None
        : AccessLevel.Viewer;

    /// <summary>The impact of several actions in one request.</summary>
    public static Impact Combine(IReadOnlyList<Impact> parts) =>
        new(
            parts.Aggregate(default(Effect), (effects, part) => effects | part.Effects),
            string.Join("; ", parts.Where(part => !part.Acts.IsEmpty).Select(part => part.What).Distinct()),
            [.. parts.SelectMany(part => part.Acts).Distinct()]
        );

    /// <summary>The first act that needs a second administrator under these settings, or null.</summary>
    public DestructiveAct? FindApproval(SecondPersonSettings settings) =>
        Acts.FirstOrDefault(act => act.NeedsApproval(settings));

    /// <exception cref="HoldfastException">Code <c>access.denied</c>.</exception>
    public void RequireLevel(string who, AccessLevel level)
    {
        if (level >= Level)
            return;
        throw new HoldfastException(
            ErrorKind.Forbidden,
            "access.denied",
            $"{What}. This requires {Level.ToString().ToLowerInvariant()} access, "
                + $"but {who} has {level.ToString().ToLowerInvariant()} access.",
            "Ask an administrator. Nothing was changed."
        );
    }
}
