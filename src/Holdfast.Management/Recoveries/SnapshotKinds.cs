using Holdfast.Contracts.Helpers.Vaults;
using Holdfast.Contracts.Nodes;
using Holdfast.Contracts.Recoveries;
using Holdfast.Management.Vaults;

namespace Holdfast.Management.Recoveries;

/// <summary>Asks a node what a snapshot holds, which the catalog does not record.</summary>
internal static class SnapshotKinds
{
    private const string ImageMarker = "image.json";
    private const string MachineMarker = "/.holdfast-machine";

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
        var snapshot = await FindAsync(vaults, vault, node, id, cancellationToken);
        return await IsImageAsync(vaults, vault, node, snapshot, cancellationToken);
    }

    /// <summary>Whether the snapshot is an image or a machine backup.</summary>
    public static async Task<bool> IsBootableAsync(
        this VaultDesk vaults,
        VaultRecord vault,
        string node,
        string id,
        CancellationToken cancellationToken
    )
    {
        var snapshot = await FindAsync(vaults, vault, node, id, cancellationToken);
        return IsMachine(snapshot) || await IsImageAsync(vaults, vault, node, snapshot, cancellationToken);
    }

    private static bool IsMachine(SnapshotLine snapshot) => snapshot.Paths.Contains(MachineMarker);

    private static async Task<SnapshotLine> FindAsync(
        VaultDesk vaults,
        VaultRecord vault,
        string? node,
        string id,
        CancellationToken cancellationToken
    )
    {
        var snapshots = await vaults.LookAsync(
            ListingHelpers.ListSnapshots,
            vault,
            node,
            new(LookKind.Snapshots, Snapshot: id),
            cancellationToken
        );
        return snapshots.FirstOrDefault(one =>
            one.Id.StartsWith(id, StringComparison.Ordinal) && one.DeleteAfter is null
        )
            ?? throw new HoldfastException(
                ErrorKind.NotFound,
                "snapshot.not-found",
                $"{vault.Name} has no snapshot {id}."
            );
    }

    private static async Task<bool> IsImageAsync(
        VaultDesk vaults,
        VaultRecord vault,
        string? node,
        SnapshotLine snapshot,
        CancellationToken cancellationToken
    )
    {
        if (snapshot.Paths is not [var path])
            return false;

        try
        {
            var marker = new LookRequest(LookKind.Files, Snapshot: snapshot.Id, Path: Path.Join(path, ImageMarker));
            await vaults.LookAsync(vault, node, marker, cancellationToken);
            return true;
        }
        catch (HoldfastException error) when (error.Code.StartsWith("snapshot.", StringComparison.Ordinal))
        {
            return false;
        }
    }

    public static async Task<SnapshotKindInfo> KindOfAsync(
        this VaultDesk vaults,
        VaultRecord vault,
        string id,
        CancellationToken cancellationToken
    )
    {
        RecoveryDeclaration.RequireId(id);
        var snapshot = await FindAsync(vaults, vault, node: null, id, cancellationToken);
        if (IsMachine(snapshot))
            return new(SnapshotKind.Files) { Machine = true };
        if (snapshot.DatabaseBackup is not null)
            return new(SnapshotKind.Database);
        if (await IsImageAsync(vaults, vault, node: null, snapshot, cancellationToken))
            return new(SnapshotKind.Image);
        if (snapshot.Consistency is not null)
            return new(SnapshotKind.Files);

        // An earlier release reports neither field.
        var backups = await vaults.LookAsync(
            ListingHelpers.ListDatabases,
            vault,
            node: null,
            new(LookKind.Databases),
            cancellationToken
        );
        var isDatabase = backups.Any(backup => backup.Snapshot.StartsWith(id, StringComparison.Ordinal));
        return new(isDatabase ? SnapshotKind.Database : SnapshotKind.Files);
    }
}
