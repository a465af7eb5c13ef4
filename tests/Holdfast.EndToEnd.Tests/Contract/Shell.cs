using System.Text.Json;
using Holdfast.Lab.Hosts;
using Xunit;

namespace Holdfast.EndToEnd.Tests.Contract;

/// <summary>Runs the contract test's scripts on a host.</summary>
/// <param name="Vault">A script that sets the variables of a vault.</param>
internal sealed record Shell(LabHost Host, string Vault = "")
{
    private const string EndOfOutput = "\n-- errors --\n";

    private const string Prelude = $$"""
        set -eo pipefail; cd /; NODE=$(hostname)
        trap 'printf "%s" "{{EndOfOutput}}"' EXIT
        retry() { local end=$((SECONDS + 90)); until "$@" 2>/tmp/retry-$$; do
          [ $SECONDS -lt $end ] || { cat /tmp/retry-$$ >&2; return 1; }; sleep 1; done; }
        """;

    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(8);

    /// <summary>Returns the script that sets the variables from a vault's recovery sheet.</summary>
    public static string SheetOf(string vault) =>
        $"eval \"$(grep -E '^ *(unset|export) HOLDFAST' {ContractSite.Shared}/{vault}.sheet)\"";

    /// <returns>The standard output of a script that succeeded.</returns>
    public async Task<string> RunAsync(string script, params (string Name, string Value)[] variables)
    {
        var result = await Host.RunAsync(
            ["bash", "-c", $"{Prelude}\n{Vault}\n{script}"],
            Limit,
            variables.ToDictionary()
        );
        Assert.True(result.ExitCode == 0, $"exit code {result.ExitCode} on {Host.Name}:\n{script}\n{result.Output}");
        return result.Output.Split(EndOfOutput)[0].Trim();
    }

    public async Task<JsonElement> QueryAsync(string command) => JsonElement.Parse(await RunAsync($"{command} --json"));
}
