using Holdfast.Fleet.Machines;
using Holdfast.Fleet.Offsite;
using Microsoft.Extensions.Logging;

namespace Holdfast.Fleet.Maintenance;

/// <summary>Schedules the server's background work. Each loop handles one machine at a time.</summary>
internal sealed class MaintenanceLoops(FleetServices fleet, ILogger logger)
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan ContactInterval = TimeSpan.FromMinutes(5);
    private static readonly TimeSpan RunSilence = TimeSpan.FromDays(1);

    private readonly MaintenanceSchedule _schedule = new(fleet);
    private readonly TaskRunner _runner = new(fleet.Options.Time, logger);
    private readonly Dictionary<string, Task> _queues = [];

    private DateTimeOffset Now => fleet.Options.Time.GetUtcNow();

    private IEnumerable<Machine> WithBackups => fleet.Machines.All.Where(one => one.Record.LastArrival is not null);

    /// <param name="leftovers">The directories of creations and deletions that a crash interrupted.</param>
    public Task RunAsync(string[] leftovers, CancellationToken stop) =>
        Task.WhenAll(
            Task.Run(() => Array.ForEach(leftovers, Delete), CancellationToken.None),
            RepeatAsync(ContactInterval, token => Task.Run(SaveContacts, token), stop),
            RepeatAsync(Interval, token => Task.Run(Housekeep, token), stop),
            RepeatAsync(Interval, PruneAsync, stop),
            RepeatAsync(Interval, CheckAsync, stop),
            RepeatAsync(Interval, RepairAsync, stop),
            RepeatCopiesAsync(stop)
        );

    public void SaveContacts() => Try("Saving the contact times", fleet.Machines.SaveContacts);

    public void Housekeep()
    {
        Try("Recording the time", fleet.ClockGaps.Save);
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
        foreach (var machine in fleet.Machines.All)
        {
            var (isDue, wasRequested) = (_schedule.IsPruneDue(machine), machine.Record.Maintenance.IsPruneRequested);
            if (!isDue && !MaintenanceSchedule.HasLeftovers(machine))
                continue;
            var prune = new VaultPruning(fleet, machine, logger) { AppliesRetention = isDue };
            if (await _runner.RunAsync($"Prune of {machine.Name}", () => prune.TryRunAsync(stop), stop) is not { } done)
                continue;
            (machine.PruneWaitsSince, machine.Vault.WasFull) = (null, false);
            if (isDue)
                Save(machine, old =>
                    old with
                    {
                        Prune = done,
                        IsPruneRequested = old.IsPruneRequested && !wasRequested,
                    }
                );
        }
    }

    public async Task CheckAsync(CancellationToken stop)
    {
        foreach (var machine in WithBackups.Where(_schedule.IsCheckDue))
        {
            var (check, before) = (new VaultCheck(fleet, machine), machine.Record.Maintenance);
            if (await _runner.RunAsync($"Check of {machine.Name}", () => check.RunAsync(stop), stop) is not { } done)
                continue;
            if (done.Error is not null)
            {
                var change = OffsiteCopy.LastChange(machine.Record);
                var unknown = new CheckFindings(IsNewestIntact: false, change, before.Findings?.Packs ?? [], []);
                Save(machine, record => record with { Check = done, Findings = unknown, NeedsRepair = true });
            }

            if (before.IsCheckRequested)
                Save(machine, record => record with { IsCheckRequested = false });
        }
    }

    public async Task RepairAsync(CancellationToken stop)
    {
        foreach (var machine in fleet.Machines.All.Where(one => one.Record.Maintenance.NeedsRepair))
        {
            var (repair, task) = (new VaultRepair(fleet, machine, logger), $"Repair of {machine.Name}");
            if (await _runner.RunAsync(task, () => repair.TryRunAsync(stop), stop) is not { } done)
                continue;

            // Backups continue even if it failed. They count only once a check has confirmed them.
            machine.RepairWaitsSince = null;
            Save(machine, record => record with { Repair = done, NeedsRepair = false });
        }
    }

    /// <summary>Starts a round for each off-site vault that is idle, and returns when those rounds end.</summary>
    public Task CopyAsync(CancellationToken stop)
    {
        if (fleet.Recovery.IsRehearsal || !fleet.Jobs.HasLogins)
            return Task.CompletedTask;
        List<Task> started = [];
        foreach (var target in fleet.Jobs.Offsite)
        {
            if (_queues.GetValueOrDefault(target.Location) is { IsCompleted: false })
                continue;
            var queue = new OffsiteQueue(fleet, target, logger);
            started.Add(_queues[target.Location] = GuardAsync(_ => Task.Run(() => queue.RunAsync(stop), stop), stop));
        }

        return Task.WhenAll(started);
    }

    private async Task RepeatCopiesAsync(CancellationToken stop)
    {
        await RepeatAsync(Interval, StartAsync, stop);
        await Task.WhenAll(_queues.Values);

        Task StartAsync(CancellationToken token)
        {
            _ = CopyAsync(token);
            return Task.CompletedTask;
        }
    }

    private void Save(Machine machine, Func<MaintenanceRecord, MaintenanceRecord> change) =>
        Try($"Saving the record of {machine.Name}", () => machine.UpdateMaintenance(change));

    private void Delete(string directory) => Try($"Deleting {directory}", () => Directory.Delete(directory, true));

    private void Try(string task, Action work) => _runner.Try(task, work);

    private async Task RepeatAsync(TimeSpan interval, Func<CancellationToken, Task> work, CancellationToken stop)
    {
        using var timer = new PeriodicTimer(interval, fleet.Options.Time);
        await using var ending = stop.Register(timer.Dispose);
        while (await timer.WaitForNextTickAsync(CancellationToken.None))
            await GuardAsync(work, stop);
    }

    private async Task GuardAsync(Func<CancellationToken, Task> work, CancellationToken stop)
    {
        try
        {
            await work(stop);
        }
        catch (Exception error)
        {
            if (!stop.IsCancellationRequested)
                ServerLog.TaskFailed(logger, "Maintenance", error.Message);
        }
    }
}
