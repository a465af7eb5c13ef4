using System.Globalization;

namespace Holdfast.Vault.Snapshots;

/// <summary>A source directory and its place in a snapshot. The two differ when the source was relative.</summary>
/// <param name="Location">The path in the snapshot.</param>
/// <param name="Source">The absolute path that was backed up.</param>
public sealed record SourceRoot(string Location, string Source);

/// <summary>
/// What a file backup covered and what it skipped, so that a restore can tell a new file from one that was never saved.
/// </summary>
public sealed class SnapshotCoverage
{
    /// <summary>Gets the short id of the tree described. A repaired or rewritten snapshot has another tree.</summary>
    public required string Tree { get; init; }

    /// <summary>Gets the outermost source directories.</summary>
    public IReadOnlyList<SourceRoot> Roots { get; init; } = [];

    /// <summary>Gets the snapshot paths at or below which files were skipped, other than by a pattern.</summary>
    public IReadOnlyList<string> Skipped { get; init; } = [];

    /// <summary>Gets the patterns that applied in addition to <see cref="Snapshot.Excludes"/>.</summary>
    public IReadOnlyList<string> Excludes { get; init; } = [];

    /// <summary>Gets the case-insensitive patterns.</summary>
    public IReadOnlyList<string> ExcludesIgnoringCase { get; init; } = [];

    /// <summary>Gets the marker files that exclude their directory, as <c>name:header</c>.</summary>
    public IReadOnlyList<string> Markers { get; init; } = [];

    /// <summary>Gets the size in bytes above which files were excluded.</summary>
    public long? LargerThan { get; init; }

    /// <summary>Gets whether other file systems below the sources were skipped.</summary>
    public bool OneFileSystem { get; init; }

    /// <summary>Returns the coverage of a snapshot, or null if none is recorded for its current tree.</summary>
    public static SnapshotCoverage? Of(Snapshot snapshot) =>
        snapshot.Facts.Coverage is { } coverage && coverage.Tree == snapshot.Tree.ToShortString() ? coverage : null;

    internal static bool HasKey(string key) =>
        key is "coverage" or "root" or "skipped" or "exclude" or "iexclude" or "marker" or "larger-than" or "one-fs";

    internal static SnapshotCoverage? Parse(Dictionary<string, List<string>> facts)
    {
        if (Values("coverage") is not [var tree])
            return null;

        return new()
        {
            Tree = tree,
            Roots = [.. Values("root").Select(root => root.Split('\0')).Select(p => new SourceRoot(p[0], p[^1]))],
            Skipped = Values("skipped"),
            Excludes = Values("exclude"),
            ExcludesIgnoringCase = Values("iexclude"),
            Markers = Values("marker"),
            OneFileSystem = Values("one-fs") is ["yes"],
            LargerThan =
                Values("larger-than") is [var text] && long.TryParse(text, CultureInfo.InvariantCulture, out var size)
                    ? size
                    : null,
        };

        List<string> Values(string key) => facts.GetValueOrDefault(key) ?? [];
    }

    internal IEnumerable<string> Format(Func<string, string, string> fact)
    {
        yield return fact("coverage", Tree);
        foreach (var (location, source) in Roots)
            yield return fact("root", location == source ? source : $"{location}\0{source}");
        foreach (var path in Skipped)
            yield return fact("skipped", path);
        foreach (var pattern in Excludes)
            yield return fact("exclude", pattern);
        foreach (var pattern in ExcludesIgnoringCase)
            yield return fact("iexclude", pattern);
        foreach (var marker in Markers)
            yield return fact("marker", marker);
        if (OneFileSystem)
            yield return fact("one-fs", "yes");
        if (LargerThan is { } size)
            yield return fact("larger-than", size.ToString(CultureInfo.InvariantCulture));
    }
}
