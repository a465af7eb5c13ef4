using Holdfast.Contracts.Jobs;
using Holdfast.Fleet.Machines;
using Holdfast.Fleet.Maintenance;
using Microsoft.Extensions.Logging;

namespace Holdfast.Fleet.Offsite;

/// <summary>One round of the work for one off-site vault. Each vault has its own, so none waits for another.</summary>
internal sealed class OffsiteQueue(FleetServices fleet, JobVault target, ILogger logger)
{
    private readonly MaintenanceSchedule _schedule = new(fleet);
    private readonly TaskRunner _runner = new(fleet.Options.Time, logger);
    private HoldfastException? _outage;

    private IEnumerable<Machine> Machines =>
        fleet.Machines.All.Where(machine =>
            machine.Record.LastArrival is not null && fleet.Jobs.For(machine).Any(job => job.CopiesTo(target))
        );

    public async Task RunAsync(CancellationToken stop)
    {
        await CopyRecordsAsync(stop);
        foreach (var machine in Machines.Where(one => _schedule.IsCopyDue(one, target)))
        {
            var copy = new OffsiteCopy(fleet, machine, target);
            if (await TryAsync($"Copy of {machine.Name}", () => copy.RunAsync(stop), stop) is { } result)
                Save(machine, record => AfterCopy(record, result));
            await CopyRecordsAsync(stop);
        }

        // In this queue, so that a prune never locks a copy out; one machine a round, so that copies do not wait long.
        var due = Machines.Where(machine => _schedule.IsOffsiteCheckDue(machine, target));
        if (due.MinBy(Urgency) is not { } next)
            return;
        var wasRequested = next.CopyAt(target).IsCheckRequested;
        var upkeep = new OffsiteMaintenance(fleet, next, target, logger);
        if (await TryAsync($"Off-site check of {next.Name}", () => upkeep.RunAsync(stop), stop) is { } outcome)
            Save(next, old => old with { Check = outcome, IsCheckRequested = old.IsCheckRequested && !wasRequested });
    }

    // A check that failed during an outage is due again as soon as the vault is back.
    private static CopyRecord AfterCopy(CopyRecord record, TaskResult result)
    {
        var isBack =
            result.Error is null && record is { Copy.Error: not null, Check.Error: not null, IsDamaged: false };
        return record with { Copy = result, IsCopyRequested = false, Check = isBack ? null : record.Check };
    }

    private DateTimeOffset Urgency(Machine machine) =>
        machine.CopyAt(target) is { IsCheckRequested: false, Check: { } last } ? last.Time : default;

    private async Task CopyRecordsAsync(CancellationToken stop)
    {
        var copy = new RecordsCopy(fleet, logger);
        var (last, fingerprint) = (fleet.RecordsCopies.GetValueOrDefault(target.Location), copy.Fingerprint());
        if (
            _schedule.IsRecordsCopyDue(last, fingerprint)
            && await TryAsync("Copy of the server's records", () => copy.RunAsync(target, stop), stop) is { } result
        )
        {
            var saved = result.Error is null ? result.Time : last?.Saved;
            fleet.RecordsCopies[target.Location] = new(result, fingerprint, saved);
        }
    }

    // Once the vault has not answered, the other machines of the round get that result without waiting again.
    private Task<TaskResult?> TryAsync(string task, Func<Task<bool>> run, CancellationToken stop) =>
        _runner.RunAsync(
            task,
            async () =>
            {
                try
                {
                    return _outage is null ? await run() : throw _outage;
                }
                catch (HoldfastException error)
                    when (error.Code == "vault.unreachable" && !Path.IsPathRooted(target.Location))
                {
                    _outage = error;
                    throw;
                }
            },
            stop
        );

    private void Save(Machine machine, Func<CopyRecord, CopyRecord> change) =>
        _runner.Try($"Saving the record of {machine.Name}", () => machine.UpdateCopy(target, change));
}
