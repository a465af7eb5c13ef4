using Holdfast.Contracts.Helpers.Vaults;
using Holdfast.Contracts.History;
using Holdfast.Contracts.Nodes;
using Holdfast.Contracts.Recoveries;
using Holdfast.Management.Vaults;

namespace Holdfast.Management.Recoveries;

/// <summary>Asks a node what a snapshot holds, which the catalog records only in part.</summary>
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
            new(LookKind.Snapshots, Snapshot: id) { FindImage = true },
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
    ) =>
        snapshot.IsImage
        // A node of an earlier release does not say what its restore engine would decide.
        ?? (
            snapshot is { Paths: [var path], Volumes.Count: > 0 }
            && await HasMarkerAsync(vaults, vault, node, snapshot.Id, path, cancellationToken)
        );

    private static async Task<bool> HasMarkerAsync(
        VaultDesk vaults,
        VaultRecord vault,
        string? node,
        string id,
        string path,
        CancellationToken cancellationToken
    )
    {
        try
        {
            var marker = new LookRequest(LookKind.Files, Snapshot: id, Path: Path.Join(path, ImageMarker));
            await vaults.LookAsync(vault, node, marker, cancellationToken);
            return true;
        }
        catch (HoldfastException error)
            when (error.Code.StartsWith("snapshot.", StringComparison.Ordinal) && error.Code != "snapshot.not-found")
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

        // Each question to a node opens the vault. A snapshot without a volume is no image.
        if (
            await vaults.FindCatalogedAsync(vault, id, cancellationToken)
                is { Volumes: [], Machine: false, DatabaseBackup: null, Status: not "forgotten" } row
            && row.Consistency != SnapshotRow.UnknownConsistency
        )
            return new(SnapshotKind.Files);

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
