using System.CommandLine;
using Holdfast.Cli.CommandLine;
using Holdfast.Cli.Output;
using Holdfast.Vault.Backends;
using Holdfast.Vault.Blobs;
using Holdfast.Vault.Repairing;
using Holdfast.Vault.Snapshots;

namespace Holdfast.Cli.Vaults;

/// <summary><c>holdfast vault repair …</c></summary>
internal static class RepairCommands
{
    public static VerbGroup Create() => new("repair", "Repair a damaged vault. Each step is a dry run unless --apply is given.",
        "holdfast vault repair index --vault /srv/vault", "holdfast vault repair snapshots --apply --vault /srv/vault")
    {
        Index(),
        Packs(),
        Snapshots(),
    };

    private static Verb Index()
    {
        var (access, apply) = (new VaultAccess(), Apply());
        var all = new Option<bool>("--read-all-packs") { Description = "Read all pack headers, including those of packs that match the index." };
        return access.AddTo(new Verb("index", "Rebuild the index from the pack files.", "holdfast vault repair index --vault /srv/vault", "holdfast vault repair index --read-all-packs --apply --vault /srv/vault") { apply, all })
            .Does(async (run, cancellationToken) =>
            {
                await using var vault = await LockedVault.OpenAsync(run, access, exclusive: true, cancellationToken, asItIs: true);
                var repair = new IndexRepair(vault.Repository);
                var plan = await repair.PlanAsync(run.Get(all), cancellationToken);
                List<string> found =
                [
                    .. plan.Damaged.Select(file => $"{file} is damaged: remove it"),
                    .. plan.Lost.Select(pack => $"data/{pack} is missing: remove it from the index"),
                    .. plan.Read.Select(pack => $"data/{pack} is not indexed correctly: index it from its header"),
                    .. plan.Unreadable.Select(Unreadable),
                ];
                if (run.Get(apply) && !plan.IsClean) await repair.RunAsync(plan, vault.Lock, cancellationToken);
                Show(run, run.Get(apply), found, []);
            });
    }

    private static Verb Packs()
    {
        var (access, apply) = (new VaultAccess(), Apply());
        var packs = new Argument<string[]>("PACK") { Description = "ID of a damaged pack, as reported by 'vault check'.", Arity = ArgumentArity.OneOrMore };
        return access.AddTo(new Verb("packs", "Salvage the readable data from damaged packs, then remove them.", "holdfast vault repair packs 1c3ee50bd35e9e1d2bf5e5bf6a3a0d5e8ad4cba4e1ebcb8b5ba20a7ff0f4a1b2 --vault /srv/vault") { packs, apply })
            .Does(async (run, cancellationToken) =>
            {
                var ids = run.Get(packs).Select(text => BlobId.TryParse(text.Replace("data/", "", StringComparison.Ordinal), out var id) ? id : throw new UsageException("pack-id", $"'{text}' is not a pack ID.", "Give all 64 digits, as reported by 'vault check'.")).ToHashSet();
                await using var vault = await LockedVault.OpenAsync(run, access, exclusive: true, cancellationToken);
                await vault.Repository.LoadIndexAsync(cancellationToken);
                var salvage = new PackSalvage(vault.Repository, run.Surroundings.Time);
                var plan = await salvage.PlanAsync(ids, cancellationToken);
                if (run.Get(apply)) await salvage.RunAsync(plan, vault.Lock, cancellationToken);
                Show(run, run.Get(apply), [.. plan.Select(pack => $"data/{pack.Pack}: {pack.Whole.Count} blobs can be read, {pack.Damaged.Count} are lost")], []);
            });
    }

