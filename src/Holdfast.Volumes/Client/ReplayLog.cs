using Holdfast.Volumes.Protocol;

namespace Holdfast.Volumes.Client;

/// <summary>The data changes that a server has answered, until a sync or a checkpoint covers them.</summary>
internal sealed class ReplayLog
{
    private const int EntryOverheadBytes = 256;

    private readonly Dictionary<FileId, List<Entry>> _files = [];
    private long _checkpoint;

    public long Bytes { get; private set; }

    public IReadOnlyCollection<FileId> Files => _files.Keys;

    /// <summary>Gets the requests that repeat the changes, in the order in which each file got them.</summary>
    public IEnumerable<(Request Request, Payload Payload)> Replays =>
        from entries in _files.Values
        from entry in entries.OrderBy(entry => entry.Sequence)
        select (entry.Request, entry.Payload.Borrow());

    public bool Contains(FileId file) => _files.ContainsKey(file);

    public bool ContainsAttributes(FileId file) =>
        _files.TryGetValue(file, out var entries) && entries.Exists(entry => entry.Request.DefersAttributes);

    /// <summary>Takes over the payload of a change that succeeded.</summary>
    public void Add(in Request request, Payload payload, in Reply reply)
    {
        if (reply.Sequence <= _checkpoint)
        {
            payload.Release();
            return;
        }

        var options = (request.Options & ~RequestOptions.Append) | RequestOptions.Replay;
        if (!_files.TryGetValue(request.File, out var entries))
            _files[request.File] = entries = [];
        entries.Add(
            new(request with { Options = options, Offset = reply.Offset }, payload.Take(reply.Count), reply.Sequence)
        );
        Bytes += payload.Capacity + EntryOverheadBytes;
    }

    public void AdvanceTo(long checkpoint)
    {
        if (checkpoint <= _checkpoint)
            return;
        _checkpoint = checkpoint;
        RemoveAll(checkpoint);
    }

    public void RemoveAll(long through)
    {
        foreach (var file in _files.Keys)
            Remove(file, through);
    }

    public void Remove(FileId file, long through)
    {
        if (!_files.TryGetValue(file, out var entries))
            return;
        foreach (var entry in entries.Where(entry => entry.Sequence <= through))
        {
            Bytes -= entry.Payload.Capacity + EntryOverheadBytes;
            entry.Payload.Release();
        }

        entries.RemoveAll(entry => entry.Sequence <= through);
        if (entries.Count == 0)
            _files.Remove(file);
    }

    private sealed record Entry(Request Request, Payload Payload, long Sequence);
}
