using Holdfast.Fleet.Protocol;
using Microsoft.Extensions.Logging;

namespace Holdfast.Fleet.Maintenance;

/// <summary>The server's background work.</summary>
internal sealed class MaintenanceLoops(FleetServices fleet, ILogger logger)
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan ContactInterval = TimeSpan.FromMinutes(5);
    private static readonly TimeSpan RunSilence = TimeSpan.FromDays(1);

    /// <param name="leftovers">The directories of creations and deletions that a crash interrupted.</param>
    public Task RunAsync(string[] leftovers, CancellationToken stop) =>
        Task.WhenAll(
            Task.Run(() => Try("Cleanup", () => Array.ForEach(leftovers, path => Directory.Delete(path, true))), CancellationToken.None),
            RepeatAsync(ContactInterval, () => Task.Run(SaveContacts, stop), stop),
            RepeatAsync(Interval, () => Task.Run(Housekeep, stop), stop)
        );

    public void SaveContacts() => Try("Saving the contact times", fleet.Machines.SaveContacts);

    public void Housekeep()
    {
        Try("Renewing the certificate", () => fleet.Authority.Advance(() => fleet.Enrollment.AwaitingAuthority().Any()));
        var now = fleet.Options.Time.GetUtcNow();
        foreach (var machine in fleet.Machines.All)
        {
            if (machine.Record.Run is not null && now - machine.LastContact > RunSilence)
                Try("Ending a run", () => fleet.Runs.Interrupt(machine, "The machine made no contact for a day."));
        }
    }

    private void Try(string task, Action work)
    {
        try
        {
            work();
        }
        catch (Exception error)
        {
            ServerLog.TaskFailed(logger, task, UntrustedText.Line(error.Message, 1000));
        }
    }

    private async Task RepeatAsync(TimeSpan interval, Func<Task> work, CancellationToken stop)
    {
        using var timer = new PeriodicTimer(interval, fleet.Options.Time);
        try
        {
            while (await timer.WaitForNextTickAsync(stop))
                await work();
        }
        catch (OperationCanceledException) when (stop.IsCancellationRequested) { }
    }
}
