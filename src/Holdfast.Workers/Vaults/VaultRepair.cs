using Holdfast.Contracts.Formatting;
using Holdfast.Contracts.Helpers.Vaults;
using Holdfast.Vault.Backends;
using Holdfast.Vault.Blobs;
using Holdfast.Vault.Locks;
using Holdfast.Vault.Repairing;
using Holdfast.Vault.Repository;
using Holdfast.Vault.Snapshots;

namespace Holdfast.Workers.Vaults;

/// <summary>The repair steps, for the CLI and for repair jobs.</summary>
/// <param name="held">An exclusive lock.</param>
/// <param name="apply">False for a dry run.</param>
internal sealed class VaultRepair(
    VaultRepository vault,
    VaultLock held,
    bool apply,
    Action<string> warn,
    TimeProvider time
)
{
    private const string DataLost = "repair.data-lost";

    public Action<string> OnStage { get; init; } = _ => { };

    public static HashSet<BlobId> ParsePacks(IEnumerable<string> packs) =>
        [
            .. packs.Select(text =>
                BlobId.TryParse(text.Replace("data/", "", StringComparison.Ordinal), out var id)
                    ? id
                    : throw new UsageException(
                        "pack-id",
                        $"'{text}' is not a pack ID.",
                        "Give all 64 digits, as reported by 'vault check'."
                    )
            ),
        ];

    public async Task<RepairOutcome> IndexAsync(bool readAllPacks, CancellationToken cancellationToken)
    {
        OnStage("comparing the index with the packs");
        var repair = new IndexRepair(vault);
        var plan = await repair.PlanAsync(readAllPacks, cancellationToken);
        List<string> found =
        [
            .. plan.Damaged.Select(file => $"{file} is damaged: remove it"),
            .. plan.Lost.Select(pack => $"data/{pack} is missing: remove it from the index"),
            .. plan.Read.Select(pack => $"data/{pack} is not indexed correctly: index it from its header"),
            .. plan.Unreadable.Select(Unreadable),
        ];
        if (apply && !plan.IsClean)
        {
            OnStage("writing the index");
            await repair.RunAsync(plan, held, cancellationToken);
        }

        var failure =
            apply && plan.LostBlobs > 0
                ? Failure(
                    DataLost,
                    $"Data was lost: {Phrases.Count(plan.LostBlobs, "indexed blob is", "indexed blobs are")} "
                        + "in no pack.",
                    "Repair the snapshots next, which names the affected files."
                )
                : null;
        return new(new(apply, found, [], DataLost: plan.LostBlobs > 0), Failure: failure);
    }

    public async Task<RepairOutcome> PacksAsync(HashSet<BlobId> packs, CancellationToken cancellationToken)
    {
        OnStage($"salvaging {Phrases.Count(packs.Count, "pack", "packs")}");
        await vault.LoadWholeIndexAsync(cancellationToken);
        var salvage = new PackSalvage(vault, time);
        List<SalvagedPack> plan = [];
        HoldfastException? failure = null;
        foreach (var pack in await salvage.PlanAsync(packs, cancellationToken))
        {
            // The other packs are still repaired, because a repeated repair finds some of its packs gone.
            if (
                pack is { Whole: [], Damaged: [] }
                && await vault.Backend.LengthAsync(new(VaultFileKind.Pack, pack.Pack.ToString()), cancellationToken)
                    is null
            )
                failure = Failure(
                    "repair.pack-unknown",
                    $"The vault has no pack {pack.Pack}.",
                    "Check the ID with 'holdfast vault check'."
                );
            else
                plan.Add(pack);
        }

        if (apply && plan.Count > 0)
            await salvage.RunAsync(plan, held, cancellationToken);
        if (apply && plan.Sum(pack => pack.Damaged.Count) is > 0 and var lost)
            failure = Failure(
                DataLost,
                $"Data was lost: {Phrases.Count(lost, "blob", "blobs")} could not be read.",
                "Repair the snapshots next, which names the affected files."
            );
        return new(
            new(
                apply,
                [
                    .. plan.Select(pack =>
                        $"data/{pack.Pack}: {Plural.Of(pack.Whole.Count, "blob")} can be read, {pack.Damaged.Count} cannot"
                    ),
                ],
                [],
                DataLost: plan.Exists(pack => pack.Damaged.Count > 0)
            ),
            Failure: failure
        );
    }

    public async Task<RepairOutcome> SnapshotsAsync(
        string[] names,
        SnapshotFilter filter,
        bool forget,
        CancellationToken cancellationToken
    )
    {
        await vault.LoadWholeIndexAsync(cancellationToken);
        var repair = new SnapshotRepair(vault);
        var unlisted = await repair.CountUnlistedPacksAsync(cancellationToken); // Before trees are written here.
        var inventory = await SnapshotInventory.ReadAsync(vault, cancellationToken);
        var (named, others) = inventory.Split(names);
        if (forget)
            inventory.RequireUnpinned(named);
        var chosen =
            named.Count > 0 && others.Length == 0 ? [] : SnapshotSelection.Choose(inventory.Readable, others, filter);
        List<SnapshotChange> changes = [];
        foreach (var (index, before) in chosen.Index())
        {
            OnStage($"snapshot {index + 1} of {chosen.Count}");
            if (await repair.RepairAsync(before, rehearse: !apply, cancellationToken) is not { } after)
                continue;
            if (unlisted > 0 && changes.Count == 0)
                ReportUnlisted(unlisted, isRefused: apply && forget);
            var saved = apply
                ? await repair.SaveAsync(before, after, inventory.Readable, forget, held, cancellationToken)
                : null;
            changes.Add(new("repaired", before.Id, saved?.Id));
        }

        var failure =
            apply && changes.Count > 0
                ? Failure(
                    DataLost,
                    $"{Phrases.Count(changes.Count, "snapshot was", "snapshots were")} rewritten without the lost data.",
                    "The affected files are missing or corrupt there."
                )
                : null;

        // Only by ID: a damaged file may have been under a legal hold, and a copy of the vault may have it intact.
        var remove = forget ? named : [];
        foreach (var file in apply ? remove : [])
        {
            await held.EnsureHeldAsync(cancellationToken);
            await vault.Backend.RemoveAsync(file, cancellationToken);
        }

        List<string> found =
        [
            .. repair.Changes.Select(tree => $"tree {tree.Tree}: {tree.Reason}"),
            .. inventory.Damaged.Select(file => DamagedSnapshot(file, remove.Contains(file))),
        ];
        var damageRemains = remove.Count < inventory.Damaged.Count;
        if (damageRemains && apply)
            failure ??= new(
                ErrorKind.Conflict,
                "repair.damage-remains",
                "Damaged snapshot files remain.",
                "Restore them from a copy of the vault, or forget them by ID."
            );
        var unreadable = inventory.Damaged.Select(file => file.Name).ToList();
        return new(new(apply, found, changes, DataLost: changes.Count > 0, unreadable), damageRemains, failure);
    }

    private static HoldfastException Failure(string code, string message, string hint) =>
        new(ErrorKind.Conflict, code, message, hint);

    private static string Unreadable(UnreadablePack pack) =>
        (
            pack.Kept == 0
                ? $"data/{pack.Pack} cannot be indexed"
                : $"data/{pack.Pack} keeps {pack.Kept} of the {pack.Kept + pack.Forgotten} indexed blobs; 'repair packs' verifies them"
        ) + $": {pack.Reason}";

    private string DamagedSnapshot(VaultFile file, bool remove) =>
        remove
            ? $"{file} is damaged and {(apply ? "was" : "would be")} removed"
            : $"{file} is damaged beyond repair; restore it from a copy, or remove it: holdfast vault forget {file.Name[..8]}";

    // A forgotten snapshot cannot be recovered when its missing data is found again.
    private void ReportUnlisted(int packs, bool isRefused)
    {
        var (message, hint) = (
            $"{Phrases.Count(packs, "pack is", "packs are")} in no index: the missing data may be in {(packs == 1 ? "it" : "them")}.",
            "First run: holdfast vault repair index --apply"
        );
        if (isRefused)
            throw new HoldfastException(ErrorKind.Conflict, "repair.index-first", message, hint);
        warn($"{message} {hint}");
    }
}

/// <summary>What a repair step did or would do.</summary>
/// <param name="Failure">Set if data was lost, or damage remains. It ends the command or job.</param>
internal sealed record RepairOutcome(RepairLine Line, bool DamageRemains = false, HoldfastException? Failure = null)
{
    public IEnumerable<string> Details =>
        Line.Found.Concat(
            Line.Snapshots.Select(change =>
                change.After is null
                    ? $"snapshot {change.Before[..8]} would be rewritten"
                    : $"snapshot {change.Before[..8]} was rewritten as {change.After[..8]}"
            )
        );

    public string Summary =>
        !Details.Any() ? "There is nothing to repair."
        : !Line.Applied ? "Nothing was changed. Add --apply to repair."
        : DamageRemains ? $"{(Line.DataLost ? "Data was lost. " : "")}Damaged snapshot files remain."
        : Line.DataLost ? "Repaired, but data was lost."
        : "Repaired.";
}
