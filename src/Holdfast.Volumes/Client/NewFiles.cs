using Holdfast.Volumes.Protocol;

namespace Holdfast.Volumes.Client;

/// <summary>The open files that this mount has created. Their attributes can share the commit of their data.</summary>
internal sealed class NewFiles
{
    private readonly Dictionary<FileId, Entry> _files = [];

    public void Add(FileId file, ulong handle) => _files[file] = new(handle);

    /// <summary>Returns the handle that created a file, as long as its attributes may be deferred.</summary>
    public ulong? FindDeferring(FileId file) =>
        _files.GetValueOrDefault(file) is { MayDefer: true } entry ? entry.Handle : null;

    public void StopDeferring(FileId file) => _files.GetValueOrDefault(file)?.MayDefer = false;

    public void NoteSync(FileId file, long sequence) => _files.GetValueOrDefault(file)?.SyncedThrough = sequence;

    /// <summary>Keeps a deferred change whose replay an older server has refused, for the file's next sync.</summary>
    public void AddRefused(FileId file, AttributeChanges changes) =>
        _files.GetValueOrDefault(file)?.Refused.Add(changes);

    public AttributeChanges[] RefusedOf(FileId file) =>
        _files.TryGetValue(file, out var entry) ? [.. entry.Refused] : [];

    public void ClearRefused(FileId file) => _files.GetValueOrDefault(file)?.Refused.Clear();

    /// <summary>
    /// Forgets a file with the handle that created it. Returns the sequence number of its sync, or 0.
    /// </summary>
    public long Close(FileId file, ulong handle) =>
        _files.TryGetValue(file, out var entry) && entry.Handle == handle && _files.Remove(file)
            ? entry.SyncedThrough
            : 0;

    private sealed class Entry(ulong handle)
    {
        public ulong Handle => handle;

        public bool MayDefer { get; set; } = true;

        public long SyncedThrough { get; set; }

        public List<AttributeChanges> Refused { get; } = [];
    }
}
