using System.Collections.Concurrent;
using Holdfast.Protection.Patterns;
using Holdfast.Protection.Reporting;

namespace Holdfast.Protection.Coverage;

/// <summary>Unlike a pattern, these rules can begin to apply without a change of the settings.</summary>
internal enum SkipRule
{
    Size,
    Marker,
    FileSystem,
}

/// <summary>The paths in a snapshot that a <see cref="SkipRule"/> excluded. Thread-safe.</summary>
public sealed class DroppedPaths
{
    private const int MaxNames = 20;

    private readonly ConcurrentDictionary<string, SkipRule> _paths = new(StringComparer.Ordinal);

    /// <summary>Gets how many were excluded for their size or a marker file.</summary>
    public long Count => Reported.Count();

    private IEnumerable<string> Reported =>
        _paths.Where(one => one.Value != SkipRule.FileSystem).Select(one => one.Key);

    /// <summary>Returns a line that names the first paths, for at least one.</summary>
    public string Describe()
    {
        var first = string.Join(", ", Reported.Order(StringComparer.Ordinal).Take(MaxNames));
        var more = Count > MaxNames ? $" and {Count - MaxNames} more" : "";
        return NameText.ForPeople($"Excluded by size or a marker file: {first}{more}");
    }

    internal void Add(string location, SkipRule rule) => _paths.TryAdd(location, rule);

    internal IEnumerable<(string Location, SkipRule Rule)> Below(string source) =>
        _paths.Where(one => PathParts.IsIn(one.Key, source)).Select(one => (one.Key, one.Value));
}
