using Holdfast.Cli.CommandLine;
using Holdfast.Contracts.Helpers.Vaults;
using Holdfast.Vault.Copying;
using Holdfast.Vault.Snapshots;
using Holdfast.Workers.Vaults;

namespace Holdfast.Cli.Vaults;

/// <summary><c>holdfast vault copy</c></summary>
internal static class CopyCommand
{
    public static Verb Create()
    {
        var (access, other, choice, names) = (new VaultAccess { LogsToOutput = true }, new OtherVault(), new SnapshotChoiceOptions(), SnapshotChoiceOptions.Several());
        return choice.AddTo(other.AddTo(access.AddWritingTo(new Verb("copy", "Copy snapshots from another vault, skipping those already copied.",
            "holdfast vault copy --from-vault /srv/vault --vault /mnt/second") { names })))
            .Does(async (run, cancellationToken) =>
            {
                await using var source = await other.OpenAsync(run, access, cancellationToken);
                await using var reading = await ReadLock.TakeAsync(source.Repository, run.Report.Warn, run.Surroundings.Time, cancellationToken);
                await using var target = await LockedVault.OpenDestinationAsync(run, access, cancellationToken);
                var (all, incomplete) = await SnapshotCopy.ListAsync(source.Repository, run.Report.Warn, cancellationToken);
                await CopyAsync(run, source, target,
                    await choice.ChooseAsync(run, all, run.Get(names), cancellationToken), cancellationToken);
                if (incomplete is not null && run.Get(names).Length == 0) throw incomplete;
            });
    }

    public static async Task CopyAsync(Invocation run, OpenedVault source, LockedVault target, IReadOnlyList<Snapshot> snapshots, CancellationToken cancellationToken)
    {
        var display = new RunDisplay(run, "snapshots");
        var copy = new SnapshotCopy(source.Repository, target.Repository, target.Lock, display, run.Surroundings.Time);
        var (copied, damage) = await copy.RunAsync(snapshots, outcome => display.Line(() => Tell(run, outcome)), cancellationToken);
        run.Report.Info(SnapshotCopy.Summarize(copied));
        if (damage is not null) throw damage;
    }

    private static void Tell(Invocation run, CopyOutcome outcome)
    {
        if (run.Json) run.Report.JsonLine(new CopyLine(outcome.Source.Id, outcome.Copy.Id, outcome.WasThere, outcome.Blobs, outcome.AddedBytes), KeepingJson.Default.CopyLine);
        run.Report.Info(SnapshotCopy.Describe(outcome));
    }
}
