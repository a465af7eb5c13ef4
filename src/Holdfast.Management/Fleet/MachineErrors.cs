using Holdfast.Contracts.Fleet;

namespace Holdfast.Management.Fleet;

/// <summary>Classifies a machine's errors. The server begins those of a job or a restore with its name.</summary>
internal static class MachineErrors
{
    private const string Restore = "restore";

    /// <summary>The errors of the quota, retention, checks and copies.</summary>
    public static List<string> OfVault(FleetMachine machine)
    {
        var runs = machine.Jobs.Select(job => job.Job).Append(Restore);
        return machine.Enrolled is null ? [] : [.. machine.Errors.Where(error => !runs.Any(run => IsOf(run, error)))];
    }

    /// <summary>Why the server does not hand out a job whose last run, if any, completed; null if it does.</summary>
    public static string? ObstacleOf(FleetMachine machine, FleetJobStatus job) =>
        job.LastRun is null or { State: FleetRunState.Completed }
            ? machine.Errors.FirstOrDefault(error => IsOf(job.Job, error))
            : null;

    private static bool IsOf(string job, string error) => error.StartsWith($"{job}: ", StringComparison.Ordinal);
}
