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

    /// <summary>
    /// Gets whether an older version of the path that the query also selects was restored after this one was kept.
    /// Restoring this one would reverse that undo.
    /// </summary>
    public bool IsUndone { get; init; }
}

/// <summary>A part of a list of kept versions.</summary>
/// <param name="Problems">Why versions that the query may select are missing from the list.</param>
public sealed record VersionPage(IReadOnlyList<KeptVersion> Versions, IReadOnlyList<SyncProblem> Problems);

/// <summary>Selects kept versions.</summary>
/// <param name="Path">A file, or a directory with everything beneath it. The root selects all.</param>
/// <param name="Since">If given, only versions that were kept at or after this time.</param>
/// <param name="LastRun">Only the versions of the last sync run that changed files here. An undo is no such run.</param>
public sealed record VersionQuery(SyncPath Path = default, DateTimeOffset? Since = null, bool LastRun = false);
