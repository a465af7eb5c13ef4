using System.CommandLine;
using Holdfast.Cli.CommandLine;
using Holdfast.Cli.Output;
using Holdfast.Contracts.Formatting;
using Holdfast.Vault.Pruning;
using Holdfast.Vault.Snapshots;
using Holdfast.Workers.Vaults;

namespace Holdfast.Cli.Vaults;

/// <summary><c>holdfast vault prune</c></summary>
internal static class PruneCommand
{
    public static Verb Create()
    {
        var (access, settings, dryRun) = (new VaultAccess { LogsToOutput = true }, new PruneSettings(), DryRun());
        return settings.AddTo(access.AddWritingTo(new Verb("prune", "Remove data that no snapshot uses. Safe to interrupt.",
            "holdfast vault prune --vault /srv/vault", "holdfast vault prune --dry-run --max-unused 0 --vault /srv/vault") { dryRun }))
            .Destructive()
            .Does(async (run, cancellationToken) =>
            {
                var options = settings.Read(run);
                await using var vault = await access.OpenAsync(run, cancellationToken);
                var statistics = await RunAsync(run, vault, options, [], run.Get(dryRun), cancellationToken);
                run.Report.Result(statistics.ToLine(run.Get(dryRun)), KeepingJson.Default.PruneLine, _ => Write(run.Report, statistics, run.Get(dryRun)));
            });
    }

    public static Option<bool> DryRun()
    {
        var dryRun = new Option<bool>("--dry-run") { Description = "Show what would be done without changing anything." };
        dryRun.Aliases.Add("-n");
        return dryRun;
    }

    /// <param name="gone">The snapshots that a dry run counts as removed.</param>
    public static async Task<PruneStatistics> RunAsync(
        Invocation run, OpenedVault vault, PruneOptions options, Snapshot[] gone, bool dryRun, CancellationToken token)
    {
        await MissingPoints.RequireNoneAsync(run, vault.Repository, token);
        PruneStatistics done = null!;
        var prune = new VaultPrune(vault.Repository, run.Report.Info, run.Report.Warn, run.Surroundings.Time);
        await ProgressView.RunAsync(run.Report, "Pruning", async say => done = dryRun
            ? await prune.PreviewAsync(options, gone, token)
            : await prune.RunAsync(options, new StageProgress(say), token));
        return done;
    }

    public static void Write(Report report, PruneStatistics statistics, bool dryRun)
    {
        if (report.Quiet && !dryRun) return;
        report.Line($"used:     {SizeText.Format(statistics.Used.Bytes)} in {Phrases.Count((int)statistics.Used.Blobs, "blob", "blobs")}");
        report.Line($"unused:   {SizeText.Format(statistics.Unused.Bytes + statistics.Duplicate.Bytes)}, of which {SizeText.Format(statistics.UnusedAfter)} {(dryRun ? "would stay" : "stay")} within the limit");
        report.Line($"{(dryRun ? "to repack:" : "repacked:")} {Phrases.Count(statistics.PacksRepacked, "pack", "packs")}, {SizeText.Format(statistics.Repack.Bytes)}");
        report.Line($"{(dryRun ? "to remove:" : "removed: ")} {Phrases.Count(statistics.PacksRemoved + statistics.PacksUnreferenced, "unused pack", "unused packs")}");
        if (dryRun && statistics.WalSnapshotsMerged is > 0 and var parts)
            report.Line($"to merge: {parts} WAL snapshots, into fewer that have the same WAL");
        if (statistics.PacksReused is > 0 and var reused)
            report.Line($"kept:     {Phrases.Count(reused, "pack", "packs")} that backups used during the prune");
        if (!dryRun) report.Line($"locked:   exclusively for {statistics.ExclusiveMilliseconds / 1000.0:0.0} s");
        if (statistics.RetainedBytes > 0)
            report.Line($"retained: {SizeText.Format(statistics.RetainedBytes)} as old versions in the bucket");
        report.Line(dryRun ? $"This would free {SizeText.Format(statistics.Freed)}." : $"Freed {SizeText.Format(statistics.Freed)}.");
    }

    // Each stage once, when it is done: a line for each file would hide what matters.
    private sealed class StageProgress(Action<string> say) : IProgress<PruneProgress>
    {
        public void Report(PruneProgress value)
        {
            if (value.Done != value.Total || value.Total == 0) return;
            lock (this)
            {
                say(value.Stage switch
                {
                    PruneStage.RemoveUnreferenced => $"{Phrases.Count(value.Total, "unindexed pack", "unindexed packs")} removed",
                    PruneStage.Repack => $"{Phrases.Count(value.Total, "pack", "packs")} repacked",
                    PruneStage.Index => $"index rewritten, {Phrases.Count(value.Total, "old file", "old files")} removed",
                    _ => $"{Phrases.Count(value.Total, "pack", "packs")} removed",
                });
            }
        }
    }
}
