using System.Collections.Immutable;
using Holdfast.Contracts.Formatting;
using Holdfast.Contracts.Helpers.Jobs;
using Holdfast.Contracts.Jobs;
using Holdfast.Contracts.Policies;
using Holdfast.Model.Retention;
using Holdfast.Vault.Keeping;
using Holdfast.Vault.Pruning;
using Holdfast.Vault.Snapshots;
using Holdfast.Workers.Vaults;

namespace Holdfast.Workers.Jobs;

/// <summary>
/// Forgets snapshots by the keep rules, then frees their space. It needs no checkpoint, because the next prune reuses
/// what an interrupted one wrote.
/// </summary>
internal sealed class PruneWorker(TimeProvider time) : Worker<PruneJob>(PruneJob.Kind)
{
    private const string CoversAllClusters =
        "the rules apply to all clusters, because this cluster has no backup in the vault";

    protected override void Validate(PruneJob job, JobOptionsReader reader)
    {
        foreach (var (rule, text) in job.Keep)
            reader.Try($"keep.{rule}", () => KeepText.With(new KeepRules(), rule, text));
        if (reader.Failure is null && job.Keep.Count > 0)
            reader.Try("keep", () => KeepText.Read(job.Keep));
        reader.Try("group-by", () => PruneSettings.GroupingOf(job));
        reader.Try("delay", () => PruneSettings.DelayOf(job));
        reader.Try("max-unused", () => PruneSettings.OptionsOf(job));
    }

    protected override async Task<WorkerMessage.Result> RunAsync(
        PruneJob job,
        WorkerAssignment assignment,
        WorkerTalk talk,
        CancellationToken stop
    )
    {
        var rules = KeepText.Read(job.Keep) with { Zone = time.LocalTimeZone };
        var (begun, now) = (time.GetTimestamp(), time.GetUtcNow());
        var ofHost = new SnapshotFilter { Hosts = job.Host is { } host ? [host] : [] };
        await using var opened = await WorkerVault.OpenAsync(job.Vault, assignment, VaultUse.None, talk, time, stop);
        var forgetter = new Forgetter(opened.Repository, Decide, time)
        {
            OnPlanned = async (found, first) =>
            {
                if (ClusterSelection.CoversOtherClusters(assignment, found.Readable))
                    Warn(CoversAllClusters);
                if (assignment.Presence is not null && PresenceCheck.ForgottenBy(first) is [_, ..] points)
                    await talk.ForgetAsync(points, stop);
            },
            OnRemoved = (snapshot, isInTrash) => talk.Log(Describe(snapshot, isInTrash)),
        };
        var plan = await forgetter.RunAsync(stop);
        var all = forgetter.Inventory.Readable;

        // Rules always leave one. Without any, they are lost or still being copied, and all their data would go.
        if (all.Count == 0)
            return new(Completed: true, "the vault has no snapshot, so nothing was removed");
        foreach (var warning in ForgetPlanner.Warnings(plan, rules))
            Warn(warning);
        if (assignment.KeepsTrash && !job.EmptyTrash)
            talk.Log("The trash is kept for a day, because this node was down for long or its clock is wrong.");
        var own = ofHost with { Owner = ClusterSelection.ForRemoval(assignment, all) };
        var summary = Summarize(plan, all.Count, all.Count(ofHost.Matches) - all.Count(own.Matches));
        if (ClusterSelection.CoversOtherClusters(assignment, all))
            summary += $" ({CoversAllClusters})";
        var figures = ImmutableSortedDictionary<string, long>
            .Empty.Add("snapshots", all.Count)
            .Add("forgotten", plan.Forget.Count)
            .Add("purged", plan.Purge.Count);
        if (assignment.PrunedBy is { } later)
            return Result($"{summary}; job {later} prunes the vault", figures.Add("bytesFreed", 0));
        if (FindHold(assignment, opened.Repository.Config.Id, all) is { } hold)
        {
            Warn(hold);
            return Result($"{summary}. {hold.TrimEnd('.')}", figures.Add("bytesFreed", 0));
        }

        var prune = new VaultPrune(opened.Repository, talk.Log, Warn, time);
        var done = await prune.RunAsync(PruneSettings.OptionsOf(job), new Stages(talk), stop);
        summary += $", {SizeText.Format(done.Freed)} freed";
        if (done.RetainedBytes > 0)
        {
            summary += $", {SizeText.Format(done.RetainedBytes)} deleted but kept by the versioned bucket";
            figures = figures.Add("bytesRetained", done.RetainedBytes);
        }

        return Result(summary, figures.AddRange(FiguresOf(done)));

        void Warn(string warning) => talk.Log($"warning: {warning}");

        ForgetPlan Decide(SnapshotInventory found) =>
            new VaultRetention(found.Readable, assignment, now, time.LocalTimeZone).Plan(job);

        WorkerMessage.Result Result(string reason, ImmutableSortedDictionary<string, long> known) =>
            new(true, reason, Figures: known.Add("milliseconds", (long)time.GetElapsedTime(begun).TotalMilliseconds));
    }

