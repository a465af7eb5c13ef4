using Holdfast.Cli.CommandLine;
using Holdfast.Cli.Output;
using Holdfast.Vault.Copying;
using Holdfast.Vault.Locks;
using Holdfast.Vault.Snapshots;

namespace Holdfast.Cli.Vaults;

/// <summary><c>holdfast vault copy</c></summary>
internal static class CopyCommand
{
    public static Verb Create()
    {
        var (access, other, choice, names) = (new VaultAccess(), new OtherVault(), new SnapshotChoiceOptions(), SnapshotChoiceOptions.Several());
        return choice.AddTo(other.AddTo(access.AddWritingTo(new Verb("copy", "Copy snapshots from another vault, skipping those already copied.",
            "holdfast vault copy --from-vault /srv/vault --vault /mnt/second") { names })))
            .Does(async (run, cancellationToken) =>
            {
                await using var source = await other.OpenAsync(run, access.Connection, cancellationToken);
                await using var reading = await ReadLock.TakeAsync(run, source.Repository, cancellationToken);
                await using var target = await LockedVault.OpenAsync(run, access, exclusive: false, cancellationToken);
                var all = await LockedVault.SnapshotsAsync(run, source.Repository, cancellationToken);
                await CopyAsync(run, source, target, choice.Choose(run, all, run.Get(names)), cancellationToken);
            });
    }

    public static async Task CopyAsync(Invocation run, OpenedVault source, LockedVault target, IReadOnlyList<Snapshot> snapshots, CancellationToken cancellationToken)
    {
        await source.Repository.LoadIndexAsync(cancellationToken);
        await target.Repository.LoadIndexAsync(cancellationToken);
        var (meter, display) = (new CopyMeter(snapshots.Count, run.Surroundings.Time), new RunDisplay(run, "snapshots"));
        var copier = new Copier(source.Repository, target.Repository, meter);
        if (!copier.ShareCuts) run.Report.Warn("The vaults use different chunker parameters, so copies will not deduplicate against new backups. To avoid this, create the vault with: holdfast vault init --copy-chunker-params-from");
        var copied = await display.WhileAsync(async () =>
        {
            var count = 0;
            await foreach (var outcome in copier.CopyAsync(snapshots, target.Lock, cancellationToken))
            {
                if (!outcome.WasThere) count++;
                display.Line(() => Tell(run, outcome));
            }

            return count;
        }, meter.Read);
        run.Report.Line($"{Phrases.Count(copied, "snapshot was", "snapshots were")} copied.");
    }

    private static void Tell(Invocation run, CopyOutcome outcome)
    {
        if (run.Json) run.Report.JsonLine(new CopyLine(outcome.Source.Id, outcome.Copy.Id, outcome.WasThere, outcome.Blobs, outcome.AddedBytes), KeepingJson.Default.CopyLine);
        run.Report.Line(outcome.WasThere ? $"{outcome.Source.ShortId} was already copied as {outcome.Copy.ShortId}." : $"{outcome.Source.ShortId} was copied to {outcome.Copy.ShortId}: {SizeText.Format(outcome.AddedBytes)} were added.");
    }
}
