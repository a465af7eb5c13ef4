using Holdfast.Sync.Model;
using Holdfast.Vault.Blobs;

namespace Holdfast.Sync.Versions;

/// <summary>Where a kept version came from.</summary>
/// <param name="Volume">The mount point in whose <c>.holdfast</c> the file is, or the root.</param>
/// <param name="Ancestors">The metadata of its directories, nearest first, for a restore.</param>
internal sealed record VersionRecord(
    SyncPath Path,
    SyncPath Volume,
    bool WasDeleted,
    IReadOnlyList<EntryMetadata> Ancestors
)
{
    public DateTimeOffset KeptAt { get; init; }

    /// <summary>Gets whether release c1d8ed89 wrote it, which knew neither directories' attributes nor a size limit.</summary>
    public bool IsBasic { get; init; }

    /// <summary>Gets what the path was, if no file is kept for it.</summary>
    public FormerEntry? Former { get; init; }
}

/// <summary>A directory that was deleted, a file that was renamed, or anything whose permissions were changed.</summary>
/// <param name="MovedTo">A renamed file's new path; otherwise the root.</param>
internal sealed record FormerEntry(
    KeptChange Change,
    EntryKind Kind,
    long Size,
    EntryMetadata Metadata,
    SyncPath MovedTo = default,
    BlobId? Hash = null
);
