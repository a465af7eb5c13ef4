using System.CommandLine;
using Holdfast.Cli.CommandLine;
using Holdfast.Workers.Vaults;

namespace Holdfast.Cli.Vaults;

/// <summary><c>holdfast vault repair …</c></summary>
internal static class RepairCommands
{
    public static Verb Create() => HealCommand.Create(Index(), Packs(), Snapshots());

    private static Verb Index()
    {
        var (access, apply) = (new VaultAccess(), Apply());
        var all = new Option<bool>("--read-all-packs") { Description = "Read all pack headers, including those of packs that match the index." };
        return access.AddTo(new Verb("index", "Rebuild the index from the pack files.", "holdfast vault repair index --vault /srv/vault", "holdfast vault repair index --read-all-packs --apply --vault /srv/vault") { apply, all })
            .Destructive()
            .Does(async (run, cancellationToken) =>
            {
                await using var vault = await LockedVault.OpenAsync(run, access, exclusive: true, cancellationToken, asItIs: true);
                Show(run, await Repair(run, vault, apply).IndexAsync(run.Get(all), cancellationToken));
            });
    }

    private static Verb Packs()
    {
        var (access, apply) = (new VaultAccess(), Apply());
        var packs = new Argument<string[]>("PACK") { Description = "ID of a damaged pack, as reported by 'vault check'.", Arity = ArgumentArity.OneOrMore };
        return access.AddTo(new Verb("packs", "Salvage the readable data from damaged packs, then remove them.", "holdfast vault repair packs 1c3ee50bd35e9e1d2bf5e5bf6a3a0d5e8ad4cba4e1ebcb8b5ba20a7ff0f4a1b2 --vault /srv/vault") { packs, apply })
            .Destructive()
            .Does(async (run, cancellationToken) =>
            {
                var ids = VaultRepair.ParsePacks(run.Get(packs));
                await using var vault = await LockedVault.OpenAsync(run, access, exclusive: true, cancellationToken);
                Show(run, await Repair(run, vault, apply).PacksAsync(ids, cancellationToken));
            });
    }

    private static Verb Snapshots()
    {
        var (access, choice, names, apply) = (new VaultAccess(), new SnapshotChoiceOptions(), SnapshotChoiceOptions.Several(), Apply());
        var forget = new Option<bool>("--forget") { Description = "Remove the original of each repaired snapshot, and damaged snapshot files given by ID." };
        return choice.AddTo(access.AddTo(new Verb("snapshots", "Rewrite damaged snapshots without their missing data.", "holdfast vault repair snapshots --vault /srv/vault", "holdfast vault repair snapshots --apply --forget --vault /srv/vault") { names, apply, forget }))
            .Destructive()
            .Does(async (run, cancellationToken) =>
            {
                await using var vault = await LockedVault.OpenAsync(run, access, exclusive: true, cancellationToken, asItIs: true);
                Show(run, await Repair(run, vault, apply).SnapshotsAsync(run.Get(names), choice.Read(run, trash: true), run.Get(forget), cancellationToken));
            });
    }

    private static VaultRepair Repair(Invocation run, LockedVault vault, Option<bool> apply) => new(vault.Repository, vault.Lock, run.Get(apply) && !run.IsDryRun, run.Report.Warn, run.Surroundings.Time);

    private static Option<bool> Apply() => new("--apply") { Description = "Apply the repair. Default: dry run." };

    private static void Show(Invocation run, RepairOutcome outcome)
    {
        run.Report.Result(outcome.Line, KeepingJson.Default.RepairLine, _ =>
        {
            foreach (var line in outcome.Details.Append(outcome.Summary)) run.Report.Line(line);
        });
        if (outcome.Failure is { } failure) throw failure;
    }
}
