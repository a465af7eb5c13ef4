using System.CommandLine;
using Holdfast.Cli.CommandLine;
using Holdfast.Contracts.Formatting;
using Holdfast.Protection.Databases;
using Holdfast.Vault.Keeping;
using Holdfast.Vault.Locks;
using Holdfast.Vault.Pruning;
using Holdfast.Vault.Snapshots;
using Holdfast.Workers.Vaults;

namespace Holdfast.Cli.Vaults;

/// <summary><c>holdfast vault forget</c></summary>
internal static class ForgetCommand
{
    public static Verb Create()
    {
        var (access, choice, names, keep, settings, dryRun) = (new VaultAccess { LogsToOutput = true }, new SnapshotChoiceOptions(), SnapshotChoiceOptions.Several(), new KeepOptions(), new PruneSettings(), PruneCommand.DryRun());
        var groupBy = new Option<string>("--group-by") { Description = "Apply the rules per group: host, paths, tags, volumes (comma-separated).", HelpName = "WHAT", DefaultValueFactory = _ => "host,paths" };
        groupBy.Aliases.Add("-g");
        var prune = new Option<bool>("--prune") { Description = "Prune unused data afterwards." };
        var delay = new DurationOption("--delay", "Keep forgotten snapshots in the trash for this long.", TimeSpan.Zero);
        var undo = new Option<bool>("--undo") { Description = "Recover snapshots from the trash." };
        var ignorePolicies = new Option<bool>("--ignore-policies")
        {
            Description = "Let the rules also remove snapshots that a policy of this node's cluster keeps.",
        };
        return choice.AddTo(settings.AddTo(keep.AddTo(access.AddWritingTo(new Verb("forget", "Remove snapshots by retention rules or by ID. Snapshots under legal hold or in use by a recovery are kept.",
            "holdfast vault forget --keep-daily 7 --keep-weekly 4 --dry-run --vault /srv/vault", "holdfast vault forget --keep-last 30 --delay 7d --prune --vault /srv/vault", "holdfast vault forget --undo 5c657874 --vault /srv/vault")
            { names, groupBy, prune, delay, undo, ignorePolicies, dryRun, SnapshotTable.CompactOption() }))))
            .Destructive()
            .Does(async (run, cancellationToken) =>
            {
                var (rules, options, chosen) = (keep.Read(run), settings.Read(run), run.Get(names));
                if (rules.IsEmpty && chosen.Length == 0 && !run.Get(undo)) throw new UsageException("forget-nothing", "No retention rule or snapshot was given.", "Give rules such as --keep-daily 7, or name snapshots.");

                await using var vault = await access.OpenAsync(run, cancellationToken);
                var (time, now) = (run.Surroundings.Time, run.Surroundings.Time.GetUtcNow());
                if (run.Get(undo))
                {
                    await using var held = run.Get(dryRun) ? null
                        : await VaultLock.ExcludeBrieflyAsync(vault.Repository, time, cancellationToken);
                    var readable = await LockedVault.SnapshotsAsync(run, vault.Repository, cancellationToken);
                    await UndoAsync(run, vault,
                        await choice.ChooseAsync(run, readable, chosen, cancellationToken, trash: true),
                        run.Get(dryRun), cancellationToken);
                    return;
                }

                // Rules, "latest" and prune depend on every snapshot; only removal by ID can ignore a damaged one.
                var byId = chosen.Length > 0 && !chosen.Any(name => SnapshotChoice.Parse(name).IsLatest);
                var filter = await choice.ReadAsync(run, chosen, cancellationToken);
                var policies = chosen.Length > 0 || run.Get(ignorePolicies)
                    ? new()
                    : await ForgetPolicies.AskAsync(run, vault.Repository, cancellationToken);
                var forget = new Forgetter(vault.Repository, Decide, time)
                    { ToleratesDamage = byId && !run.Get(prune) };
                if (chosen.Length == 0) ForgetHostGuards.WarnOfIgnoredHost(run);
                var plan = run.Get(dryRun)
                    ? await forget.PlanAsync(cancellationToken)
                    : await forget.RunAsync(cancellationToken);
                if (!run.Get(dryRun))
                    await MissingPoints.NoteForgetAsync(run, vault.Repository, plan, cancellationToken);
                if (chosen.Length > 0 && !rules.IsEmpty) run.Report.Warn("Keep rules do not apply to snapshots given by name.");
                List<string> warnings = [.. ForgetPlanner.Warnings(plan, rules)];
                foreach (var warning in warnings) run.Report.Warn(warning);
                PruneStatistics? pruned = null;
                try
                {
                    // Without snapshots all data looks unused, but they may be lost or still being copied here.
                    if (run.Get(prune) && forget.Inventory.Readable.Count == 0)
                        run.Report.Warn("The vault has no snapshots, so it was not pruned.");
                    else if (run.Get(prune))
                        pruned = await PruneCommand.RunAsync(
                            run, vault, options, [.. plan.Gone], run.Get(dryRun), cancellationToken);
                }
                finally
                {
                    Show(run, plan, run.Get(dryRun), pruned, warnings); // The snapshots are gone even if prune fails.
                }

                ForgetPlan Decide(SnapshotInventory found)
                {
                    var trash = run.Get(delay);
                    if (chosen.Length > 0) return SnapshotChanges.PlanForget(found, filter, chosen, trash, now);
                    ForgetHostGuards.Check(run, found.Readable);
                    var grouping = SnapshotGrouping.Parse(run.Get(groupBy));
                    return policies.Spare(found.Readable, now, rules.Zone, whyKept =>
                        DatabaseForget.ByRules(found.Readable, filter, grouping, rules, now, trash, whyKept));
                }
            });
    }

