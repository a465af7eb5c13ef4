using Holdfast.Contracts.Fleet;
using Holdfast.Fleet.Machines;
using Holdfast.Fleet.Protocol;
using Holdfast.Vault.Checking;
using Holdfast.Vault.Locks;
using Holdfast.Vault.Pruning;
using Holdfast.Vault.Repository;
using Microsoft.Extensions.Logging;

namespace Holdfast.Fleet.Maintenance;

/// <summary>Applies retention to a machine's vault and prunes it, while the machine is kept out.</summary>
internal sealed class VaultPruning(FleetServices fleet, ILogger logger)
{
    /// <summary>How long a machine can delay a prune with runs, locks and requests.</summary>
    public static readonly TimeSpan MaxDelay = TimeSpan.FromDays(7);

    private const int MaxNamed = 10;
    private static readonly TimeSpan DrainLimit = TimeSpan.FromSeconds(30);

    /// <returns>False if the vault is in use, so that the prune must wait.</returns>
    public async Task<bool> TryRunAsync(Machine machine, DateTimeOffset waitingSince, CancellationToken stop)
    {
        var now = fleet.Options.Time.GetUtcNow();
        Task drained;
        lock (machine.Sync)
        {
            var record = machine.Record;

            // A prune would discard the data from which an interrupted backup resumes.
            var willResume = record.Jobs.Values.Any(job =>
                job.LastRun is { State: FleetRunState.Interrupted } run && now - run.Ended < MaxDelay
            );
            var isBusy =
                record.Run is not null
                || (willResume && !record.Maintenance.IsPruneRequested)
                || machine.Vault.IsInUse
                || record.Locks.Values.Any(arrived => now - arrived < FleetLimits.LockLifetime);
            if (machine.Vault.IsExclusive || (isBusy && now - waitingSince < MaxDelay && !record.Maintenance.IsPruning))
                return false;
            drained = machine.Vault.BeginExclusive();
        }

        try
        {
            await drained.WaitAsync(DrainLimit, stop);

            // The run's packs are about to go, so its result must not count.
            fleet.Runs.Interrupt(machine, "The run was stopped for a prune that was overdue.");
            await PruneAsync(machine, stop);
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

    private async Task PruneAsync(Machine machine, CancellationToken stop)
    {
        var hasCrashed = machine.Record.Maintenance.IsPruning;
        machine.UpdateMaintenance(record => record with { IsPruning = true, IsPruneRequested = false });
        try
        {
            VaultGateway.RemoveLocks(machine, _ => true);
            await using var vault = await fleet.Vaults.OpenAsync(machine, stop);
            if (hasCrashed)
                await VaultLock.UnlockAsync(vault, all: true, TimeProvider.System, stop);
            await using var held = await VaultLock.ExcludeAsync(vault, TimeProvider.System, stop);
            await IndexRebuild.RunAsync(vault, held, stop);
            if (fleet.Recovery.IsPaused)
                return;
            await ForgetAsync(machine, vault, stop);
            await FreeSpaceAsync(vault, held, stop);
            machine.Vault.UploadError = null;
        }
        finally
        {
            // If the server is stopping, the next one removes its lock and finishes the prune.
            if (!stop.IsCancellationRequested)
                machine.UpdateMaintenance(record => record with { IsPruning = false });
            machine.Vault.Recount();
        }
    }

    private async Task ForgetAsync(Machine machine, VaultRepository vault, CancellationToken stop)
    {
        // A machine is often revoked because it was compromised, and then its older backups are the valuable ones.
        if (machine.Record.IsRevoked)
            return;
        var inUse = await SnapshotRemoval.FindInUseAsync(machine, vault, stop);
        var expired = ArrivalRetention.Expired(
            fleet.Vaults.ReconcileArrivals(machine),
            fleet.Jobs.For(machine),
            fleet.Options.MinimumRetention,
            fleet.Options.Time.GetUtcNow()
        );
        var ids = expired.Select(arrival => arrival.Id).Except(inUse).ToList();
        await new SnapshotRemoval(fleet.Vaults).RemoveAsync(machine, vault, ids, stop);
        ids.ForEach(id => ServerLog.Forgot(logger, id, machine.Name));
    }

    /// <summary>Prunes, or names the snapshots that prevent it.</summary>
    private static async Task FreeSpaceAsync(VaultRepository vault, VaultLock held, CancellationToken stop)
    {
        try
        {
            await new Pruner(vault, TimeProvider.System).PruneAsync(new(), held, stop);
        }
        catch (HoldfastException error) when (VaultErrors.IsLoss(error))
        {
            var report = await new Checker(vault, TimeProvider.System).CheckAsync(new(), stop);
            var ids = (
                from problem in report.Problems
                where problem.Code is "check.snapshot-damaged" or "check.snapshot-affected"
                select Path.GetFileName(problem.File)[..8]
            ).ToList();
            if (ids.Count == 0)
                throw;
            var names = string.Join(", ", ids.Take(MaxNamed)) + (ids.Count > MaxNamed ? " and others" : "");
            throw new HoldfastException(
                error.Kind,
                error.Code,
                $"No space is freed while these snapshots cannot be read: {names}. "
                    + $"Fix the cause, or forget them. {error.Message}"
            );
        }
    }
}
