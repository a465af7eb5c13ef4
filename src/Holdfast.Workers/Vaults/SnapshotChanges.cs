using Holdfast.Contracts.Helpers;
using Holdfast.Contracts.Helpers.Vaults;
using Holdfast.Vault.Keeping;
using Holdfast.Vault.Locks;
using Holdfast.Vault.Repository;
using Holdfast.Vault.Snapshots;

namespace Holdfast.Workers.Vaults;

/// <summary>Tags, forgets and undeletes snapshots. Tagging and undeleting need an exclusive lock.</summary>
internal static class SnapshotChanges
{
    public static HelperHandler[] Handlers() =>
        [
            VaultChangeHelpers.TagSnapshot.HandledBy(TagSnapshotAsync),
            VaultChangeHelpers.ForgetSnapshot.HandledBy(ForgetSnapshotAsync),
            VaultChangeHelpers.UndeleteSnapshot.HandledBy(UndeleteSnapshotAsync),
        ];

    public static async Task<SnapshotChange[]> TagAsync(
        VaultRepository vault,
        IEnumerable<Snapshot> snapshots,
        TagChange change,
        CancellationToken stop
    )
    {
        List<SnapshotChange> done = [];
        foreach (var before in snapshots)
        {
            if (change.Apply(before) is { } after)
                done.Add(new("tagged", before.Id, (await SnapshotFiles.ReplaceAsync(vault, before, after, stop)).Id));
        }

        return [.. done];
    }

    public static async Task<SnapshotChange[]> UndeleteAsync(
        VaultRepository vault,
        IEnumerable<Snapshot> snapshots,
        bool dryRun,
        CancellationToken stop
    )
    {
        if (!dryRun)
            await SnapshotFiles.RequireRemovableAsync(vault, stop);
        List<SnapshotChange> done = [];
        foreach (var before in snapshots.Where(snapshot => snapshot.DeleteAfter() is not null))
        {
            var after = dryRun
                ? null
                : await SnapshotFiles.ReplaceAsync(vault, before, ForgetPlanner.FromTrash(before), stop);
            done.Add(new("restored", before.Id, after?.Id));
        }

        return [.. done];
    }

    public static ForgetPlan PlanForget(
        SnapshotInventory inventory,
        SnapshotFilter filter,
        string[] names,
        TimeSpan delay,
        DateTimeOffset now
    )
    {
        var (damaged, others) = inventory.Split(names);
        inventory.RequireUnpinned(damaged);
        if (damaged is [var file, ..] && delay > TimeSpan.Zero)
        {
            throw new HoldfastException(
                ErrorKind.Conflict,
                "vault.damaged",
                $"Snapshot {file.Name[..8]} is damaged and cannot be moved to the trash. Nothing was removed.",
                "To remove it permanently, forget it without a delay."
            );
        }

        var snapshots = others.Length == 0 ? [] : SnapshotSelection.Choose(inventory.Readable, others, filter, Refuse);
        return ForgetPlanner.ByName(inventory.Readable, snapshots, now, delay) with { Damaged = damaged };

        // Whoever forgets the newest snapshot does not mean an older, better one.
        static void Refuse(string skipped) =>
            throw new HoldfastException(
                ErrorKind.Conflict,
                "snapshot.ambiguous",
                $"'latest' is not the newest snapshot here, so nothing was removed. {skipped}",
                "Name the snapshot by its ID."
            );
    }

    private static async Task<SnapshotChange[]> TagSnapshotAsync(
        SnapshotChangeRequest request,
        HelperContext context,
        CancellationToken stop
    )
    {
        var change = new TagChange
        {
            Add = [.. request.AddTags.SelectMany(SnapshotFilter.TagList)],
            Remove = [.. request.RemoveTags.SelectMany(SnapshotFilter.TagList)],
        };
        if (change is { Add: [], Remove: [] })
            throw new UsageException("tag-nothing", "There is nothing to change.");

        await using var vault = await new HelperVaults(context).OpenAsync(request.Vault, stop);
        await using var held = await VaultLock.ExcludeBrieflyAsync(vault.Repository, context.Time, stop);
        var chosen = SnapshotSelection.Choose(
            await vault.SnapshotsAsync(stop),
            [request.Snapshot],
            SnapshotSelection.Any(context.Time)
        );
        return await TagAsync(vault.Repository, chosen, change, stop);
    }

    private static async Task<ForgetLine> ForgetSnapshotAsync(
        SnapshotChangeRequest request,
        HelperContext context,
        CancellationToken stop
    )
    {
        await using var vault = await new HelperVaults(context).OpenAsync(request.Vault, stop);
        var (filter, now) = (SnapshotSelection.Any(context.Time), context.Time.GetUtcNow());
        var decide = (SnapshotInventory found) => PlanForget(found, filter, [request.Snapshot], request.Delay, now);
        var forgetter = new Forgetter(vault.Repository, decide, context.Time) { ToleratesDamage = true };
        var plan = await forgetter.RunAsync(stop);
        return plan.ToLine(dryRun: false, pruned: null, [.. ForgetPlanner.Warnings(plan, new())]);
    }

    private static async Task<SnapshotChange[]> UndeleteSnapshotAsync(
        SnapshotChangeRequest request,
        HelperContext context,
        CancellationToken stop
    )
    {
        await using var vault = await new HelperVaults(context).OpenAsync(request.Vault, stop);
        await using var held = await VaultLock.ExcludeBrieflyAsync(vault.Repository, context.Time, stop);
        var filter = SnapshotSelection.Any(context.Time) with { Trash = true };
        var chosen = SnapshotSelection.Choose(await vault.SnapshotsAsync(stop), [request.Snapshot], filter);
        return await UndeleteAsync(vault.Repository, chosen, dryRun: false, stop);
    }
}
