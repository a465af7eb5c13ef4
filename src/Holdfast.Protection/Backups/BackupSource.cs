using Holdfast.Protection.Patterns;
using Holdfast.Protection.Scanning;
using Holdfast.Vault.Blobs;
using Holdfast.Vault.Trees;

namespace Holdfast.Protection.Backups;

/// <summary>Something to back up.</summary>
/// <param name="Path">Where it is, as it is recorded; a relative path is recorded without the directories above it, as restic has it.</param>
public sealed record BackupSource(string Path)
{
    /// <summary>Gets where it is read: elsewhere when a volume snapshot stands in for it.</summary>
    /// <value>The default is <see cref="Path"/>.</value>
    public string ReadFrom { get; init; } = Path;

    /// <summary>Gets a name for the instant of the volume snapshot that it is read from. Sources of one instant have the same.</summary>
    /// <value>The default is null: it is read live.</value>
    public string? Instant { get; init; }

    /// <summary>Gets the root tree of the snapshot that it was in last: what did not change since is not read.</summary>
    /// <value>The default is null: <see cref="BackupRequest.Parent"/>.</value>
    public BlobId? Parent { get; init; }

    /// <summary>Reads a symlink written as <c>link/</c> or <c>link/.</c> from the directory it points to.</summary>
    public BackupSource FollowTrailingSlash() =>
        Path is [.., '/'] or [.., '/', '.'] && BytePaths.TypeOf(PathParts.Clean(Path)) == NodeType.SymbolicLink
            ? this with { ReadFrom = BytePaths.Resolve(Path) ?? ReadFrom }
            : this;
}
