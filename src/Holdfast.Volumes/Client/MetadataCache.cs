using System.Runtime.InteropServices;
using Holdfast.Linux.Fuse;
using Holdfast.Volumes.Protocol;

namespace Holdfast.Volumes.Client;

/// <summary>The attributes, names and small contents of the files that are delegated to this mount. It does no I/O.</summary>
/// <remarks>
/// A reply can cross a recall or one of the mount's own changes. Each request therefore takes a ticket first, and its
/// reply is stored only if nothing has touched the file since. Whatever a method lets the kernel cache, it notes under
/// the lock that a recall takes too.
/// </remarks>
internal sealed class MetadataCache(NodeTable nodes, TimeProvider time)
{
    public const int MaxContentBytes = 64 << 10;

    private const int ContentBytesPerWeight = 512;
    private const int Stripes = 1 << 12;

    private readonly Dictionary<FileId, Entry> _files = [];
    private readonly KernelTimeouts _kernel = new(time);
    private readonly long[] _touchedAt = new long[Stripes];
    private readonly int[] _ownChanges = new int[Stripes];
    private long _clock;
    private long _clearedAt;
    private int _ownRemovals;

    public Lock Lock { get; } = new();

    public long Ticket => Volatile.Read(ref _clock);

    /// <summary>Gets a bound of the files and names that the mount or the server keep for this cache.</summary>
    public int Weight { get; private set; }

    /// <summary>Gets whether one of this mount's renames or deletions of a file is unanswered.</summary>
    public bool IsRemovingName => Volatile.Read(ref _ownRemovals) > 0;

    public FuseStatus? FindAttributes(FileId file)
    {
        lock (Lock)
            return Settled(file)?.Attributes is { } attributes ? Give(file, attributes) : null;
    }

    public bool LacksXattrs(FileId file)
    {
        lock (Lock)
            return Settled(file) is { LacksXattrs: true };
    }

    /// <summary>Tells whether no node can delete a file unnoticed. The answer holds while the caller has the lock.</summary>
    public bool IsProtected(FileId file) => _ownRemovals == 0 && FindContent(file).Size is not null;

    /// <summary>Returns the size of a small delegated file, and its content if that is cached.</summary>
    public (int? Size, byte[]? Content) FindContent(FileId file)
    {
        lock (Lock)
        {
            return Settled(file) is { Attributes.Size: <= MaxContentBytes and var size } entry
                ? ((int)size, entry.Content)
                : (null, null);
        }
    }

    /// <summary>Stores the whole content of a file, unless the file has changed since the ticket.</summary>
    public bool StoreContent(long ticket, FileId file, byte[] content)
    {
        lock (Lock)
        {
            if (!IsUntouched(ticket, file) || FindContent(file).Size != content.Length)
                return false;
            _files[file].Content = content;
            Weight += content.Length / ContentBytesPerWeight;
            return true;
        }
    }

    /// <summary>Answers a lookup and counts it, or returns null if the server must be asked.</summary>
    public FuseEntry? FindName(FileId directory, byte[] name)
    {
        lock (Lock)
        {
            if (Settled(directory)?.Directory is not { } names || !names.TryFind(name, out var found))
                return null;
            if (found is not { } file)
                return FuseEntry.Missing(TimeSpan.Zero); // Creating a name then needs no notification of the kernel.
            if (Settled(file)?.Attributes is not { } attributes)
                return null;
            _kernel.GiveName(directory, name);
            return KernelTimeouts.EntryOf(
                nodes.Add(file, attributes),
                file,
                Give(file, attributes),
                mayCacheName: true
            );
        }
    }

