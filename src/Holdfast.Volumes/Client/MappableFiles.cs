using System.Runtime.InteropServices;
using Holdfast.Volumes.Protocol;

namespace Holdfast.Volumes.Client;

/// <summary>
/// The files that are open for reading and writing, as a writable shared mapping needs, and their claims.
/// </summary>
/// <remarks>A mapping keeps its file open, and the kernel writes its pages back before it releases the file.</remarks>
internal sealed class MappableFiles
{
    private readonly Dictionary<FileId, Entry> _files = [];

    public bool Contains(FileId file) => _files.ContainsKey(file);

    public bool IsClaimed(FileId file) => _files.GetValueOrDefault(file) is { LastRead: > 0 } or { IsWritten: true };

    public bool IsWritten(FileId file) => _files.GetValueOrDefault(file) is { IsWritten: true };

    public void Open(FileId file) =>
        (CollectionsMarshal.GetValueRefOrAddDefault(_files, file, out _) ??= new()).Handles++;

    public void Close(FileId file)
    {
        if (--_files[file].Handles == 0)
            _files.Remove(file);
    }

    /// <summary>Notes an answered read of pages, with which the server has granted the claim.</summary>
    public void NoteRead(FileId file, ulong requestId)
    {
        if (_files.TryGetValue(file, out var entry))
            entry.LastRead = Math.Max(entry.LastRead, requestId);
    }

    public void NoteWriteback(FileId file) => _files.GetValueOrDefault(file)?.IsWritten = true;

    /// <summary>Notes that the kernel has dropped the pages of all reads up to a request.</summary>
    public void NoteDrop(FileId file, ulong requestId)
    {
        if (_files.TryGetValue(file, out var entry) && entry.LastRead <= requestId)
            entry.LastRead = 0;
    }

    private sealed class Entry
    {
        public int Handles { get; set; }

        public ulong LastRead { get; set; }

        public bool IsWritten { get; set; }
    }
}
