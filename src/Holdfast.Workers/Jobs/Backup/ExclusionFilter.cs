using Holdfast.Contracts.Formatting;
using Holdfast.Contracts.Jobs;
using Holdfast.Protection.Patterns;

namespace Holdfast.Workers.Jobs;

/// <summary>Makes the filter of a file backup, for the command and the job alike.</summary>
public static class ExclusionFilter
{
    /// <summary>Reads the files of patterns. Their patterns follow the given ones, and so take precedence.</summary>
    /// <exception cref="HoldfastException">Codes <c>pattern.*</c> and <c>usage.size</c>.</exception>
    public static SourceFilter Create(IEnumerable<string> patterns, BackupExclusions? exclusions, Action<string> warn)
    {
        var given = exclusions ?? new();
        var markers = (given.IfPresent ?? []).Select(DirectoryTag.Parse);
        return new()
        {
            Excludes = new([.. patterns, .. Read(given.Files)]),
            ExcludesIgnoringCase = new(
                [.. given.IgnoringCase ?? [], .. Read(given.FilesIgnoringCase)],
                ignoreCase: true
            ),
            IfPresent = [.. given.Caches == true ? markers.Append(SourceFilter.CacheDirectory) : markers],
            LargerThan = given.LargerThan is { } size ? SizeText.Parse(size) : null,
        };

        IEnumerable<string> Read(IReadOnlyList<string>? files) =>
            (files ?? []).SelectMany(file => PatternFile.Read(file, warn));
    }
}
