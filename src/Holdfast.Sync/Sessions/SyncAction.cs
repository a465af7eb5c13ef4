using Holdfast.Sync.Model;

namespace Holdfast.Sync.Sessions;

public enum SyncActionKind
{
    Create,

    /// <summary>Replaces the content. The old content becomes a kept version.</summary>
    Update,

    /// <summary>Changes only the owner, mode, time or extended attributes.</summary>
    Metadata,

    Rename,

    Delete,

    /// <summary>Replaces the content, and keeps the old content beside it as a conflict copy.</summary>
    Conflict,

    /// <summary>Leaves a newer file at the destination alone.</summary>
    Skip,
}

/// <summary>A planned or applied change.</summary>
/// <param name="Endpoint">The endpoint that changes.</param>
/// <param name="Size">The length of the file that arrives or is deleted.</param>
/// <param name="OtherPath">A renamed file's old path, or the conflict copy.</param>
public sealed record SyncAction(
    SyncActionKind Kind,
    string Endpoint,
    SyncPath Path,
    EntryKind EntryKind,
    long Size,
    SyncPath? OtherPath = null
);