    /// <summary>Fills a listing and counts its lookups. Returns false if the server must be asked.</summary>
    public bool TryList(FileId directory, long offset, FuseDirectoryBuffer entries)
    {
        lock (Lock)
        {
            if (Settled(directory)?.Directory?.ListFrom(offset) is not { } items)
                return false;
            foreach (var item in items.TakeWhile(item => entries.HasRoomFor(item.Name)))
            {
                var bare = new FuseStatus(new() { Inode = item.Inode, Mode = item.Mode }, TimeSpan.Zero);
                var whole = entries.IsPlus ? FindName(directory, item.Name) : null;
                entries.Add(item.Name, whole is { Node: not 0 } entry ? entry : new(0, bare, default), item.NextOffset);
            }

            return true;
        }
    }

    /// <summary>Tells whether a listing from this offset could be stored.</summary>
    public bool ContinuesListing(FileId directory, long offset)
    {
        lock (Lock)
            return Settled(directory) is { } entry && (entry.Directory?.ListedUpTo ?? 0) == offset;
    }

    /// <summary>Stores attributes, and tells whether the kernel may cache them. It must have the file's node.</summary>
    public bool Store(long ticket, in Description file)
    {
        lock (Lock)
        {
            if (!file.Grants.HasFlag(Grants.Metadata))
                return false;
            Weight += _files.ContainsKey(file.File) ? 0 : 1;
            if (!IsUntouched(ticket, file.File))
                return false;
            var entry = CollectionsMarshal.GetValueRefOrAddDefault(_files, file.File, out _) ??= new(++_clock);
            (entry.Attributes, entry.LacksXattrs) = (file.Attributes, file.Grants.HasFlag(Grants.NoXattrs));
            if (file.Grants.HasFlag(Grants.EmptyDirectory))
                entry.Directory = new() { KnowsAllNames = true };
            _kernel.GiveAttributes(file.File);
            return true;
        }
    }

    /// <summary>Stores what a lookup found, and tells whether the kernel may cache the name.</summary>
    public bool StoreName(long ticket, FileId directory, byte[] name, FileId? file)
    {
        lock (Lock)
            return IsUntouched(ticket, directory) && SetName(ticket, directory, name, file);
    }

    /// <summary>Stores the reply to <see cref="Operation.ListDirectory"/>.</summary>
    public void StoreListing(long ticket, FileId directory, long offset, ReadOnlySpan<byte> listing, bool isLast)
    {
        lock (Lock)
        {
            var isCurrent = IsUntouched(ticket, directory) && ContinuesListing(directory, offset);
            var names = isCurrent ? NamesHeldSince(ticket, directory) : null;
            for (; !listing.IsEmpty; Weight++)
            {
                var file = MemoryMarshal.Read<Description>(listing);
                var record = new DirectoryRecord(listing[Description.Size..]);
                Store(ticket, file);
                names?.Append(record, file.File);
                listing = listing[(Description.Size + record.Length)..];
            }

            if (isLast)
                names?.EndListing();
        }
    }

    /// <summary>Stops answering for the files of one of this mount's changes, and returns its ticket.</summary>
    public long BeginChange(in Request request, byte[]? name, byte[]? newName)
    {
        lock (Lock)
        {
            CountChange(request, +1);
            if (request.Operation != Operation.Rename || name is null || newName is null)
                return _clock;

            // The kernel moves a name with its timeout, and the server notes both directories for that.
            if (_kernel.LeftOfName(request.File, name) > TimeSpan.Zero)
                _kernel.GiveName(request.Other, newName);
            if (_kernel.LeftOfName(request.Other, newName) > TimeSpan.Zero)
                _kernel.GiveName(request.File, name);
            foreach (var (directory, changed) in new[] { (request.File, name), (request.Other, newName) })
            {
                _files.GetValueOrDefault(directory)?.Directory?.Forget(changed);
                Weight += _files.ContainsKey(directory) ? 0 : 1;
            }

            return _clock;
        }
    }

