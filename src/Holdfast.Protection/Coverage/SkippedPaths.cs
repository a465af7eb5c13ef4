using Holdfast.Protection.Patterns;

namespace Holdfast.Protection.Coverage;

/// <summary>
/// A bounded, thread-safe set of skipped paths. When it overflows, the most crowded directory replaces its entries, so
/// every path added stays at or below a member.
/// </summary>
internal sealed class SkippedPaths
{
    /// <summary>Most commands read every snapshot file, so the list must stay small.</summary>
    public const int Limit = 200;

    private readonly Lock _lock = new();
    private readonly HashSet<string> _paths = new(StringComparer.Ordinal);

    public void Add(string path)
    {
        lock (_lock)
        {
            if (PathParts.SelfAndAncestors(path).Any(_paths.Contains))
                return;

            _paths.Add(path);
            while (_paths.Count > Limit)
            {
                var directory = _paths.CountBy(PathParts.Parent).MaxBy(group => (group.Value, group.Key.Length)).Key;
                _paths.RemoveWhere(member => PathParts.IsIn(member, directory));
                _paths.Add(directory);
            }
        }
    }

    public List<string> ToList()
    {
        lock (_lock)
            return [.. _paths.Order(StringComparer.Ordinal)];
    }
}
