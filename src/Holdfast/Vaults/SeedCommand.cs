using Holdfast.Cli.CommandLine;
using Holdfast.Protection.Reporting;
using Holdfast.Vault.Copying;
using Holdfast.Workers.Vaults;

namespace Holdfast.Cli.Vaults;

/// <summary><c>holdfast vault seed</c></summary>
internal static class SeedCommand
{
    public static Verb Create()
    {
        var (access, other, dryRun) = (new VaultAccess { LogsToOutput = true }, new OtherVault(), PruneCommand.DryRun());
        var nodes = Arguments.List("--node", "Nodes that must have a full backup. Default: every node with a backup.", "NODE");
        var volumes = Arguments.List("--shared-volume", "Shared volumes that must have a full backup. Default: all seen in any backup.", "ID");
        return other.AddTo(access.AddWritingTo(new Verb("seed", "Seed an off-site vault through a portable disk. Refuses an incomplete seed.",
            "holdfast vault seed --from-vault /srv/vault --vault /mnt/disk/vault", "holdfast vault seed --from-vault /mnt/disk/vault --vault rest:https://far.example:8000/office/") { nodes, volumes, dryRun }))
            .Does(async (run, cancellationToken) =>
            {
                await using var source = await other.OpenAsync(run, access, cancellationToken);
                await using var reading = await ReadLock.TakeAsync(source.Repository, run.Report.Warn, run.Surroundings.Time, cancellationToken);
                var plan = await SnapshotCopy.PlanSeedAsync(source.Repository, new(run.Get(nodes), run.Get(volumes)), run.Report.Warn, run.Surroundings.Time, cancellationToken);
                if (run.Get(dryRun))
                {
                    Show(run, plan);
                    return;
                }

                plan.RefuseIncomplete();
                await using var target = await LockedVault.OpenDestinationAsync(run, access, cancellationToken);
                await CopyCommand.CopyAsync(run, source, target, plan.Snapshots, cancellationToken);
            });
    }

    private static void Show(Invocation run, SeedPlan plan) =>
        run.Report.Result(plan.ToLine(), KeepingJson.Default.SeedLine, line =>
        {
            SnapshotTable.Write(run.Report, plan.Snapshots, snapshot => plan.Bases.Contains(snapshot) ? "base" : "", "ROLE");
            foreach (var gap in line.Missing) run.Report.Line(run.Report.Palette.Removed("missing: ") + NameText.ForPeople(gap));
            run.Report.Line(line.Complete ? "The seed is complete." : "The seed is incomplete.");
        });
}
