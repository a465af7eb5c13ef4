using Holdfast.Protection.Coverage;
using Holdfast.Protection.Patterns;
using Holdfast.Protection.Scanning;
using Holdfast.Vault.Blobs;
using Holdfast.Vault.Snapshots;

namespace Holdfast.Protection.Restores;

/// <summary>
/// Where a restore may delete: inside the source directories of the backup. Their parents are in the snapshot only
/// because they lead there.
/// </summary>
/// <param name="Paths">Those directories, as paths in the part of the snapshot that is restored.</param>
public sealed record DeleteScope(IReadOnlyCollection<string> Paths)
{
    /// <summary>Gets what the backup skipped inside them.</summary>
    internal SkippedFiles? Skipped { get; private init; }

    /// <summary>Finds the scope for a snapshot.</summary>
    /// <param name="part">The directory of the snapshot that is restored; empty when none was named.</param>
    /// <param name="target">The directory that it is restored to.</param>
    /// <exception cref="HoldfastException"><c>restore.delete-where</c>, or an error of the vault.</exception>
    public static async Task<DeleteScope> FindAsync(
        IBlobSource vault,
        Snapshot snapshot,
        string part,
        string target,
        CancellationToken cancellationToken
    )
    {
        var roots = await new SourceRoots(vault, snapshot).ListAsync(cancellationToken);
        if (part.Length == 0 && roots.Count > 0 && roots.All(root => root.Location != root.Source))
        {
            throw new HoldfastException(
                ErrorKind.Invalid,
                "restore.delete-where",
                $"Snapshot {snapshot.ShortId} was made from relative paths, so --delete needs a directory.",
                $"Name it after a colon, such as {snapshot.ShortId}:/data, or {snapshot.ShortId}:/ for everything."
            );
        }

        var top = Vault.Trees.ByteText.ToRecorded(PathParts.Clean("/" + part));
        HashSet<string> paths =
        [
            .. from root in roots
            where PathParts.IsIn(root.Location, top) || PathParts.IsIn(top, root.Location)
            select PathParts.IsIn(top, root.Location) ? "/" : PathParts.Clean("/" + root.Location[top.Length..]),
        ];
        return new(paths) { Skipped = new(snapshot, roots, top, BytePaths.Absolute(target)) };
    }
}
