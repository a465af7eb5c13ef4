using Holdfast.Vault.Blobs;

namespace Holdfast.Sync.Model;

/// <summary>What an endpoint's index records about one path.</summary>
public sealed record SyncEntry
{
    public required SyncPath Path { get; init; }

    public required EntryKind Kind { get; init; }

    /// <summary>Gets the history. Entries of one path with equal versions have equal content.</summary>
    public VersionVector Version { get; init; }

    public PartVersions Parts { get; init; }

    public VersionVector ContentVersion => Parts.Content.IsEmpty ? Version : Parts.Content;

    public VersionVector AccessVersion => Parts.Access.IsEmpty ? Version : Parts.Access;

    /// <summary>
    /// Gets the position in this endpoint's change journal, or 0 if the index has no row. Every change to the row takes
    /// the next number, except one that only stores a hash, a link group or a new stat identity.
    /// </summary>
    public long Sequence { get; init; }

    /// <summary>Gets a file's length; otherwise 0.</summary>
    public long Size { get; init; }

    /// <summary>Gets the digest of a file's content, or null until something has read the file.</summary>
    public BlobId? Hash { get; init; }

    public EarlierContents Earlier { get; init; }

    public EntryMetadata Metadata { get; init; } = EntryMetadata.None;

    /// <summary>Gets a symlink's target.</summary>
    public ReadOnlyMemory<byte> LinkTarget { get; init; }

    /// <summary>
    /// Gets a number that the hard links of one file share at this endpoint, such as the inode number; 0 for a file
    /// with one name. It means nothing at another endpoint.
    /// </summary>
    public long LinkGroup { get; init; }

    /// <summary>Gets whether it is a mount point or beneath one, at an endpoint that stays on one file system.</summary>
    public bool IsOnOtherFileSystem { get; init; }

    /// <summary>Gets why the entry is <see cref="EntryKind.Unknown"/>, or why a special file is excluded.</summary>
    public SyncProblem? Problem { get; init; }

    /// <summary>Gets whether it is a file, directory or symlink.</summary>
    public bool Exists => Kind is EntryKind.File or EntryKind.Directory or EntryKind.Symlink;

    public EntryReference Reference => new(Path, Sequence);

    /// <summary>The entry of a path that the index has never seen.</summary>
    public static SyncEntry Missing(SyncPath path) => new() { Path = path, Kind = EntryKind.Deleted };
}

/// <summary>An entry as a plan saw it. The reference is stale once the row or the file on disk has changed.</summary>
public readonly record struct EntryReference(SyncPath Path, long Sequence);

/// <summary>Why one path cannot be synced.</summary>
/// <param name="Code">A stable code, such as <c>sync.unreadable</c>.</param>
/// <param name="Message">The cause and the next step. The session adds the path and the endpoint.</param>
public sealed record SyncProblem(string Code, string Message);
