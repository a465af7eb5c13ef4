using Holdfast.Cli.CommandLine;
using Holdfast.Contracts.Formatting;
using Holdfast.Vault.Keeping;
using Holdfast.Vault.Pruning;
using Holdfast.Vault.Snapshots;
using Holdfast.Workers.Vaults;

namespace Holdfast.Cli.Vaults;

/// <summary><c>holdfast vault empty-trash</c></summary>
internal static class EmptyTrashCommand
{
    private const string Summary = "Delete the snapshots in the trash before their deadline, and free their space.";

    public static Verb Create()
    {
        var (access, choice, settings) = (new VaultAccess(), new SnapshotChoiceOptions(), new PruneSettings());
        var (dryRun, yes) = (PruneCommand.DryRun(), Confirmation.Option());
        var verb = new Verb("empty-trash", Summary, "holdfast vault empty-trash --dry-run --vault /srv/vault")
        {
            dryRun,
            yes,
        };
        return choice.AddTo(settings.AddTo(access.AddWritingTo(verb))).Destructive().Does(RunAsync);

        async Task RunAsync(Invocation run, CancellationToken stop)
        {
            var (options, filter, isDryRun) = (settings.Read(run), choice.Read(run, trash: true), run.Get(dryRun));
            await using var vault = await access.OpenAsync(run, stop);
            await MissingPoints.RequireNoneAsync(run, vault.Repository, stop);
            var preview = Forgetting(filter.Matches);
            var plan = await preview.PlanAsync(stop);
            if (!run.Json && plan.Purge.Count > 0)
                SnapshotTable.Write(run.Report, plan.Purge);
            if (!isDryRun && plan.Purge.Count > 0)
            {
                Confirmation.Ask(run, yes, $"Delete {Count()} permanently?");
                var shown = plan.Purge.Select(snapshot => snapshot.Id).ToHashSet();
                try
                {
                    plan = await Forgetting(snapshot => shown.Contains(snapshot.Id)).RunAsync(stop);
                }
                catch (HoldfastException error) when (error.Code == "vault.full")
                {
                    const string Hint = "It has no room even for a lock file. Free a few megabytes, and run it again.";
                    throw new HoldfastException(error.Kind, error.Code, error.Message, Hint, error);
                }
            }

            // Without snapshots all data looks unused, but they may be lost or still being copied here.
            PruneStatistics? pruned = null;
            if (preview.Inventory.Readable.Count > 0)
                pruned = await PruneCommand.RunAsync(run, vault, options, [.. plan.Purge], isDryRun, stop);
            run.Report.Result(plan.ToLine(isDryRun, pruned, []), KeepingJson.Default.ForgetLine, _ =>
            {
                run.Report.Line($"{(isDryRun ? "This would delete" : "Deleted")} {Count()} from the trash.");
                if (pruned is not null)
                    PruneCommand.Write(run.Report, pruned, isDryRun);
            });

            string Count() => Phrases.Count(plan.Purge.Count, "snapshot", "snapshots");

            Forgetter Forgetting(Func<Snapshot, bool> isChosen) =>
                new(
                    vault.Repository,
                    found =>
                        new([], [], ForgetPlanner.Due(found.Readable.Where(isChosen), DateTimeOffset.MaxValue), null),
                    run.Surroundings.Time
                );
        }
    }
}
