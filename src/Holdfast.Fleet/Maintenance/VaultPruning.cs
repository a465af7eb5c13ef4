using Holdfast.Contracts.Fleet;
using Holdfast.Fleet.Machines;
using Holdfast.Fleet.Offsite;
using Holdfast.Vault.Checking;
using Holdfast.Vault.Locks;
using Holdfast.Vault.Pruning;
using Holdfast.Vault.Repository;
using Microsoft.Extensions.Logging;

namespace Holdfast.Fleet.Maintenance;

/// <summary>Applies retention to a machine's vault and prunes it, while the machine is kept out.</summary>
internal sealed class VaultPruning(FleetServices fleet, Machine machine, ILogger logger)
{
    /// <summary>How long a machine can delay a prune with runs, locks and requests.</summary>
    public static readonly TimeSpan MaxDelay = TimeSpan.FromDays(7);

    private const int MaxNamed = 10;

    /// <summary>Gets whether snapshots expire. Otherwise, only data that no snapshot needs is removed.</summary>
    public required bool AppliesRetention { get; init; }

    /// <summary>The snapshots that the rules no longer keep. They stay for their undo period.</summary>
    /// <param name="record">The record to decide by instead of the machine's, for a preview.</param>
    public static IReadOnlyList<Arrival> Expired(FleetServices fleet, Machine machine, MachineRecord? record = null)
    {
        // A machine is often revoked because it was compromised, and then its older backups are the valuable ones.
        if (machine.Record.IsRevoked || fleet.Recovery.IsPaused)
            return [];
        return ArrivalRetention.Expired(
            fleet.Vaults.ReconcileArrivals(machine),
            fleet.Jobs.For(machine),
            fleet.Options.MinimumRetention,
            fleet.Options.Time.GetUtcNow(),
            record ?? machine.Record
        );
    }

    /// <returns>False if the vault is in use, so that the prune must wait.</returns>
    public async Task<bool> TryRunAsync(CancellationToken stop)
    {
        // A machine that was overdue only because the server was down still gets time to finish its backup.
        var (now, record) = (fleet.Options.Time.GetUtcNow(), machine.Record);
        var isOverdue = now - (machine.PruneWaitsSince ??= now) >= MaxDelay;

        // A prune would discard the data from which an interrupted backup resumes.
        var willResume = record.Jobs.Values.Any(job =>
            job.LastRun is { State: FleetRunState.Interrupted } run && now - run.Ended < MaxDelay
        );
        var isUrgent = record.Maintenance.IsPruneRequested || record.Maintenance.IsPruning || machine.Vault.WasFull;
        if (willResume && !isUrgent && !isOverdue)
            return false;
        var access = new ExclusiveAccess(fleet, machine);
        return await access.TryRunAsync(isOverdue, (vault, held) => PruneAsync(vault, held, stop), stop);
    }

    private async Task PruneAsync(VaultRepository vault, VaultLock held, CancellationToken stop)
    {
        var removal = new DamageRemoval(machine, vault, held);
        await removal.RebuildIndexAsync(stop);
        await ReportAsync(vault, removal, stop);
        if (AppliesRetention)
        {
            var ids = new ExpiryLedger(fleet, machine)
                .FindDue(ExpiryLedger.Server, Expired(fleet, machine), fleet.Jobs.For(machine))
                .Except(await SnapshotRemoval.FindInUseAsync(machine, vault, stop))
                .ToList();
            new SnapshotRemoval(fleet.Vaults).Remove(machine, ids);
            ids.ForEach(id => ServerLog.Forgot(logger, id, machine.Name));
        }

        try
        {
            await FreeSpaceAsync(vault, held, stop);
        }
        catch (HoldfastException error) when (VaultErrors.IsLoss(error))
        {
            await SalvageAndRetryAsync(vault, held, stop);
        }

        if (AppliesRetention)
            machine.Vault.UploadError = null;
    }

    private async Task FreeSpaceAsync(VaultRepository vault, VaultLock held, CancellationToken stop)
    {
        var pruner = new Pruner(vault, TimeProvider.System) { Warn = Log };
        var freed = (await pruner.PruneAsync(new(), held, stop)).Freed;
        ServerLog.Pruned(logger, machine.Name, freed);
    }

    // Retention must know which snapshots are damaged, or it could keep only those.
    private async Task ReportAsync(VaultRepository vault, DamageRemoval removal, CancellationToken stop)
    {
        removal.Actions.ForEach(Log);
        if (!removal.HasDroppedBlobs)
            return;
        var report = await new Checker(vault, TimeProvider.System).CheckAsync(VaultCheck.Suspects(machine), stop);
        new VaultCheck(fleet, machine).Record(report, OffsiteCopy.LastChange(machine.Record), isRepairWanted: true);
    }

    private void Log(string action) => ServerLog.Repaired(logger, machine.Name, action);

    /// <summary>Removes a forged or damaged pack that stopped the prune, or names the snapshots that do.</summary>
    private async Task SalvageAndRetryAsync(VaultRepository vault, VaultLock held, CancellationToken stop)
    {
        var removal = new DamageRemoval(machine, vault, held);
        var report = await removal.SalvageSuspectsAsync(stop);
        await ReportAsync(vault, removal, stop);
        try
        {
            await FreeSpaceAsync(vault, held, stop);
        }
        catch (HoldfastException error) when (VaultErrors.IsLoss(error))
        {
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
