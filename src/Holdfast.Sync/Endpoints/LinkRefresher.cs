using Holdfast.Protection.Scanning;
using Holdfast.Sync.Index;
using Holdfast.Sync.Model;
using Holdfast.Sync.Scanning;

namespace Holdfast.Sync.Endpoints;

/// <summary>
/// Updates the other names of files whose ctime, and perhaps metadata, the endpoint has changed. It visits all names
/// once per batch, because doing so per operation takes quadratic time.
/// </summary>
internal sealed class LinkRefresher(TreeRoot root, FileIndex index)
{
    private readonly Dictionary<long, Change> _changes = [];

    /// <param name="before">The row of the name through which the file was changed, as it was before.</param>
    /// <param name="observed">The file's new metadata, if that changed.</param>
    public void Note(IndexRow before, EntryMetadata? observed = null)
    {
        if (before.Entry.LinkGroup == 0)
            return;
        if (!_changes.TryGetValue(before.FileId, out var change))
            _changes[before.FileId] = change = new();
        change.Outdated.Add(before.Stat);
        change.Observed = observed ?? change.Observed;
    }

    /// <summary>Updates one name before an examination can take the change for a user's.</summary>
    public void Refresh(SyncPath path)
    {
        if (_changes.Count > 0 && index.Get(path) is { Kind: EntryKind.File } row)
            Refresh(row);
    }

    public void RefreshAll()
    {
        foreach (var row in _changes.Keys.SelectMany(fileId => index.LinksOf(fileId)))
            Refresh(row);
        _changes.Clear();
    }

    private void Refresh(IndexRow link)
    {
        if (!_changes.TryGetValue(link.FileId, out var change) || !change.Outdated.Contains(link.Stat))
            return;
        try
        {
            using var parent = root.OpenDirectory(link.Path.Parent);
            var stat = new Location(parent, link.Path.Name).Stat();
            var observed = change.Observed ?? link.OnDisk;
            if (
                stat.Identity.EqualsExceptCtime(link.Stat with { Modified = observed.ModifiedNanoseconds })
                && (stat.Mode, stat.Uid, stat.Gid) == (observed.Mode, observed.Uid, observed.Gid)
            )
                index.Put(link, IndexRow.Of(link.Entry, stat, observed, link.FileId) with { IsRacy = link.IsRacy });
        }
        catch (LinuxError)
        {
            // The next scan finds out what happened to this name.
        }
    }

    private sealed class Change
    {
        public HashSet<StatIdentity> Outdated { get; } = [];

        public EntryMetadata? Observed { get; set; }
    }
}
