using Holdfast.Agent.Resources.Disks;
using Holdfast.Protection.Images;
using Holdfast.Protection.Patterns;
using Holdfast.Protection.Restores;
using Holdfast.Vault.Snapshots;

namespace Holdfast.DisasterRecovery.Volumes;

/// <summary>What a snapshot holds for a volume.</summary>
/// <param name="Path">The image or the directory in the snapshot.</param>
/// <param name="Bytes">An image's length, or the size of the files without holes.</param>
internal sealed record SnapshotContent(bool IsImage, string Path, long Bytes)
{
    /// <summary>Gets the UUID of the ext or XFS file system in an image.</summary>
    public string? ImageUuid { get; init; }

    /// <summary>Gets how many references to data the vault cannot supply.</summary>
    public long MissingBlobs { get; init; }

    /// <summary>Gets what the files need from a file system; null for an image.</summary>
    public FileDemand? Files { get; init; }

    /// <summary>Gets how the files' accounts map to those of this machine; null for an image.</summary>
    public AccountMap? Accounts { get; init; }

    /// <summary>The mount points below a directory of those disks that the snapshot holds as volumes of their own.</summary>
    /// <param name="disks">Mount points by volume ID.</param>
    public static List<string> NestedIn(
        Snapshot snapshot,
        string directory,
        IReadOnlyDictionary<string, string>? disks
    ) =>
        [
            .. from disk in disks ?? new Dictionary<string, string>()
            where
                disk.Value != directory
                && PathParts.IsIn(disk.Value, directory)
                && snapshot.Facts.Volumes.Contains(disk.Key)
            select disk.Value,
        ];

    public static Task<SnapshotContent?> ReadAsync(
        AvailableBlobs vault,
        Snapshot snapshot,
        string directory,
        CancellationToken cancellationToken
    ) => ReadAsync(vault, snapshot, directory, roleDisks: null, cancellationToken);

    /// <summary>Reads all of the snapshot's trees for a volume; null if it has neither an image nor that directory.</summary>
    /// <param name="roleDisks">The mount points of the role's disks, by volume ID. A nested one's files do not count.</param>
    public static async Task<SnapshotContent?> ReadAsync(
        AvailableBlobs vault,
        Snapshot snapshot,
        string directory,
        IReadOnlyDictionary<string, string>? roleDisks,
        CancellationToken cancellationToken
    )
    {
        if (await Protection.Volumes.ImageSnapshot.FindAsync(vault, snapshot, cancellationToken) is { } image)
        {
            var (_, missing) = await vault.MeasureAsync(image.Tree, cancellationToken);
            var start = new byte[4096];
            if (missing == 0)
                await new ImageReader(image, vault).ReadAsync(0, start, cancellationToken);
            return new(IsImage: true, snapshot.Paths[0], image.Layout.Length)
            {
                ImageUuid = DiskInspector.UuidOf(start),
                MissingBlobs = missing,
            };
        }

        try
        {
            var tree = await TreeRestore.FindAsync(vault, snapshot.Tree, directory, cancellationToken);
            var accounts = new AccountMap(snapshot.Facts);
            var reader = new FileDemandReader(vault, accounts);
            await reader.ReadAsync(tree, directory, NestedIn(snapshot, directory, roleDisks), cancellationToken);
            return new(IsImage: false, directory, reader.Bytes)
            {
                MissingBlobs = reader.MissingBlobs,
                Files = reader.Demand,
                Accounts = accounts,
            };
        }
        catch (HoldfastException error) when (error.Code == "snapshot.path-not-found")
        {
            return null;
        }
    }
}
