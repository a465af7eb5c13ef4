using System.Collections.Immutable;
using System.Globalization;
using Holdfast.Contracts.Formatting;
using Holdfast.Contracts.Helpers.Jobs;
using Holdfast.Contracts.Jobs;
using Holdfast.Protection.Databases;
using Holdfast.Vault.Keeping;
using Holdfast.Vault.Pruning;
using Holdfast.Vault.Snapshots;

namespace Holdfast.Workers.Jobs;

/// <summary>
/// Forgets what the keep rules let go, then frees its space. Can be ended anywhere and needs no checkpoint: what is forgotten is forgotten, and the next prune removes what one that was
/// cut off left.
/// </summary>
internal sealed class PruneWorker(TimeProvider time) : Worker<PruneJob>(PruneJob.Kind)
{
    protected override void Validate(PruneJob job, JobOptionsReader reader)
    {
        foreach (var (rule, text) in job.Keep) reader.Try($"keep.{rule}", () => KeepText.With(new KeepRules(), rule, text));
        if (reader.Failure is null && job.Keep.Count > 0) reader.Try("keep", () => KeepText.Read(job.Keep));
        reader.Try("group-by", () => GroupingOf(job));
        reader.Try("delay", () => DelayOf(job));
        reader.Try("max-unused", () => OptionsOf(job));
    }

    protected override async Task<WorkerMessage.Result> RunAsync(PruneJob job, WorkerAssignment assignment, WorkerTalk talk, CancellationToken stop)
    {
        var rules = KeepText.Read(job.Keep) with { Zone = time.LocalTimeZone };
        var (options, grouping, delay) = (OptionsOf(job), GroupingOf(job), DelayOf(job));
        var filter = new SnapshotFilter { Hosts = job.Host is { } host ? [host] : [] };
        var begun = time.GetTimestamp();
        await using var opened = await WorkerVault.OpenAsync(job.Vault, assignment, VaultUse.Exclusive, talk, time, stop);
        return await opened.WhileLockedAsync(async () =>
        {
            var (vault, working) = (opened.Repository, opened.Working);
            // What cannot be read cannot be judged: that ends it.
            var all = await SnapshotFiles.ListForRemovalAsync(vault, working);
            // Rules always leave one. Where there is none, somebody lost them or is still copying them, and all that they need would go.
            if (all.Count == 0) return new WorkerMessage.Result(Completed: true, "the vault has no snapshot, so nothing was removed");

            var plan = DatabaseForget.ByRules(all, filter, grouping, rules, time.GetUtcNow(), delay);
            foreach (var warning in ForgetPlanner.Warnings(plan, rules)) talk.Log($"warning: {warning}");
            await opened.Lock.EnsureHeldAsync(working);
            foreach (var snapshot in plan.Gone)
            {
                await SnapshotFiles.RemoveAsync(vault, snapshot, working);
                talk.Log($"forgot snapshot {snapshot.ShortId} of {snapshot.Hostname}, {snapshot.Time.UtcDateTime:yyyy-MM-dd HH:mm}Z");
            }

            if (plan.DeleteAfter is { } after)
            {
                foreach (var snapshot in plan.Forget)
                {
                    await SnapshotFiles.ReplaceAsync(vault, snapshot, ForgetPlanner.ToTrash(snapshot, after), working);
                    talk.Log($"moved snapshot {snapshot.ShortId} of {snapshot.Hostname} to the trash");
                }
            }

            var pruner = new Pruner(vault, time, new Stages(talk));
            var prune = await pruner.PlanAsync(options, [], working);
            await pruner.RunAsync(prune, opened.Lock, working);
            var done = prune.Plan.Statistics;
            var pinned = plan.Groups.SelectMany(group => group.Decisions).Count(one => one is { Reasons.Count: 1, Snapshot.Pin: not null });
            var kept = pinned == 0 ? "" : string.Create(CultureInfo.InvariantCulture, $", {pinned} kept by pins");
            return new WorkerMessage.Result(
                Completed: true, string.Create(CultureInfo.InvariantCulture, $"{plan.Forget.Count} of {Plural.Of(all.Count, "snapshot")} forgotten{kept}, {SizeText.Format(done.Freed)} freed"),
                Figures: ImmutableSortedDictionary<string, long>.Empty.Add("snapshots", all.Count).Add("forgotten", plan.Forget.Count).Add("purged", plan.Purge.Count).Add("bytesFreed", done.Freed)
                    .Add("bytesUsed", done.Used.Bytes).Add("bytesUnused", done.UnusedAfter).Add("packsRepacked", done.PacksRepacked).Add("packsRemoved", done.PacksRemoved + done.PacksUnreferenced)
                    .Add("milliseconds", (long)time.GetElapsedTime(begun).TotalMilliseconds));
        });
    }

    private static PruneOptions OptionsOf(PruneJob job) => job.MaxUnused is { } most ? new PruneOptions().WithMaxUnused(most) : new();

    private static SnapshotGrouping GroupingOf(PruneJob job) => SnapshotGrouping.Parse(job.GroupBy ?? "host,paths");

    private static TimeSpan DelayOf(PruneJob job) => job.Delay is not { } text ? TimeSpan.Zero
        : Durations.TryParse(text, out var delay) && delay >= TimeSpan.Zero ? delay : throw new HoldfastException(ErrorKind.Invalid, "prune.bad-delay", $"delay: {Durations.Complaint(text)}", "Use a duration such as 7d.");

    private sealed class Stages(WorkerTalk talk) : IProgress<PruneProgress>
    {
        public void Report(PruneProgress value) => talk.Progress(new WorkerMessage.Progress(value.Done, value.Total == 0 ? null : value.Total, Path: $"{value.Stage}".ToLowerInvariant()));
    }
}