    private static Verb Snapshots()
    {
        var (access, choice, names, apply) = (new VaultAccess(), new SnapshotChoiceOptions(), SnapshotChoiceOptions.Several(), Apply());
        var forget = new Option<bool>("--forget") { Description = "Remove the original of each repaired snapshot, and damaged snapshot files given by ID." };
        return choice.AddTo(access.AddTo(new Verb("snapshots", "Rewrite damaged snapshots without their missing data.", "holdfast vault repair snapshots --vault /srv/vault", "holdfast vault repair snapshots --apply --forget --vault /srv/vault") { names, apply, forget }))
            .Does(async (run, cancellationToken) =>
            {
                await using var vault = await LockedVault.OpenAsync(run, access, exclusive: true, cancellationToken, asItIs: true);
                await vault.Repository.LoadIndexAsync(cancellationToken);
                var repair = new SnapshotRepair(vault.Repository);
                // Before trees are written here.
                var unlisted = await repair.CountUnlistedPacksAsync(cancellationToken);
                List<SnapshotChange> changes = [];
                var inventory = await SnapshotInventory.ReadAsync(vault.Repository, cancellationToken);
                var there = inventory.Readable;
                var (named, others) = inventory.Split(run.Get(names));
                foreach (var before in named.Count > 0 && others.Length == 0 ? [] : choice.Choose(run, there, others, trash: true))
                {
                    if (await repair.RepairAsync(before, rehearse: !run.Get(apply), cancellationToken) is not { } after) continue;
                    if (unlisted > 0 && changes.Count == 0) TellUnlisted(run, unlisted, isRefused: run.Get(apply) && run.Get(forget));
                    changes.Add(new("repaired", before.Id, run.Get(apply) ? (await repair.SaveAsync(before, after, there, run.Get(forget), vault.Lock, cancellationToken)).Id : null));
                }

                // Only by ID: a damaged file may have been under a legal hold, and a copy of the vault may have it intact.
                var remove = run.Get(forget) ? named : [];
                foreach (var file in run.Get(apply) ? remove : [])
                {
                    await vault.Lock.EnsureHeldAsync(cancellationToken);
                    await vault.Repository.Backend.RemoveAsync(file, cancellationToken);
                }

                List<string> found =
                [
                    .. repair.Changes.Select(tree => $"tree {tree.Tree}: {tree.Reason}"),
                    .. inventory.Damaged.Select(file => DamagedSnapshot(file, remove.Contains(file), run.Get(apply))),
                ];
                Show(run, run.Get(apply), found, changes, damageRemains: remove.Count < inventory.Damaged.Count);
            });
    }

    private static string DamagedSnapshot(VaultFile file, bool remove, bool applied) => remove
        ? $"{file} is damaged and {(applied ? "was" : "would be")} removed"
        : $"{file} is damaged beyond repair; restore it from a copy, or remove it: holdfast vault forget {file.Name[..8]}";

    // A snapshot that is forgotten cannot be had back when what it lacked is found again.
    private static void TellUnlisted(Invocation run, int packs, bool isRefused)
    {
        var (message, hint) = ($"{Phrases.Count(packs, "pack is", "packs are")} in no index: the missing data may be in {(packs == 1 ? "it" : "them")}.", "First run: holdfast vault repair index --apply");
        if (isRefused) throw new HoldfastException(ErrorKind.Conflict, "repair.index-first", message, hint);
        run.Report.Warn($"{message} {hint}");
    }

    private static string Unreadable(UnreadablePack pack) =>
        (pack.Kept == 0 ? $"data/{pack.Pack} cannot be indexed" : $"data/{pack.Pack} keeps {pack.Kept} of the {pack.Kept + pack.Forgotten} indexed blobs; 'repair packs' verifies them") + $": {pack.Reason}";

    private static Option<bool> Apply() => new("--apply") { Description = "Apply the repair. Default: dry run." };

    private static void Show(Invocation run, bool applied, IReadOnlyList<string> found, IReadOnlyList<SnapshotChange> snapshots, bool damageRemains = false) =>
        run.Report.Result(new RepairLine(applied, found, snapshots), KeepingJson.Default.RepairLine, _ =>
        {
            foreach (var sentence in found) run.Report.Line(sentence);
            foreach (var (_, before, after) in snapshots) run.Report.Line(after is null ? $"snapshot {before[..8]} would be rewritten" : $"snapshot {before[..8]} was rewritten as {after[..8]}");
            run.Report.Line(found.Count + snapshots.Count == 0 ? "There is nothing to repair." : applied ? (damageRemains ? "Damaged snapshot files remain." : "Repaired.") : "Nothing was changed. Add --apply to repair.");
        });
}
