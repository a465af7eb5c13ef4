using Holdfast.Contracts.Nodes;
using Holdfast.Fleet.Jobs;
using Holdfast.Fleet.Machines;

namespace Holdfast.Fleet.Maintenance;

/// <summary>Queues the maintenance that an administrator requests. A request outlasts a restart.</summary>
internal sealed class MaintenanceRequests(FleetServices fleet, Machine machine)
{
    public Done Check()
    {
        RequireSnapshots();
        machine.UpdateMaintenance(record => record with { IsCheckRequested = true });
        if (!fleet.Recovery.IsRehearsal)
            UpdateCopies(record => record with { IsCheckRequested = record.LastCopy is not null });
        return Queued("check");
    }

    public Done Repair()
    {
        RequireSnapshots();
        machine.UpdateMaintenance(record => record with { NeedsRepair = true });
        return Queued("repair");
    }

    public Done Prune()
    {
        if (fleet.Recovery.IsPaused)
        {
            throw new HoldfastException(
                ErrorKind.Conflict,
                "fleet.retention-paused",
                "The fleet's retention is paused after a recovery.",
                "When you have checked the backups, run 'holdfast fleet complete-recovery'."
            );
        }

        machine.UpdateMaintenance(record => record with { IsPruneRequested = true });
        return Queued("prune");
    }

    public Done Copy()
    {
        RequireSnapshots();
        fleet.Recovery.RequireNoRehearsal();
        if (JobCatalog.OffsiteOf(fleet.Jobs.For(machine)).Count == 0)
            throw FleetErrors.Invalid($"Machine {machine.Name} has no off-site vault. Add one to its policy's vaults.");
        UpdateCopies(record => record with { IsCopyRequested = true });
        return Queued("copy");
    }

    private void UpdateCopies(Func<CopyRecord, CopyRecord> change)
    {
        foreach (var target in JobCatalog.OffsiteOf(fleet.Jobs.For(machine)))
            machine.UpdateCopy(target, change);
    }

    private void RequireSnapshots()
    {
        if (machine.Damage is not null)
            throw FleetErrors.MachineDamaged(machine.Name);
        if (machine.Record.LastArrival is null)
            throw FleetErrors.Invalid($"Machine {machine.Name} has no snapshots yet.");
    }

    private Done Queued(string task) => new($"A {task} of the vault of {machine.Name} is queued.");
}
