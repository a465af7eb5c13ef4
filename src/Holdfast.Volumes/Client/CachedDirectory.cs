using Holdfast.Volumes.Protocol;

namespace Holdfast.Volumes.Client;

/// <summary>What a client knows of a delegated directory: single names, and its listing from the start.</summary>
internal sealed class CachedDirectory
{
    private const int MaxNameLength = 255;

    private readonly Dictionary<byte[], FileId?> _names = new(new NameComparer());
    private List<Item> _listing = [];
    private bool _isListed;
    private int _cursor;

    /// <summary>Gets or sets whether every other name is missing.</summary>
    public bool KnowsAllNames { get; set; }

    /// <summary>Gets the offset at which the listing continues.</summary>
    public long ListedUpTo => _listing is [.., var last] ? last.NextOffset : 0;

    /// <param name="file">Null if the name is known to be missing.</param>
    public bool TryFind(byte[] name, out FileId? file) =>
        _names.TryGetValue(name, out file) || (KnowsAllNames && name.Length <= MaxNameLength);

    public void Set(byte[] name, FileId? file)
    {
        if (file is null && KnowsAllNames)
            _names.Remove(name);
        else
            _names[name] = file;
    }

    public void Forget(byte[] name)
    {
        _names.Remove(name);
        KnowsAllNames = false;
    }

    public void ForgetListing() => (_listing, _isListed, _cursor) = ([], false, 0);

    /// <param name="file">Zero if the server did not identify it.</param>
    public void Append(DirectoryRecord record, FileId file)
    {
        var item = new Item(record.Name.ToArray(), record.Inode, record.Mode, record.NextOffset);
        _listing.Add(item with { IsUnidentified = file == default && !record.IsDot });
        if (file != default)
            _names[item.Name] = file;
    }

    public void EndListing()
    {
        _isListed = true;
        KnowsAllNames |= !_listing.Exists(item => item.IsUnidentified);
    }

    /// <summary>Returns the entries from an offset on, or null if the server must be asked.</summary>
    public IEnumerable<Item>? ListFrom(long offset)
    {
        var index = 0;
        if (offset != 0)
        {
            // A reader continues shortly after where the last one began.
            index = _listing.FindIndex(_cursor, item => item.NextOffset == offset) + 1;
            index = index > 0 ? index : _listing.FindIndex(item => item.NextOffset == offset) + 1;
            if (index == 0)
                return null;
        }

        _cursor = index;
        return index < _listing.Count || _isListed ? _listing.Skip(index) : null;
    }

    public readonly record struct Item(
        byte[] Name,
        ulong Inode,
        uint Mode,
        long NextOffset,
        bool IsUnidentified = false
    );

    private sealed class NameComparer : IEqualityComparer<byte[]>
    {
        public bool Equals(byte[]? x, byte[]? y) => x.AsSpan().SequenceEqual(y);

        public int GetHashCode(byte[] obj)
        {
            var hash = new HashCode();
            hash.AddBytes(obj);
            return hash.ToHashCode();
        }
    }
}
