using Holdfast.Cluster.Jobs;
using Holdfast.Contracts.Policies;
using Holdfast.Model.Verdicts;

namespace Holdfast.Management.Compliance;

/// <summary>Presents the verdict on one item of a policy in one vault. Pure.</summary>
internal sealed record CopyCompliance(ComplianceState State, string Sentence, string? Hint)
{
    public bool IsOverdue { get; init; }

    public DateTimeOffset? Newest { get; init; }

    public TimeSpan? Age { get; init; }

    /// <summary>Gets the highest age in the last 30 days.</summary>
    public TimeSpan? Worst { get; init; }

    /// <summary>Gets the age that it would reach if its node failed now.</summary>
    public TimeSpan? Predicted { get; init; }

    public static CopyCompliance Of(ThingFacts facts, VaultCopy copy, DateTimeOffset now)
    {
        // A policy's RPO also binds its copies, with the time that copying takes.
        var hasRpo = (facts.Policy.RpoIn(copy.Vault) ?? facts.Policy.Rpo) is not null;
        var (rpo, where) = (hasRpo ? CopyVerdicts.RpoOf(facts, copy) : (TimeSpan?)null, $" in vault {copy.Vault}");
        var policy = facts.Policy.Name;
        var run = $"See 'holdfast policy history {policy}'; to back up now: 'holdfast policy run {policy}'.";
        if (facts.Policy.Suspended)
            return new(
                ComplianceState.Unknown,
                $"Policy {facts.Policy.Name} is suspended: nothing is backed up.",
                "Resume the policy."
            );
        if (copy.Job is null)
        {
            return new(
                copy.IsJobPending ? ComplianceState.Unknown : ComplianceState.Broken,
                $"No backup job exists for vault {copy.Vault}{(copy.IsJobPending ? " yet" : "")}.",
                copy.IsJobPending
                    ? "It is created within two minutes."
                    : $"See why it cannot be created: 'holdfast diff -f' with the file of policy {policy}."
            );
        }

        var verdict = CopyVerdicts.Of(facts, copy, now);
        var state = rpo is null
            ? ComplianceState.Unknown
            : verdict.State switch
            {
                VerdictState.Met => ComplianceState.Met,
                VerdictState.Broken => ComplianceState.Broken,
                _ => ComplianceState.Unknown,
            };
        var lacksFiles = !copy.Snapshots.IsEmpty && copy.Snapshots.MaxBy(snapshot => snapshot.Taken).IsIncomplete;
        var (noun, caveat) = lacksFiles
            ? ("complete snapshot", " The last backup could not read some files, so it does not count.")
            : ("snapshot", "");
        var saved = copy.Snapshots.RemoveAll(snapshot => snapshot.IsIncomplete);
        var worst = Exposure.Worst(saved, copy.Past?.Until ?? now - ComplianceReport.Looked, now);
        if (copy.Past is { } past && (past.Worst is null || past.Worst > worst))
            worst = past.Worst;
        var judged = new CopyCompliance(state, "", run)
        {
            Worst = worst,
            IsOverdue = verdict.State == VerdictState.Broken,
        };

        if (verdict.State == VerdictState.Unconfirmed)
        {
            return judged with
            {
                Sentence = $"The last backup has not been confirmed{where} yet.",
                Hint = copy.Listing is { IsListed: true } ? null : "Check the vault and the history database.",
            };
        }

        // Without a listing, the last run still shows how old the data is at least.
        var point = copy.Listing is { IsListed: true } ? verdict.Point : now - Exposure.At(saved, now);
        if (point is not { } newest)
        {
            var when = saved.IsEmpty ? "yet" : "any more";
            return judged with
            {
                Sentence =
                    copy.Listing is { IsListed: true, Problem: { } problem } && !lacksFiles
                        ? $"There is no usable restore point{where}. {problem}"
                        : $"There is no {noun}{where} {when}{Working(copy, now)}.{caveat}",
            };
        }

        var old = now > newest ? now - newest : TimeSpan.Zero;
        var (predicted, unknown) = Prediction.OfLoss(copy, old, now);
        var ahead = predicted is { } most
            ? $" If its node failed now, the age would reach {Words.Span(most)}."
            : $" The effect of a node failure is unknown: {unknown}.";
        var limit = $"{(rpo is null ? "implied " : "")}RPO";
        var allowed = Words.Span(CopyVerdicts.RpoOf(facts, copy));
        var sentence =
            $"The latest {noun}{where} is {Words.Span(old)} old"
            + (
                judged.IsOverdue ? $", which exceeds the {limit} of {allowed}{Working(copy, now)}."
                : rpo is null ? "; no RPO is set."
                : $"; the RPO is {allowed}.{ahead}"
            );
        var hint =
            judged.IsOverdue || lacksFiles ? run
            : state == ComplianceState.Met && predicted > rpo
                ? "A node failure would violate the RPO. Back up more often, or allow the job on more nodes."
            : null;
        return judged with
        {
            Age = old,
            Worst = worst > old ? worst : old,
            Predicted = predicted,
            Newest = newest,
            Sentence = sentence + caveat,
            Hint = hint,
        };
    }

    private static string Working(VaultCopy copy, DateTimeOffset now)
    {
        if (copy.Trouble is { } trouble)
            return $": {trouble.TrimEnd('.')}";
        if (copy.Runs.FirstOrDefault() is { IsOpen: true } open)
            return "; a run is in progress"
                + (open.Started is { } begun ? $" (started {Words.Span(now - begun)} ago)" : "");
        if (
            copy.Runs.FirstOrDefault(run => run.State is JobState.Completed or JobState.Failed) is
            { State: JobState.Failed } failed
        )
            return $": the last run failed: {failed.Reason.TrimEnd('.')}";
        return copy.NextDue is { } due ? $"; the next run is due at {Words.Time(due)}" : "; no run is scheduled";
    }
}
