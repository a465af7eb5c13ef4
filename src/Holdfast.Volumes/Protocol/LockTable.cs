namespace Holdfast.Volumes.Protocol;

/// <summary>
/// Locks with the splitting and merging of POSIX. The server has all of them, and each client its own.
/// </summary>
internal sealed class LockTable
{
    private readonly Dictionary<FileId, List<FileLock>> _files = [];

    public IEnumerable<(FileId File, FileLock Lock)> All =>
        _files.SelectMany(file => file.Value.Select(held => (file.Key, held)));

    public IReadOnlyList<FileLock> On(FileId file) =>
        _files.TryGetValue(file, out var locks) ? locks : Array.Empty<FileLock>();

    public FileLock? FindConflict(FileId file, FileLock wanted)
    {
        foreach (var held in On(file))
        {
            if (held.ConflictsWith(wanted))
                return held;
        }

        return null;
    }

    /// <summary>Replaces what the owner holds in the range, without a check for conflicts.</summary>
    public void Set(FileId file, FileLock wanted)
    {
        Remove(file, wanted);
        if (!_files.TryGetValue(file, out var locks))
            _files[file] = locks = [];
        for (var i = locks.Count - 1; i >= 0; i--)
        {
            var held = locks[i];
            var isAdjacent = held.End == wanted.Start - 1 || held.Start - 1 == wanted.End;
            if (!isAdjacent || !held.HasOwnerOf(wanted) || held.IsExclusive != wanted.IsExclusive)
                continue;
            wanted = wanted with { Start = Math.Min(held.Start, wanted.Start), End = Math.Max(held.End, wanted.End) };
            locks.RemoveAt(i);
        }

        locks.Add(wanted);
    }

    public void Remove(FileId file, FileLock range)
    {
        if (!_files.TryGetValue(file, out var locks))
            return;
        for (var i = locks.Count - 1; i >= 0; i--)
        {
            var held = locks[i];
            if (!held.HasOwnerOf(range) || !held.Overlaps(range))
                continue;
            locks.RemoveAt(i);
            if (held.Start < range.Start)
                locks.Add(held with { End = range.Start - 1 });
            if (held.End > range.End)
                locks.Add(held with { Start = range.End + 1 });
        }

        if (locks.Count == 0)
            _files.Remove(file);
    }

    public void RemoveSeat(int seat)
    {
        foreach (var (file, locks) in _files)
        {
            locks.RemoveAll(held => held.Seat == seat);
            if (locks.Count == 0)
                _files.Remove(file);
        }
    }
}