    /// <summary>Says why the vault's unused data must stay; null if it need not.</summary>
    private string? FindHold(WorkerAssignment assignment, string vaultId, IReadOnlyList<Snapshot> all)
    {
        if (assignment.Presence is not { } known)
            return null;
        var now = time.GetUtcNow();
        var check = new PresenceCheck(known, assignment, now, time.LocalTimeZone);
        return
            check.Compare(ExpectedPointsDocument.Decode(known.Expected), vaultId, all).DataKeptUntil(now) is { } until
            ? $"No space is freed before {TimeText.Of(until)}, because restore points were removed outside Holdfast. "
                + "Restore them, or give them up with 'holdfast vault accept-loss'."
            : null;
    }

    private static string Describe(Snapshot one, bool isInTrash) =>
        isInTrash
            ? $"moved snapshot {one.ShortId} of {one.Hostname} to the trash"
            : $"forgot snapshot {one.ShortId} of {one.Hostname}, {one.Time.UtcDateTime:yyyy-MM-dd HH:mm}Z";

    private static string Summarize(ForgetPlan plan, int snapshots, int ofOtherClusters)
    {
        var decisions = plan.Groups.SelectMany(group => group.Decisions);
        var pinned = decisions.Count(one => one is { Reasons.Count: 1, Snapshot.Pin: not null });
        return $"{plan.Forget.Count} of {Plural.Of(snapshots, "snapshot")} forgotten"
            + (plan is { Forget.Count: > 0, DeleteAfter: { } end } ? $" (in the trash until {TimeText.Of(end)})" : "")
            + (plan.Purge.Count == 0 ? "" : $", {plan.Purge.Count} deleted from the trash")
            + (pinned == 0 ? "" : $", {pinned} kept by pins")
            + (ofOtherClusters == 0 ? "" : $", {ofOtherClusters} of other clusters skipped");
    }

    private static Dictionary<string, long> FiguresOf(PruneStatistics done) =>
        new()
        {
            ["bytesFreed"] = done.Freed,
            ["bytesUsed"] = done.Used.Bytes,
            ["bytesUnused"] = done.UnusedAfter,
            ["packsRepacked"] = done.PacksRepacked,
            ["packsRemoved"] = done.PacksRemoved + done.PacksUnreferenced,
            ["exclusiveMilliseconds"] = done.ExclusiveMilliseconds,
        };

    private sealed class Stages(WorkerTalk talk) : IProgress<PruneProgress>
    {
        public void Report(PruneProgress value) =>
            talk.Progress(
                new WorkerMessage.Progress(
                    value.Done,
                    value.Total == 0 ? null : value.Total,
                    Path: $"{value.Stage}".ToLowerInvariant()
                )
            );
    }
}
