namespace Holdfast.Sync.Model;

/// <summary>A file or symlink that a sync overwrote or deleted, and that can still be restored.</summary>
public sealed record KeptVersion
{
    /// <summary>Gets a short printable ID that is unique in the tree.</summary>
    public required string Id { get; init; }

    /// <summary>Gets an ID that all versions share which one run, or one restore, kept in this tree.</summary>
    public string Run { get; init; } = "";

    public required SyncPath Path { get; init; }

    public required EntryKind Kind { get; init; }

    public required long Size { get; init; }

    public required DateTimeOffset Modified { get; init; }

    /// <summary>Gets when it was overwritten or deleted.</summary>
    public required DateTimeOffset KeptAt { get; init; }

    /// <summary>Gets whether it was deleted rather than overwritten.</summary>
    public required bool WasDeleted { get; init; }
}

/// <summary>Selects kept versions.</summary>
/// <param name="Path">A file, or a directory with everything beneath it. The root selects all.</param>
/// <param name="Since">If given, only versions that were kept at or after this time.</param>
public sealed record VersionQuery(SyncPath Path = default, DateTimeOffset? Since = null);
