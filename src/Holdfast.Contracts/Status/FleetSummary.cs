namespace Holdfast.Contracts.Status;

/// <summary>The fleet in the overview. Revoked machines are not counted.</summary>
/// <param name="Reachable">Whether the fleet server answers. Otherwise the numbers are zero.</param>
/// <param name="Healthy">Machines that are active, have no error, and have a backup within the RPO of each job.</param>
public sealed record FleetSummary(bool Reachable, int Machines, int Healthy);
