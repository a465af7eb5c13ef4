using Holdfast.Contracts.Fleet;

namespace Holdfast.Management.Fleet;

/// <summary>Lists fleet machines in a sentence.</summary>
public static class MachineNames
{
    public static string Of(IEnumerable<FleetMachine> machines) => Of([.. machines.Select(machine => machine.Name)]);

    public static string Of(IReadOnlyList<string> names, int limit = 5) =>
        string.Join(", ", names.Take(limit)) + (names.Count > limit ? $" and {names.Count - limit} more" : "");
}
