using Holdfast.Contracts.Policies;

namespace Holdfast.Management.Compliance;

/// <summary>Presents the verdicts on a policy's items: pure.
/// When a policy has several vaults, the one that is worst counts: the second copy is for when the first is
/// lost.</summary>
public static class ComplianceReport
{
    /// <summary>What the worst age is looked for in.</summary>
    public static readonly TimeSpan Looked = TimeSpan.FromDays(30);

    /// <summary>Tells how one thing stands.</summary>
    public static ThingCompliance Of(ThingFacts facts, DateTimeOffset now)
    {
        var copies = facts.Copies.Select(copy => CopyCompliance.Of(facts, copy, now)).ToList();
        var worst = copies
            .OrderByDescending(copy =>
                copy.State switch
                {
                    ComplianceState.Broken => 2,
                    ComplianceState.Unknown => 1,
                    _ => 0,
                }
            )
            .ThenByDescending(copy => copy.IsOverdue)
            .ThenByDescending(copy => copy.Age ?? TimeSpan.MaxValue)
            .FirstOrDefault()
            ?? new(ComplianceState.Unknown, "The policy has no vault.", "Add a vault to the policy.");
        var proof = facts
            .Proofs.Where(proof => proof.Proven)
            .OrderByDescending(proof => proof.At)
            .Select(proof => (MeasuredRestore?)proof)
            .FirstOrDefault();
        var proofState = ProofStateOf(facts, proof, now);
        var rto = RtoOf(facts);
        var rtoState =
            facts.Policy.Rto is not { } wanted || rto is not { } expected ? ComplianceState.Unknown
            : expected <= wanted ? ComplianceState.Met
            : ComplianceState.Broken;
        var sentence = worst.Sentence;
        if (rtoState == ComplianceState.Broken)
            sentence +=
                $" A restore would take about {Words.Span(rto!.Value)}; "
                + $"the RTO is {Words.Span(facts.Policy.Rto!.Value)}.";
        if (proofState == ComplianceState.Broken)
            sentence += proof is { } last
                ? $" The last restore verification is {Words.Span(now - last.At)} old; "
                    + $"the limit is {Words.Span(facts.Policy.Verification.MaxAge!.Value)}."
                : " No restore has been verified.";
        return new ThingCompliance
        {
            Overdue = copies.Exists(copy => copy.IsOverdue),
            Name = facts.Thing.Name,
            Kind = facts.Thing.Kind,
            Node = facts.Node ?? facts.Thing.Node,
            Policy = facts.Policy.Name,
            Key = facts.Thing.Key,
            State = worst.State,
            RtoState = rtoState,
            ProofState = proofState,
            RpoSeconds = facts.Policy.Rpo?.TotalSeconds,
            AgeSeconds = Seconds(copies.Any(copy => copy.Age is null) ? null : copies.Max(copy => copy.Age)),
            Worst30dSeconds = Seconds(copies.Max(copy => copy.Worst)),
            PredictedSeconds = Seconds(
                copies.Any(copy => copy.Predicted is null) ? null : copies.Max(copy => copy.Predicted)
            ),
            RtoSeconds = Seconds(rto),
            LastSnapshot = copies.Max(copy => copy.Newest),
            LastProof = proof?.At,
            Sentence = sentence,
            Hint = worst.Hint
                ?? (
                    rtoState == ComplianceState.Broken ? "Use a faster vault, or split the item into smaller ones."
                    : proofState == ComplianceState.Broken
                        ? "Find the verification job with 'holdfast job list' and run it."
                    : null
                ),
        };
    }

    /// <summary>Withdraws what is reported as met while a vault is unreachable: its snapshots may no longer exist. What is broken stays broken.</summary>
    public static ThingCompliance WithUnreachable(
        ThingCompliance thing,
        IReadOnlyList<(string Vault, string Reason)> vaults
    )
    {
        static ComplianceState Doubted(ComplianceState state) =>
            state == ComplianceState.Met ? ComplianceState.Unknown : state;
        return vaults.Count == 0
            ? thing
            : thing with
            {
                State = Doubted(thing.State),
                RtoState = Doubted(thing.RtoState),
                ProofState = Doubted(thing.ProofState),
                UnreachableVaults = [.. vaults.Select(vault => vault.Vault)],
                Sentence =
                    string.Concat(
                        vaults.Select(vault =>
                            $"Vault {vault.Vault} is unreachable, so nothing can be restored from it. "
                        )
                    ) + thing.Sentence,
                Hint = "See 'holdfast vault list' for the cause.",
            };
    }

    private static ComplianceState ProofStateOf(ThingFacts facts, MeasuredRestore? proof, DateTimeOffset now)
    {
        if (facts.Policy.Verification.MaxAge is not { } allowed)
            return ComplianceState.Unknown;
        if (proof is { } last)
            return now - last.At <= allowed ? ComplianceState.Met : ComplianceState.Broken;
        return facts.Since is { } since && now - since > allowed ? ComplianceState.Broken : ComplianceState.Unknown;
    }

    /// <summary>The restore of all of it, after the takeover of its role when it has one.</summary>
    private static TimeSpan? RtoOf(ThingFacts facts)
    {
        var bytes = facts
            .Copies.SelectMany(copy => copy.Snapshots)
            .Where(snapshot => snapshot.Bytes is not null)
            .OrderByDescending(snapshot => snapshot.Taken)
            .Select(snapshot => snapshot.Bytes)
            .FirstOrDefault();
        return bytes is { } all && Prediction.OfRestore(facts.Proofs, all) is { } restore
            ? restore + (facts.RoleTakeover ?? TimeSpan.Zero)
            : null;
    }

    private static double? Seconds(TimeSpan? span) => span is { } given ? Math.Round(given.TotalSeconds, 3) : null;
}
