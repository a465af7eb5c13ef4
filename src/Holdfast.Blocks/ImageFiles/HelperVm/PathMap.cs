namespace Holdfast.Blocks.ImageFiles.HelperVm;

/// <summary>A directory of the image, and either its place in the helper VM or why it has none.</summary>
/// <param name="Problem">What follows "It".</param>
internal sealed record MappedDirectory(string Path, string? Target, string? Problem = null);

/// <summary>Translates paths as a mount table does. A later entry hides an earlier one of the same path.</summary>
internal sealed class PathMap(IReadOnlyList<MappedDirectory> entries)
{
    /// <summary>Returns the path in the helper VM; null above the entries.</summary>
    /// <exception cref="HelperException">It is in an entry that has a problem.</exception>
    public string? Resolve(string path) =>
        entries.Where(entry => IsIn(path, entry.Path)).Reverse().MaxBy(entry => entry.Path.Length) switch
        {
            null => null,
            { Target: { } target } entry => target + path[entry.Path.Length..],
            var closed => throw new HelperException($"it {closed.Problem}"),
        };

    /// <summary>Returns the names in a directory that are entries, or only lead to some.</summary>
    public IEnumerable<(string Name, MappedDirectory? Entry)> Below(string directory) =>
        from entry in entries
        where entry.Path != directory && IsIn(entry.Path, directory)
        group entry by entry.Path[(directory.Length + 1)..].Split('/')[0] into same
        select (same.Key, same.LastOrDefault(entry => entry.Path == $"{directory}/{same.Key}"));

    private static bool IsIn(string path, string directory) =>
        $"{path}/".StartsWith($"{directory}/", StringComparison.Ordinal);
}
