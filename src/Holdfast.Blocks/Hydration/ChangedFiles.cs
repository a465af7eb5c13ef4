namespace Holdfast.Blocks.Hydration;

/// <summary>The files that programs may have changed since the mount, which began with a sync. Thread safe.</summary>
/// <remarks>
/// PostgreSQL syncs every file when it starts, and each sync costs a disk flush. An unchanged file needs none: what
/// hydration wrote to it is fetched again unless the map has it.
/// </remarks>
internal sealed class ChangedFiles
{
    private const int MaxFiles = 10_000;

    private readonly Lock _lock = new();
    private HashSet<string>? _keys = []; // Null means all files.

    public void Add(BackingNode node)
    {
        lock (_lock)
        {
            if (_keys?.Add(node.Key) == true && _keys.Count > MaxFiles)
                _keys = null;
        }
    }

    public void AddAll()
    {
        lock (_lock)
            _keys = null;
    }

    public bool Contains(BackingNode node)
    {
        lock (_lock)
            return _keys?.Contains(node.Key) ?? true;
    }
}
