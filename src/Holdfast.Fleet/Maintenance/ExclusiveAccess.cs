using Holdfast.Fleet.Machines;
using Holdfast.Fleet.Protocol;
using Holdfast.Vault.Locks;
using Holdfast.Vault.Repository;

namespace Holdfast.Fleet.Maintenance;

/// <summary>Keeps a machine out of its vault for a prune or repair. It could ignore or forge a lock.</summary>
internal sealed class ExclusiveAccess(FleetServices fleet, Machine machine)
{
    private static readonly TimeSpan DrainLimit = TimeSpan.FromSeconds(30);

    /// <param name="isOverdue">Whether to end the machine's run and requests instead of waiting for them.</param>
    /// <returns>False if the vault is in use, so that the work must wait.</returns>
    public async Task<bool> TryRunAsync(
        bool isOverdue,
        Func<VaultRepository, VaultLock, Task> work,
        CancellationToken stop
    )
    {
        Task drained;
        lock (machine.Sync)
        {
            var (record, now) = (machine.Record, fleet.Options.Time.GetUtcNow());
            var isBusy =
                record.Run is not null
                || machine.Vault.IsInUse
                || record.Locks.Values.Any(arrived => now - arrived < FleetLimits.LockLifetime);
            if (machine.Vault.IsExclusive || (isBusy && !isOverdue && !record.Maintenance.IsPruning))
                return false;
            drained = machine.Vault.BeginExclusive();
        }

        try
        {
            await drained.WaitAsync(DrainLimit, stop);

            // The run's packs are about to go, so its result must not count.
            fleet.Runs.Interrupt(machine, "The run was stopped for a prune or repair that was overdue.");
            await RunAsync(work, stop);
            return true;
        }
        catch (TimeoutException)
        {
            return false;
        }
        finally
        {
            machine.Vault.EndExclusive();
        }
    }

    private async Task RunAsync(Func<VaultRepository, VaultLock, Task> work, CancellationToken stop)
    {
        var hasCrashed = machine.Record.Maintenance.IsPruning;
        machine.UpdateMaintenance(record => record with { IsPruning = true });
        try
        {
            VaultGateway.RemoveLocks(machine, _ => true);
            await using var vault = await new KeySpares(fleet, machine).OpenAsync(stop);
            if (hasCrashed)
                await VaultLock.UnlockAsync(vault, all: true, TimeProvider.System, stop);
            await using var held = await VaultLock.ExcludeAsync(vault, TimeProvider.System, stop);
            await work(vault, held);
        }
        finally
        {
            // If the server is stopping, the next one removes its lock and cleans up.
            if (!stop.IsCancellationRequested)
                machine.UpdateMaintenance(record => record with { IsPruning = false });
            machine.Vault.Recount();
        }
    }
}
