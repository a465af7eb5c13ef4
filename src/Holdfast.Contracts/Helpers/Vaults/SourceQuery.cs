using Holdfast.Contracts.Jobs;

namespace Holdfast.Contracts.Helpers.Vaults;

/// <summary>Directories or an image on a node, as a backup would select them.</summary>
public sealed record SourceQuery(
    IReadOnlyList<string> Paths,
    IReadOnlyList<string>? Exclude = null,
    BackupExclusions? Exclusions = null,
    bool OneFileSystem = false,
    bool IsImage = false
)
{
    /// <summary>Gets how long the directories are walked.</summary>
    public static TimeSpan TimeLimit => TimeSpan.FromSeconds(3);
}

/// <param name="IsComplete">False if time ran out or something could not be read.</param>
/// <param name="Unmatched">The query's own patterns that matched nothing. Those in files are not reported.</param>
/// <param name="Denied">The first directory that the account cannot list.</param>
public sealed record SourceSize(
    long Files,
    long Bytes,
    bool IsComplete,
    IReadOnlyList<string> Unmatched,
    string? Denied = null
);
