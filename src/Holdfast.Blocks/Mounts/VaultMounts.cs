using Holdfast.Blocks.Disks;
using Holdfast.Blocks.ImageFiles;
using Holdfast.Blocks.State;
using Holdfast.Linux.Fuse;
using Holdfast.Protection.Restores;
using Holdfast.Vault.Snapshots;

namespace Holdfast.Blocks.Mounts;

/// <param name="AllowOther">Whether other users have access, within the recorded permissions and ACLs.</param>
public sealed record MountOptions(bool AllowOther, ImageOptions Image, Action<string> Warn);

/// <summary>Mounts a vault, or one of its snapshots, read-only.</summary>
public sealed class VaultMounts(PinnedBlobSource source, ProblemLog problems, MountOptions options, TimeProvider time)
{
    private readonly MountSource _source = new(source, problems, options, time);

    /// <param name="filter">Returns which snapshots to show. It is called again whenever they change.</param>
    public async Task<FuseMount> MountVaultAsync(
        string directory,
        Func<SnapshotFilter> filter,
        CancellationToken cancellationToken
    )
    {
        var catalog = new SnapshotCatalog(source.Vault, filter, problems, time);
        await catalog.RefreshAsync(cancellationToken);
        return await MountAsync(directory, "vault", new LayoutDirectory(0, catalog, _source, []));
    }

    /// <param name="path">The directory of the snapshot to show; empty for all of it.</param>
    public async Task<FuseMount> MountSnapshotAsync(
        string directory,
        Snapshot snapshot,
        string path,
        CancellationToken cancellationToken
    )
    {
        var tree = await TreeRestore.FindAsync(source, snapshot.Tree, path, cancellationToken);
        var root = new SnapshotRoot(0, _source, snapshot, tree);
        await root.ListAsync(cancellationToken); // A snapshot that cannot be read at all is an error now.
        return await MountAsync(directory, snapshot.ShortId, root);
    }

    /// <summary>Shows the files inside an image. Their symbolic links are not followed.</summary>
    /// <param name="path">The only directory to show, below its parents; empty for all.</param>
    public async Task<FuseMount> MountInsideAsync(
        string directory,
        OpenedImage image,
        Snapshot snapshot,
        string path,
        CancellationToken cancellationToken
    )
    {
        path = await image.ResolveAsync(path, explainsLinks: false, cancellationToken);
        var files = ImageFileTree.ForListing(image);
        await TreeRestore.FindAsync(files, files.Root, path, cancellationToken);
        var root = InsideNode.Root(image, path, snapshot.Time, options.Warn);
        await root.ListAsync(cancellationToken); // It reports the volumes that are left out.
        return await MountAsync(directory, snapshot.ShortId, root);
    }

    private Task<FuseMount> MountAsync(string directory, string name, MountNode root) =>
        FuseMount.MountAsync(
            directory,
            new SnapshotFileSystem(root, time),
            new($"holdfast:{name}", error => MountErrors.Report(problems, error))
            {
                ReadOnly = true,
                IsUntrusted = root is InsideNode,
                AllowOther = options.AllowOther,
                // Whoever has the vault's password can read every file in it anyway.
                CheckPermissions = options.AllowOther,
                PosixAcls = options.AllowOther,
                ReadAheadBytes = 1 << 20,
                Threads = 8, // A read of an image in a local vault occupies one.
            }
        );
}
