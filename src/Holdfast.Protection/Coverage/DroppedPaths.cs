using Holdfast.Protection.Reporting;

namespace Holdfast.Protection.Coverage;

/// <summary>
/// The paths that a backup excluded for their size or a marker file. Unlike a pattern, these rules can begin to apply
/// without a change of the settings. Thread-safe.
/// </summary>
public sealed class DroppedPaths
{
    private const int MaxNames = 20;

    private readonly Lock _lock = new();
    private readonly SortedSet<string> _first = new(StringComparer.Ordinal);

    public long Count { get; private set; }

    /// <summary>Returns a line that names the first paths, for at least one.</summary>
    public string Describe()
    {
        lock (_lock)
        {
            var more = Count > _first.Count ? $" and {Count - _first.Count} more" : "";
            return NameText.ForPeople($"Excluded by size or a marker file: {string.Join(", ", _first)}{more}");
        }
    }

    internal void Add(string path)
    {
        lock (_lock)
        {
            Count++;
            if (_first.Add(path) && _first.Count > MaxNames)
                _first.Remove(_first.Max!);
        }
    }
}
