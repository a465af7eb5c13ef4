namespace Holdfast.Sync.Model;

/// <summary>What a sync did to a path. The numbers are stored and transmitted.</summary>
public enum KeptChange
{
    /// <summary>It overwrote or deleted it.</summary>
    Content = 0,

    /// <summary>It gave the file another name. A restore copies it back.</summary>
    Renamed = 1,

    /// <summary>It changed the mode, the owner or the extended attributes.</summary>
    Permissions = 2,
}

/// <summary>A file, symlink or directory as it was before a sync changed it. It can still be restored.</summary>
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

    public KeptChange Change { get; init; }

    /// <summary>Gets why it was kept, as users see it.</summary>
    public string Reason =>
        Change switch
        {
            KeptChange.Renamed => "renamed",
            KeptChange.Permissions => "permissions",
            _ => WasDeleted ? "deleted" : "overwritten",
        };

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
/// <param name="LastRun">
/// Only the versions of the last sync run that changed files here, or of a watch's last burst. An undo is no such run.
/// </param>
public sealed record VersionQuery(SyncPath Path = default, DateTimeOffset? Since = null, bool LastRun = false);
