using Holdfast.Cli.CommandLine;

namespace Holdfast.Cli.Vaults;

internal static class RegisteredVaults
{
    public static Task<SelectedVault> ResolveAsync(
        Invocation run,
        VaultSelector selector,
        SelectedVault vault,
        CancellationToken cancellationToken
    ) => Task.FromResult(vault with { Password = selector.FindPassword(run) });
}
