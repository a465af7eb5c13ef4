using Holdfast.Sync.Model;

namespace Holdfast.Sync.Locking;

/// <summary>Locks by ID and by path. After a partition, several endpoints can hold one path.</summary>
internal sealed class LockSet
{
    public const int Capacity = 100_000;

    private readonly Dictionary<long, FileLock> _byId = [];
    private readonly Dictionary<SyncPath, FileLock[]> _byPath = [];

    public IReadOnlyCollection<FileLock> All => _byId.Values;

    public FileLock? Find(long id) => _byId.GetValueOrDefault(id);

    public FileLock[] At(SyncPath path) => _byPath.GetValueOrDefault(path, []);

    /// <summary>Adds or replaces a lock. Returns false if the set is full.</summary>
    public bool Put(FileLock held)
    {
        Remove(held.Id);
        if (_byId.Count == Capacity)
            return false;
        _byId[held.Id] = held;
        _byPath[held.Path] = [.. At(held.Path), held];
        return true;
    }

    public void Remove(long id)
    {
        if (!_byId.Remove(id, out var held))
            return;
        if (Array.FindAll(At(held.Path), other => other.Id != id) is { Length: > 0 } others)
            _byPath[held.Path] = others;
        else
            _byPath.Remove(held.Path);
    }

    public void Clear()
    {
        _byId.Clear();
        _byPath.Clear();
    }
}
