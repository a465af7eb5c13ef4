using Holdfast.Cluster.Jobs;
using Holdfast.Fleet.Jobs;
using Holdfast.Fleet.Machines;
using Holdfast.Fleet.Offsite;
using Holdfast.Fleet.Protocol;
using Microsoft.Extensions.Logging;

namespace Holdfast.Fleet.Maintenance;

/// <summary>Schedules the server's background work. Each loop handles one machine at a time.</summary>
internal sealed class MaintenanceLoops(FleetServices fleet, ILogger logger)
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan ContactInterval = TimeSpan.FromMinutes(5);
    private static readonly TimeSpan RunSilence = TimeSpan.FromDays(1);
    private static readonly TimeSpan Retry = TimeSpan.FromDays(1);
    private static readonly TimeSpan CopyRetry = TimeSpan.FromMinutes(15);

    // The agent needs this long to supply the logins after a start or a change of the jobs.
    private static readonly TimeSpan LoginDelay = TimeSpan.FromSeconds(25);

    private DateTimeOffset Now => fleet.Options.Time.GetUtcNow();

    // Without a snapshot there is nothing to do, and a prune would discard the progress of a long first backup.
    private IEnumerable<Machine> WithBackups => fleet.Machines.All.Where(one => one.Record.LastArrival is not null);

    /// <param name="leftovers">The directories of creations and deletions that a crash interrupted.</param>
    public Task RunAsync(string[] leftovers, CancellationToken stop) =>
        Task.WhenAll(
            Task.Run(() => Array.ForEach(leftovers, Delete), CancellationToken.None),
            RepeatAsync(ContactInterval, token => Task.Run(SaveContacts, token), stop),
            RepeatAsync(Interval, token => Task.Run(Housekeep, token), stop),
            RepeatAsync(Interval, PruneAsync, stop),
            RepeatAsync(Interval, CheckAsync, stop),
            RepeatAsync(Interval, CopyAsync, stop)
        );

    public void SaveContacts() => Try("Saving the contact times", fleet.Machines.SaveContacts);

    public void Housekeep()
    {
        Try("Renewing the certificate", () => fleet.Authority.Advance(fleet.Enrollment.AwaitingAuthority().Any));
        foreach (var machine in fleet.Machines.All)
        {
            if (machine.Record.Run is not null && Now - machine.LastContact > RunSilence)
                Try("Ending a run", () => fleet.Runs.Interrupt(machine, "The machine made no contact for a day."));
            if (machine.Record.Restore is not null)
                Try("Cancelling a restore", () => fleet.Runs.ExpireRestore(machine));
        }
    }

    public async Task PruneAsync(CancellationToken stop)
    {
        foreach (var machine in WithBackups)
        {
            var state = machine.Record.Maintenance;
            if (
                (state.IsPruning || state.IsPruneRequested ? Now : Due(machine, state.Prune, job => job.Prune))
                    is not { } due
                || due > Now
            )
                continue;

            // A machine that was overdue only because the server was down still gets time to finish its backup.
            var since = machine.PruneWaitsSince ??= Now;
            var result = await RunAsync(
                machine,
                "Prune",
                () => new VaultPruning(fleet, logger).TryRunAsync(machine, since, stop),
                stop
            );
            if (result is null)
                continue;
            machine.PruneWaitsSince = null;
            Save(machine, record => record with { Prune = result });
        }
    }

    public async Task CheckAsync(CancellationToken stop)
    {
        foreach (var machine in WithBackups.Where(IsCheckDue))
        {
            if (
                await RunAsync(machine, "Check", () => new VaultCheck(fleet).TryRunAsync(machine, stop), stop) is
                { } result
            )
                Save(machine, record => record with { Check = result });
        }
    }

    public async Task CopyAsync(CancellationToken stop)
    {
        if ((Now - fleet.Jobs.Changed).Duration() < LoginDelay)
            return;
        foreach (var machine in WithBackups.Where(IsCopyDue))
        {
            if (
                await RunAsync(machine, "Copy", () => new OffsiteCopy(fleet).RunAsync(machine, stop), stop) is
                { } result
            )
                Save(machine, record => record with { Copy = result });
        }

        // In this loop, so that a prune never locks a copy out; one machine a round, so that copies do not wait long.
        var offsite = new OffsiteMaintenance(fleet, logger);
        if (
            WithBackups.Where(IsOffsiteDue).MinBy(one => one.Record.Maintenance.Offsite?.Time ?? default) is { } next
            && await RunAsync(next, "Off-site check", () => offsite.RunAsync(next, stop), stop) is { } outcome
        )
            Save(next, record => record with { Offsite = outcome });
    }

    // A prune may have removed what a check complained about.
    private bool IsCheckDue(Machine machine) =>
        (
            machine.Record.Maintenance is { Check: { Error: not null } failed, Prune: { Error: null } pruned }
            && pruned.Time > failed.Time
        )
        || Due(machine, machine.Record.Maintenance.Check, job => job.Check) <= Now;

    private bool IsOffsiteDue(Machine machine) =>
        machine.Record.Maintenance is { Copy: not null } state && Due(machine, state.Offsite, job => job.Check) <= Now;

    private bool IsCopyDue(Machine machine)
    {
        var state = machine.Record.Maintenance;
        if (state.Copy is { Error: not null } failed)
            return (Now - failed.Time).Duration() >= CopyRetry;
        return fleet.Jobs.For(machine).Any(job => job.Job.Copies?.Count > 0)
            && (state.Copied != OffsiteCopy.LastChange(machine.Record) || state.CopiedRevision != fleet.Jobs.Revision);
    }

    private DateTimeOffset? Due(Machine machine, TaskResult? last, Func<ScheduledJob, JobSpec> scheduleOf)
    {
        var since = last?.Time ?? machine.Record.Enrolled ?? Now;
        return fleet
            .Jobs.For(machine)
            .Select(scheduleOf)
            .DefaultIfEmpty(ScheduledJob.DefaultMaintenance)
            .Select(schedule => schedule.NextDue(since, since, fleet.Jobs.Calendars))
            .Append(last?.Error is null ? null : since + Retry)
            .Min();
    }

    /// <returns>Null if the task must be tried again.</returns>
    private async Task<TaskResult?> RunAsync(Machine machine, string task, Func<Task<bool>> run, CancellationToken stop)
    {
        try
        {
            return await run() ? new(Now, null) : null;
        }
        catch (HoldfastException busy) when (busy.Code == "fleet.vault-busy")
        {
            return null;
        }
        catch (Exception error) when (!stop.IsCancellationRequested)
        {
            // Any exception, because one machine's forged files must not stop the work for the others.
            var message = UntrustedText.Line(error.Message, 1000);
            ServerLog.TaskFailed(logger, $"{task} of {machine.Name}", message);
            return new(Now, message);
        }
    }

    private void Save(Machine machine, Func<MaintenanceRecord, MaintenanceRecord> change) =>
        Try($"Saving the record of {machine.Name}", () => machine.UpdateMaintenance(change));

    private void Delete(string directory) => Try($"Deleting {directory}", () => Directory.Delete(directory, true));

    private void Try(string task, Action work)
    {
        try
        {
            work();
        }
        catch (Exception error)
        {
            ServerLog.TaskFailed(logger, task, error.Message);
        }
    }

    private async Task RepeatAsync(TimeSpan interval, Func<CancellationToken, Task> work, CancellationToken stop)
    {
        using var timer = new PeriodicTimer(interval, fleet.Options.Time);
        while (!stop.IsCancellationRequested)
        {
            try
            {
                await timer.WaitForNextTickAsync(stop);
                await work(stop);
            }
            catch (Exception error)
            {
                if (!stop.IsCancellationRequested)
                    ServerLog.TaskFailed(logger, "Maintenance", error.Message);
            }
        }
    }
}
