namespace Holdfast.Sync.Model;

/// <summary>How an operation produces its entry. The numbers are transmitted.</summary>
public enum OperationKind
{
    /// <summary>
    /// The kind and content are already right (also for a tombstone). Sets the metadata that differs and the version.
    /// </summary>
    SetMetadata = 0,

    CreateDirectory = 1,

    CreateSymlink = 2,

    /// <summary>Writes the next file of the batch's content stream.</summary>
    Write = 3,

    /// <summary>Copies the local file <see cref="SyncOperation.Origin"/>, which may be the path itself.</summary>
    Copy = 4,

    /// <summary>Renames the local file <see cref="SyncOperation.Origin"/> and leaves a tombstone there.</summary>
    Move = 5,

    /// <summary>Links to the local file <see cref="SyncOperation.Origin"/>, or copies it if links are unsupported.</summary>
    HardLink = 6,

    /// <summary>Deletes a file, a symlink or an empty directory. Never recursive.</summary>
    Delete = 7,
}

/// <summary>
/// One conditional change to one path. It replaces whatever the plan saw there, of any kind; a directory must be empty.
/// A replaced or deleted file or symlink becomes a kept version, unless it has a <see cref="ConflictPath"/>.
/// </summary>
public sealed record SyncOperation
{
    public required OperationKind Kind { get; init; }

    /// <summary>Gets the entry to record. Its sequence number and link group are the sender's; ignore them.</summary>
    public required SyncEntry Entry { get; init; }

    /// <summary>Gets the sequence number that the path must still have. The disk must also match that row.</summary>
    public required long ExpectedSequence { get; init; }

    /// <summary>
    /// Gets whether the operation settles concurrent versions. The endpoint then records the entry's version advanced by
    /// its own counter, like a local change.
    /// </summary>
    public bool IsResolution { get; init; }

    /// <summary>
    /// Gets the name, in the same directory, to which the replaced file or symlink is renamed. It must not exist. The
    /// endpoint records it as a local change.
    /// </summary>
    public SyncPath? ConflictPath { get; init; }

    /// <summary>Gets the local file to copy, move or link. It must be unchanged too.</summary>
    public EntryReference? Origin { get; init; }

    /// <summary>Gets the version of the tombstone that a move leaves at its origin.</summary>
    public VersionVector OriginVersion { get; init; }
}