    /// <summary>Takes the outcome of a change, and tells whether the kernel may cache the name that it created.</summary>
    /// <param name="changed">The files that the server has changed. A retry lists none, or only its result.</param>
    public bool EndChange(long ticket, in Request request, byte[]? name, in Reply reply, ReadOnlySpan<byte> changed)
    {
        var files = MemoryMarshal.Cast<byte, Description>(changed);
        lock (Lock)
        {
            // Whether anything else has touched a file must be known before this change does.
            Span<bool> isAlone = stackalloc bool[files.Length];
            for (var i = 0; i < files.Length; i++)
                isAlone[i] = ticket >= Math.Max(_clearedAt, _touchedAt[StripeOf(files[i].File)]);
            CountChange(request, -1);
            for (var i = 0; i < files.Length; i++)
            {
                Outdate(files[i].File);
                Store(isAlone[i] ? _clock : -1, files[i]);
            }

            if (request.Operation is Operation.SetXattr && _files.TryGetValue(request.File, out var entry))
                entry.LacksXattrs = false;
            if (name is null || request.Operation == Operation.Rename)
                return false;
            if (reply.Error == 0 && SetName(ticket, request.File, name, reply.File == default ? null : reply.File))
                return true;
            _files.GetValueOrDefault(request.File)?.Directory?.Forget(name);
            return false;
        }
    }

    /// <summary>Forgets a recalled file, and returns how long the kernel may keep its attributes and the name.</summary>
    public (TimeSpan Attributes, TimeSpan Name, bool HasOtherNames) Recall(FileId file, byte[] name)
    {
        lock (Lock)
        {
            _touchedAt[StripeOf(file)] = ++_clock;
            _files.Remove(file);
            var hasNames = _kernel.LeftOfAnyName(file) > TimeSpan.Zero;
            var nameLeft = hasNames && name is not [] ? _kernel.LeftOfName(file, name) : TimeSpan.Zero;
            return (_kernel.LeftOfAttributes(file), nameLeft, hasNames);
        }
    }

    public void Clear()
    {
        lock (Lock)
        {
            _files.Clear();
            (_clearedAt, Weight) = (++_clock, 0);
        }
    }

    private static int StripeOf(FileId file) => (int)(file.Signature % Stripes);

    private Entry? Settled(FileId file) => _ownChanges[StripeOf(file)] == 0 ? _files.GetValueOrDefault(file) : null;

    private bool IsUntouched(long ticket, FileId file) =>
        ticket >= Math.Max(_clearedAt, _touchedAt[StripeOf(file)]) && _ownChanges[StripeOf(file)] == 0;

    private FuseStatus Give(FileId file, in FuseAttributes attributes)
    {
        _kernel.GiveAttributes(file);
        return KernelTimeouts.StatusOf(attributes, mayCache: true);
    }

    // Another node may have changed a name between the request and a later grant of its directory.
    private CachedDirectory? NamesHeldSince(long ticket, FileId directory) =>
        _files.TryGetValue(directory, out var entry) && entry.HeldSince <= ticket ? entry.Directory ??= new() : null;

    private bool SetName(long ticket, FileId directory, byte[] name, FileId? file)
    {
        if (NamesHeldSince(ticket, directory) is not { } names)
            return false;
        names.Set(name, file);
        Weight++;
        if (file is not null)
            _kernel.GiveName(directory, name);
        return true;
    }

    private void CountChange(in Request request, int step)
    {
        _ownRemovals += request.Operation is Operation.Unlink or Operation.Rename ? step : 0;
        Count(request.File);
        if (request.Operation is Operation.Link or Operation.Rename)
            Count(request.Other);

        void Count(FileId file)
        {
            _ownChanges[StripeOf(file)] += step;
            Outdate(file);
        }
    }

    private void Outdate(FileId file)
    {
        _touchedAt[StripeOf(file)] = ++_clock;
        if (!_files.TryGetValue(file, out var entry))
            return;
        (entry.Attributes, entry.Content) = (null, null);
        entry.Directory?.ForgetListing();
    }

    private sealed class Entry(long heldSince)
    {
        public long HeldSince => heldSince;

        public FuseAttributes? Attributes { get; set; }

        public bool LacksXattrs { get; set; }

        public byte[]? Content { get; set; }

        public CachedDirectory? Directory { get; set; }
    }
}
