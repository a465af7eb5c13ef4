using Holdfast.Contracts.Fleet;
using Holdfast.Contracts.Status;

namespace Holdfast.Management.Fleet;

/// <summary>The result of asking the fleet server for its status.</summary>
/// <param name="Server">Null if the cluster has none, or if it did not answer.</param>
/// <param name="Error">Why it did not answer. Its machines are unknown then.</param>
internal sealed record FleetView(FleetServerInfo? Server, IReadOnlyList<FleetMachine> Machines, string? Error = null)
{
    public static FleetView None { get; } = new(null, []);

    public bool Exists => Server is not null || Error is not null;

    /// <summary>Gets why the server does not have the jobs of the current policies.</summary>
    public string? JobsError { get; init; }

    /// <summary>Gets the last answer, and when it came, if every request since then has timed out.</summary>
    public FleetAnswer? LastKnown { get; init; }

    /// <summary>Gets the machines that are expected to have backups.</summary>
    public IEnumerable<FleetMachine> Expected => Machines.Where(machine => machine.State != FleetMachineState.Revoked);

    public static FleetView Unknown(string error) => new(null, [], error);

    public FleetSummary? Summarize() =>
        Exists ? new(Server is not null, Expected.Count(), Expected.Count(IsHealthy)) : null;

    private static bool IsHealthy(FleetMachine machine) =>
        machine is { State: FleetMachineState.Active, Errors.Count: 0, Jobs.Count: > 0 }
        && machine.Jobs.All(job => job is { LastBackup: not null, RpoMet: not false });
}
