using Holdfast.Contracts.Helpers;
using Holdfast.Contracts.Helpers.Vaults;
using Holdfast.Vault.Keeping;
using Holdfast.Vault.Locks;
using Holdfast.Vault.Repository;
using Holdfast.Vault.Snapshots;

namespace Holdfast.Workers.Vaults;

/// <summary>Tags, forgets and undeletes snapshots, in a vault that is locked exclusively.</summary>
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

        var snapshots = others.Length == 0 ? [] : SnapshotSelection.Choose(inventory.Readable, others, filter);
        return ForgetPlanner.ByName(inventory.Readable, snapshots, now, delay) with { Damaged = damaged };
    }

    public static async Task ForgetAsync(
        VaultRepository vault,
        VaultLock held,
        ForgetPlan plan,
        CancellationToken cancellationToken
    )
    {
        await held.EnsureHeldAsync(cancellationToken);
        foreach (var file in plan.Damaged)
            await vault.Backend.RemoveAsync(file, cancellationToken);
        foreach (var snapshot in plan.Gone)
            await SnapshotFiles.RemoveAsync(vault, snapshot, cancellationToken);
        if (plan.DeleteAfter is not { } time)
            return;
        foreach (var snapshot in plan.Forget)
            await SnapshotFiles.ReplaceAsync(vault, snapshot, ForgetPlanner.ToTrash(snapshot, time), cancellationToken);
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
        await using var held = await VaultLock.ExcludeAsync(vault.Repository, context.Time, stop);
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
        await using var held = await VaultLock.ExcludeAsync(vault.Repository, context.Time, stop);
        var inventory = await SnapshotInventory.ReadAsync(vault.Repository, stop);
        var plan = PlanForget(
            inventory,
            SnapshotSelection.Any(context.Time),
            [request.Snapshot],
            request.Delay,
            context.Time.GetUtcNow()
        );
        await ForgetAsync(vault.Repository, held, plan, stop);
        return plan.ToLine(dryRun: false, pruned: null, [.. ForgetPlanner.Warnings(plan, new())]);
    }

    private static async Task<SnapshotChange[]> UndeleteSnapshotAsync(
        SnapshotChangeRequest request,
        HelperContext context,
        CancellationToken stop
    )
    {
        await using var vault = await new HelperVaults(context).OpenAsync(request.Vault, stop);
        await using var held = await VaultLock.ExcludeAsync(vault.Repository, context.Time, stop);
        var filter = SnapshotSelection.Any(context.Time) with { Trash = true };
        var chosen = SnapshotSelection.Choose(await vault.SnapshotsAsync(stop), [request.Snapshot], filter);
        return await UndeleteAsync(vault.Repository, chosen, dryRun: false, stop);
    }
}
