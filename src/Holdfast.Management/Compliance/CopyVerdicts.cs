using Holdfast.Cluster.Jobs;
using Holdfast.Management.Coverage;
using Holdfast.Model.Verdicts;

namespace Holdfast.Management.Compliance;

/// <summary>Gives the model its evidence on one item of a policy in one vault. Pure.</summary>
internal static class CopyVerdicts
{
    public static Verdict Of(ThingFacts facts, VaultCopy copy, DateTimeOffset now)
    {
        var rpo = RpoOf(facts, copy);
        var ended = copy.Runs.Where(run => !run.IsOpen).ToList();
        var evidence = new Evidence
        {
            IsListed = copy.Listing is { IsListed: true },
            NewestPoint = copy.Listing?.Point,
            HasUnlistedRun =
                ended is [var last, ..]
                && copy.Listing is not { IsBypassed: true }
                && copy.Listing?.ListedRuns.Contains(VaultSource.RunKey(copy.Job!, last.Id)) != true,
            LastBackup = copy
                .Snapshots.Where(saved => !saved.IsIncomplete && saved.Completed <= now)
                .Max(saved => (DateTimeOffset?)saved.Taken),
            IsNew =
                copy.Job is null ? copy.IsJobPending
                : facts.Since is { } since ? copy.Snapshots.IsEmpty && now - since <= rpo
                : ended.TrueForAll(run => run.State == JobState.Skipped) && !(now - copy.NextDue > rpo),
        };
        return Verdict.Of(evidence, rpo, now);
    }

    public static ThingFacts WithListings(ThingFacts facts, CoverageResult? coverage) =>
        facts with
        {
            Copies =
            [
                .. from copy in facts.Copies
                select copy with
                {
                    Listing = coverage?.Copies.GetValueOrDefault((facts.Policy.Name, facts.Thing.Key, copy.Vault)),
                },
            ],
        };

    /// <summary>The stated RPO, or else the one that the schedule implies.</summary>
    public static TimeSpan RpoOf(ThingFacts facts, VaultCopy copy) =>
        facts.Policy.RpoIn(copy.Vault) ?? copy.Listing?.Rpo ?? TimeSpan.MaxValue;
}
