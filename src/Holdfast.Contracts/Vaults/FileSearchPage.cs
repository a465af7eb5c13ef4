namespace Holdfast.Contracts.Vaults;

/// <summary>The files that a search found in a range of snapshots.</summary>
/// <param name="Next">The <c>until</c> that continues with older snapshots; null if all were searched.</param>
/// <param name="Truncated">Whether more files match than are listed.</param>
/// <param name="Unreadable">How many damaged snapshots and directories could not be searched.</param>
public sealed record FileSearchPage(
    IReadOnlyList<FileMatch> Files,
    DateTimeOffset? Next,
    bool Truncated,
    int Unreadable
);

/// <param name="Versions">Its distinct contents, the newest first.</param>
public sealed record FileMatch(string Host, string Path, IReadOnlyList<FileVersion> Versions);

/// <param name="Id">Identifies the content, also across pages.</param>
/// <param name="Snapshot">The newest snapshot that has this content.</param>
public sealed record FileVersion(
    string Id,
    string Kind,
    long Size,
    DateTimeOffset Modified,
    string Snapshot,
    DateTimeOffset SnapshotTime,
    string Consistency,
    string? Node
);
