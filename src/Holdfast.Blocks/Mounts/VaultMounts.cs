using Holdfast.Blocks.State;
using Holdfast.Linux.Fuse;
using Holdfast.Protection.Restores;
using Holdfast.Vault.Snapshots;

namespace Holdfast.Blocks.Mounts;

/// <summary>Mounts a vault, or one of its snapshots, read-only.</summary>
/// <param name="allowOther">Whether other users have access, within the recorded permissions and ACLs.</param>
public sealed class VaultMounts(PinnedBlobSource source, ProblemLog problems, bool allowOther)
{
    /// <param name="filter">Returns which snapshots to show. It is called again whenever they change.</param>
    public async Task<FuseMount> MountVaultAsync(
        string directory,
        Func<SnapshotFilter> filter,
        TimeProvider time,
        CancellationToken cancellationToken
    )
    {
        var catalog = new SnapshotCatalog(source.Vault, filter, problems, time);
        await catalog.RefreshAsync(cancellationToken);
        return await MountAsync(directory, "vault", new LayoutDirectory(0, catalog, new(source), []));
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
        var root = new SnapshotRoot(0, new(source), snapshot, tree);
        await root.ListAsync(cancellationToken); // A snapshot that cannot be read at all is an error now.
        return await MountAsync(directory, snapshot.ShortId, root);
    }

    private Task<FuseMount> MountAsync(string directory, string name, MountNode root) =>
        FuseMount.MountAsync(
            directory,
            new SnapshotFileSystem(root),
            new($"holdfast:{name}", error => MountErrors.Report(problems, error))
            {
                ReadOnly = true,
                AllowOther = allowOther,
                // Whoever has the vault's password can read every file in it anyway.
                CheckPermissions = allowOther,
                PosixAcls = allowOther,
                ReadAheadBytes = 1 << 20,
                Threads = 8, // A read of an image in a local vault occupies one.
            }
        );
}
