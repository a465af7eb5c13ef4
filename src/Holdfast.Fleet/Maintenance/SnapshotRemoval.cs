using Holdfast.Fleet.Machines;
using Holdfast.Linux.Files;
using Holdfast.Vault.Locks;
using Holdfast.Vault.Repository;

namespace Holdfast.Fleet.Maintenance;

/// <summary>Removes snapshots without reading them, so that it also works for forged ones.</summary>
internal sealed class SnapshotRemoval(VaultOpener vaults)
{
    /// <summary>The snapshots that a requested restore or a pin needs. The machine's own pins do not count.</summary>
    public static async Task<HashSet<string>> FindInUseAsync(
        Machine machine,
        VaultRepository vault,
        CancellationToken stop
    )
    {
        var used = (await LockFiles.ListAsync(vault, stop))
            .Where(file => !machine.Record.Locks.ContainsKey(file.Name))
            .SelectMany(file => file.Record.Pin?.Snapshots ?? [])
            .ToHashSet();
        if (machine.Record.Restore is { } restore)
            used.Add(restore.Snapshot);
        return used;
    }

    /// <summary>Removes one at an administrator's request.</summary>
    public async Task ForgetAsync(Machine machine, string id, CancellationToken stop)
    {
        if (machine.Damage is not null)
            throw FleetErrors.MachineDamaged(machine.Name);
        using var use = machine.Vault.Enter();
        await using var vault = await vaults.OpenAsync(machine, stop);
        if ((await FindInUseAsync(machine, vault, stop)).Contains(id))
        {
            throw new HoldfastException(
                ErrorKind.Conflict,
                "snapshot.in-use",
                $"Snapshot {id[..8]} of {machine.Name} is pinned, or a requested restore needs it.",
                "Nothing was deleted."
            );
        }

        Remove(machine, [id]);
        machine.UpdateMaintenance(record => record with { IsPruneRequested = true });
    }

    public void Remove(Machine machine, List<string> ids)
    {
        lock (machine.Sync)
        {
            ids.ForEach(id => File.Delete(Path.Join(machine.Vault.SnapshotDirectory, id)));
            DurableFolder.Sync(machine.Vault.SnapshotDirectory, ifSupported: true);
            vaults.ReconcileArrivals(machine, removed: ids);
        }
    }
}
