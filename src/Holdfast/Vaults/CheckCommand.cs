using System.CommandLine;
using Holdfast.Cli.CommandLine;
using Holdfast.Cli.Output;
using Holdfast.Contracts.Formatting;
using Holdfast.Protection.Databases;
using Holdfast.Vault.Checking;
using Holdfast.Vault.Healing;
using Holdfast.Workers.Vaults;

namespace Holdfast.Cli.Vaults;

/// <summary><c>holdfast vault check</c></summary>
internal static class CheckCommand
{
    public static Verb Create()
    {
        var access = new VaultAccess { LogsToOutput = true };
        var readData = new Option<bool>("--read-data") { Description = "Read and verify every pack." };
        var subset = Arguments.Text("--read-data-subset", "Read a subset of the packs: 1/7, 10% or 50G. With --history, the least recently read come first.", "PART");
        var history = Arguments.Text("--history", "Record in this file when each pack was verified, so that a check can resume.", "FILE");
        var trust = new DurationOption("--trust", "With --history: skip packs that were verified within this period.", TimeSpan.Zero);
        var withCache = new Option<bool>("--with-cache") { Description = "Use cached metadata of a remote vault instead of reading it again. Damage to that metadata then goes unnoticed." };
        return access.AddTo(new Verb("check", "Check that all data needed by the snapshots is present and intact.",
            "holdfast vault check --vault /srv/vault", "holdfast vault check --read-data --vault /srv/vault", "holdfast vault check --read-data-subset 10% --history /var/lib/vault.checked --vault /srv/vault") { readData, subset, history, trust, withCache })
            .Does(async (run, cancellationToken) =>
            {
                if (run.Get(withCache) && (run.Get(readData) || run.Has(subset))) run.Report.Warn("With --with-cache, cached metadata packs are not read from the vault. Omit it to verify them too.");
                await using var vault = await access.OpenAsync(run, cancellationToken, asItIs: !run.Get(withCache));
                await using var held = await ReadLock.TakeAsync(vault.Repository, run.Report.Warn, run.Surroundings.Time, cancellationToken);
                var options = new CheckOptions
                {
                    Read = run.Get(subset) is { } part ? ReadSubset.Parse(part) : run.Get(readData) ? ReadSubset.All : null,
                    History = run.Get(history) is { } file ? ReadHistory.Open(file, vault.Repository.Config.Id) : null,
                    Trust = run.Get(trust),
                };
                var meter = new CheckMeter(run.Surroundings.Time);
                var (repository, time) = (vault.Repository, run.Surroundings.Time);
                var healer = new VaultHealer(repository, time) { Progress = meter, Warn = run.Report.Warn };
                var report = await new RunDisplay(run).WhileAsync(() => held is null
                    ? new Checker(repository, time, meter).CheckAsync(options, cancellationToken)
                    : healer.CheckAsync(options, cancellationToken), meter.Line);
                report = report.WithLogGaps();
                if (report.LogGaps().Count is > 0 and var gaps)
                    run.Report.Warn($"The logs of databases have {Phrases.Count(gaps, "gap", "gaps")}; see the hints.");
                if (held is null && !report.IsSound)
                    run.Report.Warn("Without a lock, the damage is not recorded, so backups do not know of it.");
                run.Report.Result(report, KeepingJson.Default.CheckReport, _ => Write(run.Report, report));
                return (int)(report.IsSound ? ExitCode.Ok : ExitCode.Conflict);
            });
    }

    public static void Write(Report report, CheckReport found)
    {
        foreach (var problem in found.Problems)
        {
            var text = problem.ToString();
            report.Line(problem.Kind == ProblemKind.Error ? report.Palette.Removed("error: ") + text : "hint: " + text);
        }

        foreach (var line in found.Losses.SelectMany(loss => loss.Lines())) report.Line(line);
        if (report.Quiet && found.IsSound) return;
        report.Line($"{Phrases.Count(found.Snapshots, "snapshot", "snapshots")}, {Phrases.Count(found.Packs, "pack", "packs")}; {found.PacksRead} read ({SizeText.Format(found.BytesRead)}){(found.PacksTrusted > 0 ? $", {found.PacksTrusted} skipped as recently verified" : "")}.");
        if (found.UnusedBytes > 0) report.Line($"{SizeText.Format(found.UnusedBytes.Value)} are not used by any snapshot; prune removes them.");
        report.Line(found.IsSound ? report.Palette.Added("No errors were found.") : report.Palette.Removed($"{Phrases.Count(found.Problems.Count(problem => problem.Kind == ProblemKind.Error), "error was", "errors were")} found."));
    }
}
