using Holdfast.Sync.Model;

namespace Holdfast.Sync.Watching;

/// <summary>Coalesces and debounces changes in bounded memory. Times are durations since any fixed start.</summary>
internal sealed class DirtySet(WatcherOptions options)
{
    private const int EntryOverhead = 96;

    private readonly Dictionary<SyncPath, Entry> _entries = [];
    private long _bytes;
    private string? _rescanReason;

    /// <summary>Gets a time before which nothing is due.</summary>
    public TimeSpan NextDue { get; private set; } = TimeSpan.MaxValue;

    /// <summary>Records a finished change, which is due at once.</summary>
    public void Add(SyncPath path, bool isSubtree = false) => Put(path, new(isSubtree, default, default));

    /// <summary>Records a change that more may follow.</summary>
    public void AddWrite(SyncPath path, TimeSpan now)
    {
        var latest = _entries.TryGetValue(path, out var entry) ? entry.Latest : now + options.MaxDelay;
        var quiet = now + options.QuietPeriod;
        Put(path, new(false, quiet < latest ? quiet : latest, latest));
    }

    /// <summary>Records a change of metadata, which does not hurry a file that is being written.</summary>
    public void AddAttributes(SyncPath path)
    {
        if (!_entries.ContainsKey(path))
            Add(path);
    }

    public void Rescan(string reason)
    {
        _rescanReason ??= reason;
        _entries.Clear();
        _entries.TrimExcess();
        (_bytes, NextDue) = (0, TimeSpan.Zero);
    }

    /// <summary>Removes and returns what is due at a time.</summary>
    public ChangeSet Take(TimeSpan now)
    {
        NextDue = TimeSpan.MaxValue;
        if (_rescanReason is { } reason)
        {
            _rescanReason = null;
            return new(reason, []);
        }

        List<DirtyPath> due = [];
        foreach (var (path, entry) in _entries)
        {
            if (entry.Due <= now)
            {
                due.Add(new(path, entry.IsSubtree));
                _entries.Remove(path);
                _bytes -= SizeOf(path);
            }
            else if (entry.Due < NextDue)
                NextDue = entry.Due;
        }

        var subtrees = due.Where(dirty => dirty.IsSubtree).Select(dirty => dirty.Path).ToHashSet();
        if (subtrees.Count > 0)
            due.RemoveAll(dirty => dirty.Path.Ancestors().Any(subtrees.Contains));
        due.Sort((left, right) => left.Path.CompareTo(right.Path));
        return new(null, due);
    }

    private static int SizeOf(SyncPath path) => EntryOverhead + path.Bytes.Length;

    private void Put(SyncPath path, Entry entry)
    {
        if (path.IsRoot || _rescanReason is not null)
            return;

        if (_entries.TryGetValue(path, out var old))
            entry = entry with { IsSubtree = entry.IsSubtree || old.IsSubtree };
        else
            _bytes += SizeOf(path);

        _entries[path] = entry;
        if (entry.Due < NextDue)
            NextDue = entry.Due;
        if (_bytes > options.MaxDirtyBytes)
            Rescan("too many paths changed");
    }

    private readonly record struct Entry(bool IsSubtree, TimeSpan Due, TimeSpan Latest);
}
