using Holdfast.Fleet.Machines;
using Holdfast.Vault.Checking;

namespace Holdfast.Fleet.Maintenance;

/// <summary>Checks a machine's vault, and reads the tenth of its data that was read longest ago.</summary>
internal sealed class VaultCheck(FleetServices fleet)
{
    /// <returns>False if a backup got in the way, so that the check must be repeated.</returns>
    public async Task<bool> TryRunAsync(Machine machine, CancellationToken stop)
    {
        var lastArrival = machine.Record.LastArrival;
        using var use = machine.Vault.Enter();
        await using var vault = await fleet.Vaults.OpenAsync(machine, stop);
        fleet.Vaults.ReconcileArrivals(machine);
        var options = new CheckOptions
        {
            Read = ReadSubset.Parse("10%"),
            History = ReadHistory.Open(Path.Join(machine.Directory, "checked"), vault.Config.Id),
        };
        var report = await new Checker(vault, fleet.Options.Time).CheckAsync(options, stop);
        var isRepeat = machine.IsCheckRepeated;
        machine.IsCheckRepeated = false;
        if (report.Problems.Where(problem => problem.Kind == ProblemKind.Error).ToList() is not [var first, ..] errors)
            return true;

        // A snapshot that arrived after the index was read looks damaged. A machine gets this excuse once in a row.
        if (machine.Record.LastArrival != lastArrival && !isRepeat)
        {
            machine.IsCheckRepeated = true;
            return false;
        }

        var more = errors.Count > 1 ? $" There are {errors.Count - 1} more errors." : "";
        throw new HoldfastException(ErrorKind.Conflict, first.Code, $"{first.File}: {first.Message}.{more}");
    }
}
