namespace Holdfast.DisasterRecovery.Tests;

internal static class ScratchVaultCommands
{
    public static Task<Ran> RunAsync(this ScratchVault vault, params string[] arguments) =>
        BuiltProgram.RunAsync(arguments, vault.Variables);
}