    private static async Task UndoAsync(Invocation run, OpenedVault vault, IReadOnlyList<Snapshot> chosen,
        bool dryRun, CancellationToken cancellationToken)
    {
        run.Report.Result(await SnapshotChanges.UndeleteAsync(vault.Repository, chosen, dryRun, cancellationToken), KeepingJson.Default.SnapshotChangeArray, changes =>
        {
            foreach (var (_, before, after) in changes) run.Report.Line(after is null ? $"{before[..8]} would be recovered from the trash." : $"Recovered {before[..8]} from the trash as {after[..8]}.");
            if (changes.Length == 0) run.Report.Line("No matching snapshot is in the trash.");
        });
    }

    private static void Show(Invocation run, ForgetPlan plan, bool dryRun, PruneStatistics? pruned, List<string> warnings)
    {
        var line = plan.ToLine(dryRun, pruned, warnings);
        run.Report.Result(line, KeepingJson.Default.ForgetLine, _ =>
        {
            if (run.Report.Quiet && !dryRun) return;
            foreach (var group in plan.Groups)
            {
                run.Report.Line(run.Report.Palette.Bold(group.Key.ToString()));
                var reasons = group.Decisions.ToDictionary(decision => decision.Snapshot.Id, decision => !decision.Keep ? "remove" : SnapshotTable.IsCompact(run) ? "keep" : string.Join(", ", decision.Reasons));
                SnapshotTable.Write(run.Report, group.Decisions.Select(decision => decision.Snapshot), snapshot => reasons[snapshot.Id], "REASON");
                run.Report.Line();
            }

            foreach (var file in plan.Damaged) run.Report.Line($"Damaged file {file} {(dryRun ? "would be" : "was")} removed.");
            var until = plan.DeleteAfter is { } time ? $" and can be recovered until {time.UtcDateTime:yyyy-MM-dd HH:mm}Z" : "";
            run.Report.Line($"{Phrases.Count(line.Forgotten.Count, "snapshot", "snapshots")} {(dryRun ? "would be" : line.Forgotten.Count == 1 ? "was" : "were")} forgotten{until}.");
            if (plan.Purge.Count > 0) run.Report.Line($"{Phrases.Count(plan.Purge.Count, "snapshot", "snapshots")} in the trash {(dryRun ? "would be" : plan.Purge.Count == 1 ? "was" : "were")} removed permanently.");
            if (pruned is not null) PruneCommand.Write(run.Report, pruned, dryRun);
        });
    }
}
