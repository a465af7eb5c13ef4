using System.Text.Json;
using Holdfast.Contracts.Nodes;
using Holdfast.Contracts.Recoveries;
using Holdfast.Management.Api;
using Holdfast.Management.Vaults;

namespace Holdfast.Management.Recoveries;

/// <summary>Asks a node what a snapshot holds, which the catalog does not record.</summary>
internal static class SnapshotKinds
{
    private const string ImageMarker = "image.json";

    /// <param name="node">The node to ask; null for the vault's own.</param>
    /// <exception cref="HoldfastException">The snapshot or the vault cannot be read there.</exception>
    public static async Task<bool> IsImageAsync(
        this VaultDesk vaults,
        VaultRecord vault,
        string? node,
        string id,
        CancellationToken cancellationToken
    )
    {
        var json = await vaults.LookAsync(vault, node, new(LookKind.Snapshots, Snapshot: id), cancellationToken);
        var snapshot = JsonSerializer
            .Deserialize(json, MachineJson.Default.ListedSnapshotArray)!
            .FirstOrDefault(one => one.Id.StartsWith(id, StringComparison.Ordinal) && one.DeleteAfter is null);
        if (snapshot is null)
            throw new HoldfastException(
                ErrorKind.NotFound,
                "snapshot.not-found",
                $"{vault.Name} has no snapshot {id}."
            );
        if (snapshot.Paths is not [var path])
            return false;

        try
        {
            var marker = new LookRequest(LookKind.Files, Snapshot: id, Path: Path.Join(path, ImageMarker));
            await vaults.LookAsync(vault, node, marker, cancellationToken);
            return true;
        }
        catch (HoldfastException error) when (error.Code.StartsWith("snapshot.", StringComparison.Ordinal))
        {
            return false;
        }
    }

    public static async Task<SnapshotKind> KindOfAsync(
        this VaultDesk vaults,
        VaultRecord vault,
        string id,
        CancellationToken cancellationToken
    )
    {
        RecoveryDeclaration.RequireId(id);
        if (await vaults.IsImageAsync(vault, node: null, id, cancellationToken))
            return SnapshotKind.Image;
        var json = await vaults.LookAsync(vault, node: null, new(LookKind.Databases), cancellationToken);
        var backups = JsonSerializer.Deserialize(json, MachineJson.Default.ListedDatabaseArray)!;
        return backups.Any(backup => backup.Snapshot.StartsWith(id, StringComparison.Ordinal))
            ? SnapshotKind.Database
            : SnapshotKind.Files;
    }
}
