using System.Collections.Immutable;
using Holdfast.Cluster.Jobs;
using Holdfast.Contracts.Policies;

namespace Holdfast.Management.Compliance;

/// <summary>Tells how protected things stand: pure. When a policy has several vaults, the one that is worst counts: the second copy is for when the first is lost.</summary>
public static class ComplianceReport
{
    /// <summary>What the worst age is looked for in.</summary>
    public static readonly TimeSpan Looked = TimeSpan.FromDays(30);

    // Nodes keep their clocks together far better; beyond it an age means nothing.
    private static readonly TimeSpan ClockSlack = TimeSpan.FromMinutes(5);

    /// <summary>Tells how one thing stands.</summary>
    public static ThingCompliance Of(ThingFacts facts, DateTimeOffset now)
    {
        var copies = facts.Copies.Select(copy => Judge(facts, copy, now)).ToList();
        var worst = copies.OrderByDescending(copy => copy.State switch { ComplianceState.Broken => 2, ComplianceState.Unknown => 1, _ => 0 }).ThenByDescending(copy => copy.Age ?? TimeSpan.MaxValue).FirstOrDefault()
            ?? new Copy(ComplianceState.Unknown, null, null, null, null, "The policy has no vault.", "Add a vault to the policy.");
        var proof = facts.Proofs.Where(proof => proof.Proven).OrderByDescending(proof => proof.At).Select(proof => (MeasuredRestore?)proof).FirstOrDefault();
        var proofState = ProofStateOf(facts, proof, now);
        var rto = RtoOf(facts);
        var rtoState = facts.Policy.Rto is not { } wanted || rto is not { } expected ? ComplianceState.Unknown : expected <= wanted ? ComplianceState.Met : ComplianceState.Broken;
        var sentence = worst.Sentence
            + (rtoState == ComplianceState.Broken ? $" A restore would take about {Words.Span(rto!.Value)}; the RTO is {Words.Span(facts.Policy.Rto!.Value)}." : "")
            + (proofState == ComplianceState.Broken ? proof is { } last ? $" The last restore verification is {Words.Span(now - last.At)} old; the limit is {Words.Span(facts.Policy.Verification.MaxAge!.Value)}." : " No restore has been verified." : "");
        return new ThingCompliance
        {
            Name = facts.Thing.Name, Kind = facts.Thing.Kind, Node = facts.Node ?? facts.Thing.Node, Policy = facts.Policy.Name, Key = facts.Thing.Key, State = worst.State, RtoState = rtoState, ProofState = proofState,
            RpoSeconds = facts.Policy.Rpo?.TotalSeconds, AgeSeconds = Seconds(copies.Any(copy => copy.Age is null) ? null : copies.Max(copy => copy.Age)),
            Worst30dSeconds = Seconds(copies.Max(copy => copy.Worst)), PredictedSeconds = Seconds(copies.Any(copy => copy.Predicted is null) ? null : copies.Max(copy => copy.Predicted)), RtoSeconds = Seconds(rto),
            LastSnapshot = copies.Max(copy => copy.Newest), LastProof = proof?.At, Sentence = sentence,
            Hint = worst.Hint ?? (rtoState == ComplianceState.Broken ? "Use a faster vault, or split the item into smaller ones." : proofState == ComplianceState.Broken ? "Find the verification job with 'holdfast job list' and run it." : null),
        };
    }

    /// <summary>Withdraws what is reported as met while a vault is unreachable: its snapshots may no longer exist. What is broken stays broken.</summary>
    public static ThingCompliance WithUnreachable(ThingCompliance thing, IReadOnlyList<(string Vault, string Reason)> vaults)
    {
        static ComplianceState Doubted(ComplianceState state) => state == ComplianceState.Met ? ComplianceState.Unknown : state;
        return vaults.Count == 0 ? thing : thing with
        {
            State = Doubted(thing.State), RtoState = Doubted(thing.RtoState), ProofState = Doubted(thing.ProofState), UnreachableVaults = [.. vaults.Select(vault => vault.Vault)],
            Sentence = string.Concat(vaults.Select(vault => $"Vault {vault.Vault} is unreachable, so nothing can be restored from it. ")) + thing.Sentence, Hint = "See 'holdfast vault list' for the cause.",
        };
    }

