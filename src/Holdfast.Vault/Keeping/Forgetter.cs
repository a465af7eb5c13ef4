using System.Collections.Concurrent;
using Holdfast.Vault.Backends;
using Holdfast.Vault.Healing;
using Holdfast.Vault.Locks;
using Holdfast.Vault.Repository;
using Holdfast.Vault.Snapshots;

namespace Holdfast.Vault.Keeping;

/// <summary>
/// One run of forget. It reads the snapshots without a lock, and removes them in short exclusive turns. Each turn
/// decides again if a snapshot or a pin has changed.
/// </summary>
/// <param name="decide">Has no side effects. It also sees the snapshots that earlier turns have removed.</param>
public sealed class Forgetter(VaultRepository vault, Func<SnapshotInventory, ForgetPlan> decide, TimeProvider time)
{
    private readonly ExclusiveTurns _turns = new(vault, time);
    private readonly DamagedSnapshots _damaged = new(vault);
    private readonly ConcurrentDictionary<string, bool> _removed = [];
    private readonly ConcurrentDictionary<string, bool> _written = [];

    /// <summary>Gets whether the decision can be made although a snapshot file is damaged.</summary>
    public bool ToleratesDamage { get; init; }

    /// <summary>Gets the callback for the first decision of a run, before anything is removed.</summary>
    public Func<SnapshotInventory, ForgetPlan, Task>? OnPlanned { get; init; }

    /// <summary>Gets the callback for each snapshot that was removed, and whether it went to the trash.</summary>
    public Action<Snapshot, bool>? OnRemoved { get; init; }

    /// <summary>Gets what the last decision was made from.</summary>
    public SnapshotInventory Inventory { get; private set; } = new([], []);

    /// <summary>Decides, and changes nothing.</summary>
    public async Task<ForgetPlan> PlanAsync(CancellationToken token)
    {
        Inventory = await SnapshotInventory.ReadAsync(vault, token);
        if (!ToleratesDamage && Inventory.Damaged.Count > 0)
            Inventory = new(await SnapshotFiles.ListForRemovalAsync(vault, token), []); // Throws the cause.
        await _damaged.LoadAsync(token);
        return await DecideAsync(token);
    }

    /// <returns>What was done.</returns>
    /// <exception cref="HoldfastException"><c>lock.held</c>, <c>forget.vault-changed</c>.</exception>
    public async Task<ForgetPlan> RunAsync(CancellationToken token)
    {
        vault.Locking.RequireEnabled();
        var plan = await PlanAsync(token);
        if (OnPlanned is { } planned)
            await planned(Inventory, plan);

        if (plan is { DeleteAfter: not null, Forget.Count: > 0 })
            await SnapshotFiles.RequireRemovableAsync(vault, token);
        try
        {
            while (RemovalsOf(plan).Any(IsPending))
                await _turns.RunAsync(LockRules.BriefPatience, TurnAsync, token);
            return plan;
        }
        catch (HoldfastException error) when (!_removed.IsEmpty)
        {
            var message = $"{error.Message} Snapshots forgotten before this error: {_removed.Count}.";
            throw new HoldfastException(error.Kind, error.Code, message, error.Hint, error);
        }

        async Task TurnAsync(VaultLock held, CancellationToken going)
        {
            if (await RefreshAsync(going))
                plan = await DecideAsync(going);

            // The rules now count on a snapshot that is gone, so they might remove the last one.
            if (_removed.Keys.Except(RemovalsOf(plan).Select(removal => removal.Id)).Any())
            {
                throw new HoldfastException(
                    ErrorKind.Conflict,
                    "forget.vault-changed",
                    $"Another process changed the snapshots of the vault {vault.Backend.Location} during the forget.",
                    "Run it again."
                );
            }

            // One chain after the other, so that an interruption leaves no base backup without its WAL.
            var batches = RemovalsOf(plan)
                .Where(IsPending)
                .GroupBy(removal => (removal.Snapshot?.Hostname, string.Join('\n', removal.Snapshot?.Paths ?? [])))
                .SelectMany(chain => chain.Chunk(vault.Locking.ChangesAtOnce));
            await _turns.DrainAsync(new Queue<Removal[]>(batches), held, RemoveAsync, going);
        }
    }

