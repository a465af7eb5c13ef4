using Holdfast.Linux.Fuse;
using Holdfast.Linux.Native;
using Holdfast.Volumes.Protocol;

namespace Holdfast.Volumes.Server;

/// <summary>The files that clients have open, and a descriptor for each that is opened at its first use.</summary>
internal sealed class OpenFiles(ExportedTree tree) : IDisposable
{
    private readonly Lock _lock = new();
    private readonly Dictionary<(int Seat, ulong Handle), (FileId File, int Access)> _handles = [];
    private readonly Dictionary<FileId, Entry> _files = [];

    public bool Contains(FileId file)
    {
        lock (_lock)
            return _files.ContainsKey(file);
    }

    /// <summary>Returns one bit for each seat that has a file open for reading.</summary>
    public ulong ReadersOf(FileId file)
    {
        lock (_lock)
            return _files.GetValueOrDefault(file)?.ReadingSeats ?? 0;
    }

    /// <param name="access">The access mode of <c>open</c>. An older client always sends read-only.</param>
    public void Add(int seat, ulong handle, FileId file, int access)
    {
        lock (_lock)
        {
            if (!_handles.TryAdd((seat, handle), (file, access)))
                return;
            if (!_files.TryGetValue(file, out var entry))
                _files[file] = entry = new();
            entry.CountHandle(seat, access, +1);
        }
    }

    public void Remove(int seat, ulong handle)
    {
        Entry? closed = null;
        lock (_lock)
        {
            if (
                _handles.Remove((seat, handle), out var open)
                && _files[open.File].CountHandle(seat, open.Access, -1) == 0
            )
                _files.Remove(open.File, out closed);
        }

        closed?.Close();
    }

    /// <summary>Sets the open files of a session. One that stays open is never missing in between.</summary>
    public void Replace(int seat, IReadOnlyDictionary<ulong, Request> handles)
    {
        foreach (var (handle, reclaim) in handles)
            Add(seat, handle, reclaim.File, reclaim.Flags);
        (int Seat, ulong Handle)[] closed;
        lock (_lock)
            closed = [.. _handles.Keys.Where(key => key.Seat == seat && !handles.ContainsKey(key.Handle))];
        foreach (var (_, handle) in closed)
            Remove(seat, handle);
    }

    /// <summary>Returns a descriptor of a regular file, which need not be open.</summary>
    public Lease Use(FileId file, bool write)
    {
        if (TryUse(file, write, out var cached))
            return cached;
        var opened = tree.OpenFile(file, write ? LibC.ReadWrite : LibC.ReadOnly);
        var lease = new Lease(opened);
        lock (_lock)
        {
            if (_files.TryGetValue(file, out var entry) && (write ? ref entry.Writer : ref entry.Reader) is null)
                (write ? ref entry.Writer : ref entry.Reader) = opened;
            else
                lease = lease with { IsOwned = true };
        }

        return lease;
    }

    public bool TryUse(FileId file, bool write, out Lease lease)
    {
        lock (_lock)
        {
            var cached = _files.TryGetValue(file, out var entry)
                ? (write ? entry.Writer : entry.Writer ?? entry.Reader)
                : null;
            lease = cached is null ? default : new(cached);
            return cached is not null;
        }
    }

    public void Dispose()
    {
        foreach (var entry in _files.Values)
            entry.Close();
    }

    /// <summary>Keeps a descriptor open even if the last client closes the file.</summary>
    public readonly struct Lease : IDisposable
    {
        public Lease(BackingHandle file)
        {
            var added = false;
            file.DangerousAddRef(ref added);
            File = file;
        }

        public BackingHandle File { get; }

        public bool IsOwned { get; init; }

        public void Dispose()
        {
            File.DangerousRelease();
            if (IsOwned)
                File.Dispose();
        }
    }

    private sealed class Entry
    {
        public BackingHandle? Reader;
        public BackingHandle? Writer;

        private readonly Dictionary<int, int> _readingHandlesOfSeat = [];
        private int _handles;

        public ulong ReadingSeats { get; private set; }

        /// <summary>Counts an open or a close, and returns the number of handles.</summary>
        public int CountHandle(int seat, int access, int step)
        {
            if (access != LibC.WriteOnly)
            {
                var count = _readingHandlesOfSeat[seat] = _readingHandlesOfSeat.GetValueOrDefault(seat) + step;
                ReadingSeats = count > 0 ? ReadingSeats | Delegations.Bit(seat) : ReadingSeats & ~Delegations.Bit(seat);
            }

            return _handles += step;
        }

        public void Close()
        {
            Reader?.Dispose();
            Writer?.Dispose();
        }
    }
}
