using Holdfast.Model.Points;

namespace Holdfast.Model.Retention;

/// <param name="Reasons">Why the point is kept; none if it expires.</param>
public sealed record PointDecision(RestorePoint Point, IReadOnlyList<string> Reasons)
{
    public bool Keep => Reasons.Count > 0;

    /// <summary>Gets whether one of the user's rules keeps it, and not only a safeguard such as a legal hold.</summary>
    public bool MatchesRule { get; init; }

    /// <summary>Keeps the point for this reason, unless it is kept already or the reason is null.</summary>
    public PointDecision OrKeep(string? reason) => Keep || reason is null ? this : this with { Reasons = [reason] };
}