    private static IEnumerable<Removal> RemovalsOf(ForgetPlan plan) =>
        plan
            .Damaged.Select(file => new Removal(file.Name, null, null))
            .Concat(plan.Forget.Select(snapshot => new Removal(snapshot.Id, snapshot, plan.DeleteAfter)))
            .Concat(plan.Purge.Select(snapshot => new Removal(snapshot.Id, snapshot, null)));

    private async Task<ForgetPlan> DecideAsync(CancellationToken token)
    {
        ForgetPlan plan;
        do plan = decide(_damaged.Mark(Inventory));
        while (await _damaged.ExamineAsync(plan, token));
        return plan;
    }

    private bool IsPending(Removal removal) => !_removed.ContainsKey(removal.Id);

    private async ValueTask RemoveAsync(Removal removal, CancellationToken token)
    {
        if (removal is { Snapshot: { } before, TrashUntil: { } until })
            _written[(await SaveAsync(ForgetPlanner.ToTrash(before, until), token)).Id] = true;
        await vault.Backend.RemoveAsync(new(VaultFileKind.Snapshot, removal.Id), token);
        _removed[removal.Id] = true;
        if (removal.Snapshot is not { } snapshot)
            return;
        lock (_removed)
            OnRemoved?.Invoke(snapshot, removal.TrashUntil is not null);
    }

    private async Task<Snapshot> SaveAsync(Snapshot snapshot, CancellationToken token)
    {
        try
        {
            return await SnapshotFiles.SaveAsync(vault, snapshot, token);
        }
        catch (HoldfastException error) when (error.Code == "vault.full")
        {
            vault.Backend.ReleaseReserve();
            return await SnapshotFiles.SaveAsync(vault, snapshot, token);
        }
    }

    /// <summary>Applies the changes of other processes to the inventory, and returns whether there were any.</summary>
    private async Task<bool> RefreshAsync(CancellationToken token)
    {
        var listed = await vault.Backend.ListIdsAsync(VaultFileKind.Snapshot, token);
        var names = listed.Select(id => id.ToString()).Concat(_removed.Keys).ToHashSet();
        names.ExceptWith(_written.Keys);

        // A cache may still have a replaced snapshot. The rules must not keep it in place of its replacement.
        names.ExceptWith((await DamageRecords.LoadAsync(vault, token)).Damage.ReplacedSnapshots);
        var before = Inventory;
        var damaged = before.Damaged.Where(file => names.Remove(file.Name)).ToList();
        var snapshots = before.Readable.Where(snapshot => names.Remove(snapshot.Id)).ToList();
        ConcurrentQueue<Snapshot> added = [];
        await Parallel.ForEachAsync(
            names,
            new ParallelOptions { MaxDegreeOfParallelism = vault.Locking.ChangesAtOnce, CancellationToken = token },
            async (name, stop) => added.Enqueue(await SnapshotFiles.LoadAsync(vault, name, stop))
        );
        if (!added.IsEmpty)
            snapshots = [.. snapshots.Concat(added).OrderBy(one => one.Time).ThenBy(IdOf, StringComparer.Ordinal)];
        Inventory = await SnapshotInventory.WithPinsAsync(vault, snapshots, damaged, token);
        return before.Damaged.Count > 0 || !StateOf(before).SequenceEqual(StateOf(Inventory));

        static string IdOf(Snapshot snapshot) => snapshot.Id;

        static IEnumerable<(string, string?)> StateOf(SnapshotInventory inventory) =>
            inventory.Readable.Select(snapshot => (snapshot.Id, snapshot.Pin?.Id));
    }

    /// <param name="Snapshot">Null for a damaged file.</param>
    private sealed record Removal(string Id, Snapshot? Snapshot, DateTimeOffset? TrashUntil);
}
