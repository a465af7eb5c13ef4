using System.Collections.Concurrent;
using System.Text;
using Holdfast.Linux.Fuse;
using Holdfast.Volumes.Protocol;

namespace Holdfast.Volumes.Server;

/// <summary>Hidden links that keep deleted files while they are open, also across a move or a power cut.</summary>
/// <remarks>A file's link is changed under its lock in <see cref="MetadataChanges"/>.</remarks>
internal sealed class Orphans
{
    // Lock files are small. The space of a large file must be free when its deletion returns.
    private const ulong MaxContendedBytes = 64 << 10;

    // Another node may be between its lookup and its open of a file, and must not fail.
    private static readonly TimeSpan OpeningTime = TimeSpan.FromSeconds(1);

    private readonly ConcurrentDictionary<FileId, long?> _keptSince = [];
    private readonly BackingHandle _directory;
    private readonly OpenFiles _open;
    private readonly TimeProvider _time;

    public Orphans(BackingHandle directory, ExportedTree tree, OpenFiles open, TimeProvider time)
    {
        (_directory, _open, _time) = (directory, open, time);
        Lookups = new(OpeningTime, time);
        foreach (var path in Directory.EnumerateFiles($"/proc/self/fd/{directory.Number}"))
        {
            var name = Encoding.UTF8.GetBytes($"{Path.GetFileName(path)}\0");
            using var file = directory.Find(name);
            if (file is not null && tree.Identify(file) is var id && NameOf(id).AsSpan().SequenceEqual(name))
                _keptSince[id] = null;
        }
    }

    public RecentLookups Lookups { get; }

    public ICollection<FileId> All => _keptSince.Keys;

    public bool Contains(FileId file) => _keptSince.ContainsKey(file);

    /// <summary>Returns the attributes of a file, without its hidden link.</summary>
    public FuseAttributes Describe(FileId id, BackingHandle file)
    {
        var attributes = FuseAttributes.From(file.Stat());
        return attributes.Links > 0 && Contains(id) ? attributes with { Links = attributes.Links - 1 } : attributes;
    }

    /// <summary>
    /// Links a file that is about to lose its last name, if it is still needed. Tells whether it did.
    /// </summary>
    public bool Keep(FileId id, BackingHandle file, bool isReplaced)
    {
        var isOpen = _open.Contains(id);
        var mayBeOpened = isReplaced || (Lookups.IsContended(id) && file.Stat().Size <= MaxContendedBytes);
        if (!(isOpen || mayBeOpened) || Contains(id) || file.Stat() is not { IsRegularFile: true, Links: 1 })
            return false;
        try
        {
            _directory.Link(NameOf(id), file);
        }
        catch (FuseException) when (!isOpen)
        {
            return false; // A full disk must not prevent the change.
        }

        _keptSince[id] = mayBeOpened ? _time.GetTimestamp() : null;
        return true;
    }

    public bool IsUnused(FileId id) =>
        _keptSince.TryGetValue(id, out var since)
        && !_open.Contains(id)
        && (since is null || _time.GetElapsedTime(since.Value) >= OpeningTime);

    /// <summary>Removes the link. Disposing the result frees the blocks, which can take long.</summary>
    public BackingHandle? Remove(FileId id)
    {
        var file = _directory.Find(NameOf(id));
        try
        {
            if (file is not null)
                _directory.Remove(NameOf(id));
            _keptSince.TryRemove(id, out _);
            return file;
        }
        catch
        {
            file?.Dispose();
            throw;
        }
    }

    private static byte[] NameOf(FileId id) => Encoding.ASCII.GetBytes($"{id.HandleLow:x16}{id.HandleHigh:x16}\0");
}
