using Holdfast.Fleet.Machines;
using Holdfast.Vault.Checking;
using Holdfast.Vault.Repository;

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
        var report = await CheckAsync(machine, vault, stop);
        var isRepeat = machine.IsCheckRepeated;
        machine.IsCheckRepeated = false;
        if (report.IsSound)
            return true;

        // A snapshot that arrived after the index was read looks damaged. A machine gets this excuse once in a row.
        if (machine.Record.LastArrival != lastArrival && !isRepeat)
        {
            machine.IsCheckRepeated = true;
            return false;
        }

        throw ErrorOf(report);
    }

    public Task<CheckReport> CheckAsync(Machine machine, VaultRepository vault, CancellationToken stop)
    {
        var options = new CheckOptions
        {
            Read = ReadSubset.Parse("10%"),
            History = ReadHistory.Open(Path.Join(machine.Directory, "checked"), vault.Config.Id),
        };
        return new Checker(vault, fleet.Options.Time).CheckAsync(options, stop);
    }

    public static HoldfastException ErrorOf(CheckReport report)
    {
        var errors = report.Problems.Where(problem => problem.Kind == ProblemKind.Error).ToList();
        var first = errors[0];
        var more = errors.Count > 1 ? $" There are {errors.Count - 1} more errors." : "";
        return new(ErrorKind.Conflict, first.Code, $"{first.File}: {first.Message.TrimEnd('.')}.{more}");
    }
}
