using Holdfast.Model.Retention;
using Holdfast.Vault.Snapshots;

namespace Holdfast.Vault.Keeping;

/// <summary>What becomes of a snapshot.</summary>
/// <param name="Snapshot">Which.</param>
/// <param name="Reasons">Why it is kept, in restic's words; none when it goes.</param>
public sealed record KeepDecision(Snapshot Snapshot, IReadOnlyList<string> Reasons)
{
    /// <summary>Gets whether it stays.</summary>
    public bool Keep => Reasons.Count > 0;

    /// <summary>Gets whether one of the user's rules keeps it, and not only a safeguard such as a legal hold.</summary>
    internal bool MatchesRule { get; init; }

    public static KeepDecision Of(Snapshot snapshot, PointDecision decision) =>
        new(snapshot, decision.Reasons) { MatchesRule = decision.MatchesRule };
}