    private static Copy Judge(ThingFacts facts, VaultCopy copy, DateTimeOffset now)
    {
        var (rpo, where) = (facts.Policy.Rpo, $" in vault {copy.Vault}");
        var policy = facts.Policy.Name;
        var run = $"See 'holdfast policy history {policy}'; to back up now: 'holdfast policy run {policy}'.";
        if (facts.Policy.Suspended) return new(ComplianceState.Unknown, null, null, null, null, $"Policy {facts.Policy.Name} is suspended: nothing is backed up.", "Resume the policy.");
        if (copy.IsJobPending) return new(ComplianceState.Unknown, null, null, null, null, $"No backup job exists for vault {copy.Vault} yet.", $"It is created within two minutes. To create it now, apply policy {facts.Policy.Name} again.");
        if (copy.Job is null) return new(ComplianceState.Broken, null, null, null, null, $"No backup job exists for vault {copy.Vault}.", $"Apply policy {facts.Policy.Name} again.");
        if (copy.Snapshots is not { } all) return new(ComplianceState.Unknown, null, null, null, null, $"The snapshots{where} could not be listed.", "Check that the vault and the history database are reachable.");
        var snapshots = all.RemoveAll(snapshot => snapshot.IsIncomplete);
        if (snapshots.Any(snapshot => snapshot.Taken > now + ClockSlack)) return new(ComplianceState.Unknown, null, null, null, null, $"A snapshot{where} is dated {Words.Time(snapshots.Max(snapshot => snapshot.Taken))}, in the future: a clock is wrong.", "Check the node clocks with 'holdfast doctor'.");

        var lacksFiles = !all.IsEmpty && all.MaxBy(snapshot => snapshot.Taken).IsIncomplete;
        var (noun, caveat) = lacksFiles ? ("complete snapshot", " The last backup could not read some files, so it does not count.") : ("snapshot", "");
        var age = Exposure.At(snapshots, now);
        if (age is not { } old)
        {
            // Who does not know since when goes by whether it ever should have run.
            var isNew = rpo is not { } first || (facts.Since is { } since ? now - since <= first : copy.Runs.All(run => run.IsOpen || run.State == JobState.Skipped) && (copy.NextDue is null || now - copy.NextDue <= first));
            return new(isNew ? ComplianceState.Unknown : ComplianceState.Broken, null, null, null, null, $"There is no {noun}{where} yet{Working(copy, now)}.{caveat}", run);
        }

        var newest = snapshots.Where(snapshot => snapshot.Completed <= now).Max(snapshot => snapshot.Taken);
        var (predicted, unknown) = Prediction.OfLoss(copy, old, now);
        var ahead = predicted is { } most ? $" If its node failed now, the age would reach {Words.Span(most)}." : $" The effect of a node failure is unknown: {unknown}.";
        var state = rpo is not { } allowed ? ComplianceState.Unknown : old <= allowed ? ComplianceState.Met : ComplianceState.Broken;
        var sentence = rpo is { } asked
            ? state == ComplianceState.Met ? $"The latest {noun}{where} is {Words.Span(old)} old; the RPO is {Words.Span(asked)}.{ahead}" : $"The latest {noun}{where} is {Words.Span(old)} old, which exceeds the RPO of {Words.Span(asked)}{Working(copy, now)}."
            : $"The latest {noun}{where} is {Words.Span(old)} old; no RPO is set.";
        var hint = state == ComplianceState.Broken || lacksFiles ? run : state == ComplianceState.Met && predicted > rpo ? "A node failure would violate the RPO. Back up more often, or allow the job on more nodes." : null;
        var worst = Exposure.Worst(snapshots, copy.Past?.Until ?? now - Looked, now);
        if (copy.Past is { } past && (past.Worst is null || past.Worst > worst)) worst = past.Worst;
        return new(state, old, worst, predicted, newest, sentence + caveat, hint);
    }

    private static ComplianceState ProofStateOf(ThingFacts facts, MeasuredRestore? proof, DateTimeOffset now)
    {
        if (facts.Policy.Verification.MaxAge is not { } allowed) return ComplianceState.Unknown;
        if (proof is { } last) return now - last.At <= allowed ? ComplianceState.Met : ComplianceState.Broken;
        return facts.Since is { } since && now - since > allowed ? ComplianceState.Broken : ComplianceState.Unknown;
    }

    /// <summary>The restore of all of it, after the takeover of its role when it has one.</summary>
    private static TimeSpan? RtoOf(ThingFacts facts)
    {
        var bytes = facts.Copies.SelectMany(copy => copy.Snapshots ?? []).Where(snapshot => snapshot.Bytes is not null).OrderByDescending(snapshot => snapshot.Taken).Select(snapshot => snapshot.Bytes).FirstOrDefault();
        return bytes is { } all && Prediction.OfRestore(facts.Proofs, all) is { } restore ? restore + (facts.RoleTakeover ?? TimeSpan.Zero) : null;
    }

    private static string Working(VaultCopy copy, DateTimeOffset now)
    {
        if (copy.Trouble is { } trouble) return $": {trouble.TrimEnd('.')}";
        if (copy.Runs.FirstOrDefault() is { IsOpen: true } open) return $"; a run is in progress{(open.Started is { } begun ? $" (started {Words.Span(now - begun)} ago)" : "")}";
        if (copy.Runs.FirstOrDefault(run => run.State is JobState.Completed or JobState.Failed) is { State: JobState.Failed } failed) return $": the last run failed: {failed.Reason.TrimEnd('.')}";
        return copy.NextDue is { } due ? $"; the next run is due at {Words.Time(due)}" : "; no run is scheduled";
    }

    private static double? Seconds(TimeSpan? span) => span is { } given ? Math.Round(given.TotalSeconds, 3) : null;

    private sealed record Copy(ComplianceState State, TimeSpan? Age, TimeSpan? Worst, TimeSpan? Predicted, DateTimeOffset? Newest, string Sentence, string? Hint);
}
