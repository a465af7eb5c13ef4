using System.CommandLine;
using Holdfast.Cli.CommandLine;
using Holdfast.Contracts;
using Holdfast.Contracts.Nodes;

namespace Holdfast.Cli.Roles;

/// <summary>Offers to end the processes that keep a role's disk from moving.</summary>
internal static class BusyDisks
{
    public static Option<bool> Option() =>
        new("--end-processes") { Description = "End the processes that use a role's disk and belong to no role." };

    /// <param name="end">The command's option; null if it has none.</param>
    public static async Task<Done> CallAsync<T>(Invocation run, Option<bool>? end, T contract, Func<T, Task<Done>> call)
        where T : Contract
    {
        try
        {
            if (end is null || !run.Get(end))
                return await call(contract);
        }
        catch (HoldfastException busy)
            when (busy.Code == "role.disk-in-use" && end is not null && Confirmation.IsPossible(run, end))
        {
            Confirmation.Ask(run, end, $"{busy.Message} End these processes?");
        }

        return await call(contract.With(RoleApi.EndProcesses.Name, true));
    }
}
