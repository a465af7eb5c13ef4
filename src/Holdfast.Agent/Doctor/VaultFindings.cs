using Holdfast.Agent.Local;
using Holdfast.Agent.Logins;
using Holdfast.Contracts.Nodes;
using Holdfast.Contracts.Vaults;
using Holdfast.Store;

namespace Holdfast.Agent.Doctor;

/// <summary>Reports unsaved recovery sheets, once for the cluster.</summary>
internal static class VaultFindings
{
    public static async Task<IReadOnlyList<Finding>> FindAsync(LocalNode local, CancellationToken cancellationToken)
    {
        try
        {
            var stored = await local.Registry.Store.ReadAsync(UnsavedSheets.Key, cancellationToken);
            return stored.Records.TryGetValue(UnsavedSheets.Key, out var document)
                ?
                [
                    .. UnsavedSheets
                        .In(document.Value)
                        .Select(vault => new Finding(
                            local.Name.Value,
                            "vaults",
                            FindingLevel.Warning,
                            StoredVaults.Warning(vault.Name),
                            StoredVaults.Hint(vault.Name)
                        )),
                ]
                : [];
        }
        catch (StoreUnavailableException)
        {
            return []; // The store check reports it.
        }
    }
}
