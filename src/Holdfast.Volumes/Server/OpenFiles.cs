using Holdfast.Linux.Fuse;
using Holdfast.Linux.Native;
using Holdfast.Volumes.Protocol;

namespace Holdfast.Volumes.Server;

/// <summary>The files that clients have open, and a descriptor for each that is opened at its first use.</summary>
internal sealed class OpenFiles(ExportedTree tree) : IDisposable
{
    private readonly Lock _lock = new();
    private readonly Dictionary<(int Seat, ulong Handle), FileId> _handles = [];
    private readonly Dictionary<FileId, Entry> _files = [];

    public bool Contains(FileId file)
    {
        lock (_lock)
            return _files.ContainsKey(file);
    }

    public void Add(int seat, ulong handle, FileId file)
    {
        lock (_lock)
        {
            if (!_handles.TryAdd((seat, handle), file))
                return;
            if (!_files.TryGetValue(file, out var entry))
                _files[file] = entry = new();
            entry.Handles++;
        }
    }

    public void Remove(int seat, ulong handle)
    {
        Entry? closed = null;
        lock (_lock)
        {
            if (_handles.Remove((seat, handle), out var file) && --_files[file].Handles == 0)
                _files.Remove(file, out closed);
        }

        closed?.Close();
    }

    /// <summary>Sets the open files of a session. One that stays open is never missing in between.</summary>
    public void Replace(int seat, IReadOnlyDictionary<ulong, FileId> handles)
    {
        foreach (var (handle, file) in handles)
            Add(seat, handle, file);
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
        public int Handles;
        public BackingHandle? Reader;
        public BackingHandle? Writer;

        public void Close()
        {
            Reader?.Dispose();
            Writer?.Dispose();
        }
    }
}
