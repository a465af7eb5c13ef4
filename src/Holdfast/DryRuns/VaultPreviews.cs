using Holdfast.Cli.CommandLine;
using Holdfast.Contracts.Client;
using Holdfast.Contracts.Policies;
using Holdfast.Contracts.Vaults;

namespace Holdfast.Cli.DryRuns;

/// <summary>Dry runs of the commands for registered vaults.</summary>
internal static class VaultPreviews
{
    public static async Task<string[]> RemoveAsync(NodeApiClient agent, string name, CancellationToken stop)
    {
        var vault = await RequireSavedSheetAsync(agent, name, stop);
        var policies = (await agent.CallAsync(PolicyApi.List, stop)).Where(one => one.AllVaults.Contains(name));
        return
        [
            $"Would unregister vault {name} and delete its stored credentials. Its data would stay in {vault.Location}.",
            .. DryRun.List("Policies that use it", policies.Select(policy => policy.Name)),
        ];
    }

    public static async Task<VaultInfo> RequireSavedSheetAsync(NodeApiClient agent, string name, CancellationToken stop)
    {
        var vault = (await agent.CallAsync(VaultApi.List, stop)).FirstOrDefault(one => one.Name == name)
            ?? throw new HoldfastException(
                ErrorKind.NotFound,
                "vault.not-found",
                $"There is no vault {name}.",
                "See 'holdfast vault list'."
            );
        return vault.SheetUnsaved
            ? throw new HoldfastException(
                ErrorKind.Conflict,
                "vault.sheet-unsaved",
                StoredVaults.Warning(name),
                StoredVaults.Hint(name)
            )
            : vault;
    }
}
