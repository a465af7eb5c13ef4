using Holdfast.Contracts.Helpers;
using Holdfast.Contracts.Helpers.Vaults;
using Holdfast.Contracts.Nodes;
using Holdfast.Model.Retention;
using Holdfast.Protection.Databases;
using Holdfast.Vault.Keeping;
using Holdfast.Vault.Locks;
using Holdfast.Vault.Pruning;
using Holdfast.Vault.Snapshots;
using Holdfast.Workers.Jobs;

namespace Holdfast.Workers.Vaults;

/// <summary>Handles the <see cref="PreviewHelpers"/> for retention, prune, seed and repair.</summary>
internal static class MaintenancePreviews
{
    private const string RulesHint = "Write rules such as keep: { daily: \"7\", weekly: \"4\" }.";

    public static HelperHandler[] Handlers() =>
        [
            PreviewHelpers.PreviewForget.HandledBy(PreviewForgetAsync),
            PreviewHelpers.PreviewPrune.HandledBy(PreviewPruneAsync),
            PreviewHelpers.PreviewSeed.HandledBy(PreviewSeedAsync),
            PreviewHelpers.PreviewRepair.HandledBy(PreviewRepairAsync),
        ];

    private static async Task<ForgetLine> PreviewForgetAsync(
        WorkPreviewRequest request,
        HelperContext context,
        CancellationToken stop
    )
    {
        var (work, now) = (request.Work, context.Time.GetUtcNow());
        var rules = RulesOf(work) with { Zone = context.Time.LocalTimeZone };
        if (rules.IsEmpty && work.Snapshots is not [_, ..])
            throw new UsageException("forget-nothing", "No retention rule or snapshot was given.", RulesHint);

        await using var vault = await new HelperVaults(context).OpenAsync(request.Vault, stop);
        var filter = SnapshotSelection.Any(context.Time) with { Hosts = work.Host is { } host ? [host] : [] };
        string[] names = [.. work.Snapshots ?? []];
        var grouping = SnapshotGrouping.Parse(work.GroupBy ?? "host,paths");
        var forgetter = new Forgetter(vault.Repository, Decide, context.Time) { ToleratesDamage = names.Length > 0 };
        var plan = await forgetter.PlanAsync(stop);
        return plan.ToLine(dryRun: true, pruned: null, [.. ForgetPlanner.Warnings(plan, rules)]);

        ForgetPlan Decide(SnapshotInventory found)
        {
            if (names.Length > 0)
                return SnapshotChanges.PlanForget(found, filter, names, TimeSpan.Zero, now);
            var guard = work.All ? null : PolicyGuard.For(request.Policies, found.Readable, now, rules.Zone);
            return DatabaseForget.ByRules(found.Readable, filter, grouping, rules, now, TimeSpan.Zero, guard);
        }
    }

    private static async Task<PruneLine> PreviewPruneAsync(
        WorkPreviewRequest request,
        HelperContext context,
        CancellationToken stop
    )
    {
        var options = request.Work.MaxUnused is { } limit ? new PruneOptions().WithMaxUnused(limit) : new();
        await using var vault = await new HelperVaults(context).OpenAsync(request.Vault, stop);
        var all = request.Work.All ? (await SnapshotInventory.ReadAsync(vault.Repository, stop)).Readable : [];
        Snapshot[] trash = [.. ForgetPlanner.Due(all, DateTimeOffset.MaxValue)];
        var prune = new VaultPrune(vault.Repository, _ => { }, context.Warn, context.Time);
        var line = (await prune.PreviewAsync(options, trash, stop)).ToLine(dryRun: true);
        return request.Work.All ? line with { Trash = trash.Length } : line;
    }

    private static async Task<SeedLine> PreviewSeedAsync(
        WorkPreviewRequest request,
        HelperContext context,
        CancellationToken stop
    )
    {
        if (request.Work is not { From: { } from, FromPasswordFile: { } passwordFile } work)
            throw new UsageException("option-missing", "work: a seed needs from and fromPasswordFile.");

        await using var vault = await new HelperVaults(context).OpenAsync(new(from, passwordFile), stop);
        await using var held = await ReadLock.TakeAsync(vault.Repository, context.Warn, context.Time, stop);
        var plan = await SnapshotCopy.PlanSeedAsync(
            vault.Repository,
            new(work.Nodes ?? [], work.SharedVolumes ?? []),
            context.Warn,
            context.Time,
            stop
        );
        return plan.ToLine();
    }

    private static async Task<RepairLine> PreviewRepairAsync(
        WorkPreviewRequest request,
        HelperContext context,
        CancellationToken stop
    )
    {
        var (work, packs) = (request.Work, VaultRepair.ParsePacks([.. request.Work.Packs ?? []]));
        await using var vault = await new HelperVaults(context) { UsesCaches = false }.OpenAsync(request.Vault, stop);
        await using var held = await VaultLock.ExcludeAsync(vault.Repository, context.Time, stop);
        var repair = new VaultRepair(vault.Repository, held, apply: false, context.Warn, context.Time);
        var filter = SnapshotSelection.Any(context.Time) with { Trash = true };
        var outcome = work.Kind switch
        {
            VaultWorkKind.RepairIndex => await repair.IndexAsync(work.All, stop),
            VaultWorkKind.RepairPacks => await repair.PacksAsync(packs, stop),
            _ => await repair.SnapshotsAsync([.. work.Snapshots ?? []], filter, work.All, stop),
        };
        return outcome.Line;
    }

    // The codes are those of 'vault forget', which this route has always returned.
    private static KeepRules RulesOf(VaultWork work)
    {
        var rules = new KeepRules();
        foreach (var (key, text) in work.Keep ?? new Dictionary<string, string>())
        {
            try
            {
                rules = KeepText.TryWith(rules, key, text)
                    ?? throw new UsageException("unknown-option", $"keep.{key} is not a retention rule.", RulesHint);
            }
            catch (HoldfastException error) when (error is not UsageException)
            {
                throw new UsageException("invalid", error.Message, error.Hint);
            }
        }

        return rules;
    }
}
