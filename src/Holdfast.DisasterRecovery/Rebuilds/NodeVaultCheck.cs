using Holdfast.Contracts;
using Holdfast.Contracts.Client;
using Holdfast.Contracts.DisasterRecovery;

namespace Holdfast.DisasterRecovery.Rebuilds;

/// <summary>Checks that every member can read the vault, because each may have to restore data.</summary>
internal static class NodeVaultCheck
{
    public const string Hint =
        "Every node must reach the vault. Give them its password with "
        + "'holdfast vault set NAME location=LOCATION vaultPassword=-' and --vault NAME, "
        + "or with a --password-file that exists on every node.";

    /// <returns>A sentence about the first node that cannot; null if all can.</returns>
    public static async Task<string?> FindProblemAsync(
        IClusterClient cluster,
        RebuildMapping mapping,
        string snapshot,
        CancellationToken cancellationToken
    )
    {
        var request = new FindSnapshotRequest(mapping.Vault.Location, mapping.Vault.PasswordFile, snapshot);
        return (await Task.WhenAll(mapping.Members.Select(AskAsync))).FirstOrDefault(problem => problem is not null);

        async Task<string?> AskAsync(string node)
        {
            try
            {
                await cluster.CallAsync(DisasterRecoveryApi.FindSnapshot.At(node), request, cancellationToken);
                return null;
            }
            catch (HoldfastException error)
            {
                return $"Node {node} cannot read the vault. {error.Message}";
            }
        }
    }
}
