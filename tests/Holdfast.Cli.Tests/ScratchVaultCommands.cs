namespace Holdfast.Cli.Tests;

/// <summary>Runs commands on a scratch vault, in this process.</summary>
internal static class ScratchVaultCommands
{
    public static Task<Ran> RunAsync(this ScratchVault vault, params string[] arguments) =>
        vault.RunWithAsync("", arguments);

    public static Task<Ran> RunWithAsync(this ScratchVault vault, string input, params string[] arguments) =>
        vault.RunAsync(TimeProvider.System, input, arguments);

    public static Task<Ran> RunAsync(
        this ScratchVault vault,
        TimeProvider time,
        string input,
        params string[] arguments
    ) =>
        CommandLineRun.OfAsync(arguments, input, time: time, environment: name =>
            vault.Variables.GetValueOrDefault(name)
        );
}
