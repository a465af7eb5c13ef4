using Holdfast.Volumes.Protocol;

namespace Holdfast.Volumes.Server;

/// <summary>Remembers which files two sessions have just looked up. A collision forgets the older file.</summary>
internal sealed class RecentLookups(TimeSpan window, TimeProvider time)
{
    private readonly Lock _lock = new();
    private readonly Entry[] _entries = new Entry[1024];

    public void Add(FileId file, ushort seat)
    {
        lock (_lock)
        {
            ref var entry = ref EntryOf(file);
            var otherSeatAt =
                entry.File != file ? null
                : entry.Seat != seat ? entry.At
                : entry.OtherSeatAt;
            entry = new(file, seat, time.GetTimestamp(), otherSeatAt);
        }
    }

    public bool IsContended(FileId file)
    {
        lock (_lock)
        {
            var entry = EntryOf(file);
            return entry.File == file && entry.OtherSeatAt is { } at && time.GetElapsedTime(at) < window;
        }
    }

    private ref Entry EntryOf(FileId file) => ref _entries[file.Signature % (ulong)_entries.Length];

    private readonly record struct Entry(FileId File, ushort Seat, long At, long? OtherSeatAt);
}
