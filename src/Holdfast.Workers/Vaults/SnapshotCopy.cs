using Holdfast.Contracts.Formatting;
using Holdfast.Contracts.Jobs;
using Holdfast.Protection.Databases;
using Holdfast.Protection.Reporting;
using Holdfast.Vault.Copying;
using Holdfast.Vault.Locks;
using Holdfast.Vault.Repository;
using Holdfast.Vault.Snapshots;

namespace Holdfast.Workers.Vaults;

/// <summary>Copies snapshots between vaults, for the CLI and for copy jobs.</summary>
internal sealed class SnapshotCopy(
    VaultRepository source,
    VaultRepository target,
    VaultLock targetLock,
    IOperationReport report,
    TimeProvider time
)
{
    /// <summary>Gets whether to warn that later backups to the target would not share data with the copies.</summary>
    public bool WarnsOfChunker { get; init; } = true;

    public static async Task<SeedPlan> PlanSeedAsync(
        VaultRepository source,
        SeedOptions seed,
        Action<string> warn,
        TimeProvider time,
        CancellationToken cancellationToken
    )
    {
        // An unreadable snapshot fails the plan, because the plan must know what is missing.
        var all = await SnapshotFiles.ListAsync(source, unreadable: null, cancellationToken);
        var plan = SeedPlanner.Plan(all, seed.Nodes, seed.SharedVolumes, time.GetUtcNow());
        foreach (var warning in plan.Warnings)
            warn(NameText.ForPeople(warning));
        return plan;
    }

    /// <summary>Lists the source. A copy of everything is incomplete if a snapshot is unreadable.</summary>
    public static async Task<(IReadOnlyList<Snapshot> Readable, HoldfastException? Incomplete)> ListAsync(
        VaultRepository source,
        Action<string> warn,
        CancellationToken cancellationToken
    )
    {
        var unreadable = 0;
        var readable = await SnapshotFiles.ListAsync(
            source,
            (file, error) =>
            {
                Interlocked.Increment(ref unreadable);
                VaultWarnings.LeftOut(warn)(file, error);
            },
            cancellationToken
        );
        return (
            readable,
            unreadable == 0
                ? null
                : new HoldfastException(
                    ErrorKind.Conflict,
                    "copy.incomplete",
                    $"{Phrases.Count(unreadable, "snapshot is", "snapshots are")} unreadable in {source.Backend.Location}.",
                    "The others were copied. Run 'holdfast vault check' on the source."
                )
        );
    }

    public static async Task<bool> IsOneVaultAsync(
        VaultRepository source,
        VaultRepository target,
        VaultLock targetLock,
        CancellationToken token
    ) => source.Config.Id == target.Config.Id && await targetLock.AppearsInAsync(source.Backend, token);

    public static HoldfastException OneVault(VaultRepository source, VaultRepository target) =>
        new(
            ErrorKind.Invalid,
            "copy.same-vault",
            $"{target.Backend.Location} is another name of {source.Backend.Location}, so it is no second copy.",
            "Name two different vaults. Nothing was copied."
        );

    public static string Describe(CopyOutcome outcome) =>
        outcome.WasThere
            ? $"{outcome.Source.ShortId} was already copied as {outcome.Copy.ShortId}."
            : $"{outcome.Source.ShortId} was copied to {outcome.Copy.ShortId}: {SizeText.Format(outcome.AddedBytes)} were added.";

    public static string Summarize(IReadOnlyList<CopyOutcome> copied) =>
        $"{Phrases.Count(copied.Count, "snapshot was", "snapshots were")} copied.";

    /// <summary>Skips damaged snapshots, so that an old one cannot keep all newer ones from being copied.</summary>
    /// <returns>The outcomes of the snapshots that the target did not have yet, and the error to end with.</returns>
    public async Task<(IReadOnlyList<CopyOutcome> Copied, HoldfastException? Damage)> RunAsync(
        IReadOnlyList<Snapshot> snapshots,
        Action<CopyOutcome> onSnapshot,
        CancellationToken cancellationToken
    )
    {
        if (source.Backend.Location.TrimEnd('/') == target.Backend.Location.TrimEnd('/'))
            throw new HoldfastException(
                ErrorKind.Invalid,
                "copy.same-vault",
                $"{target.Backend.Location} is both the source and the target.",
                "Name two different vaults. Nothing was copied."
            );
        if (await IsOneVaultAsync(source, target, targetLock, cancellationToken))
            throw OneVault(source, target);
        if (snapshots.Count == 0)
            report.Warn($"There is no snapshot to copy in {source.Backend.Location}.");

        await Task.WhenAll(source.LoadIndexAsync(cancellationToken), target.LoadIndexAsync(cancellationToken));
        target.ConfirmPacks(report.Warn, time);
        var merged = await new MergedLogs(target, report.Warn).FindCopiesAsync(snapshots, cancellationToken);
        foreach (var part in snapshots.Where(snapshot => merged.ContainsKey(snapshot.Id)))
            onSnapshot(new(part, merged[part.Id], WasThere: true, 0, 0));
        snapshots = [.. snapshots.Where(snapshot => !merged.ContainsKey(snapshot.Id))];
        var meter = new CopyMeter(snapshots.Count, time);
        List<HoldfastException> damaged = [];
        var copier = new Copier(source, target, meter) { OnDamaged = Skip };
        if (WarnsOfChunker && !copier.ShareCuts)
            report.Warn(
                "The vaults use different chunker parameters, so copies will not deduplicate against new backups. To avoid this, create the vault with: holdfast vault init --copy-chunker-params-from"
            );
        var outcomes = await report.WhileAsync(CopyAsync, meter.Read);
        return (outcomes, damaged is [var first, ..] ? DamageError(first, damaged.Count) : null);

        void Skip(Snapshot snapshot, HoldfastException error)
        {
            damaged.Add(error);
            report.Warn($"Snapshot {snapshot.ShortId} is damaged and was not copied. {error.Message}");
        }

        async Task<List<CopyOutcome>> CopyAsync()
        {
            List<CopyOutcome> copied = [];
            await foreach (var outcome in copier.CopyAsync(snapshots, targetLock, cancellationToken))
            {
                if (!outcome.WasThere)
                    copied.Add(outcome);
                onSnapshot(outcome);
            }

            return copied;
        }
    }

    private static HoldfastException DamageError(HoldfastException first, int count) =>
        new(
            first.Kind,
            first.Code,
            $"{Phrases.Count(count, "damaged snapshot was", "damaged snapshots were")} not copied. {first.Message}",
            "The others were copied. Run 'holdfast vault check --read-data' on the source.",
            first
        );
}
