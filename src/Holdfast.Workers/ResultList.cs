using System.Collections.Concurrent;
using Holdfast.Contracts.Helpers;

namespace Holdfast.Workers;

/// <summary>Collects a helper's entries, and fails as soon as they cannot fit in its result.</summary>
internal sealed class ResultList<T>(Func<T, string> pathOf)
{
    // Less than the JSON around any entry's path.
    private const int OverheadBytes = 24;

    private readonly ConcurrentQueue<T> _entries = [];
    private long _bytes;

    /// <exception cref="HoldfastException">Code <c>helper.too-large</c>.</exception>
    public void Add(T entry)
    {
        if (Interlocked.Add(ref _bytes, pathOf(entry).Length + OverheadBytes) > HelperChannel.MaxBytes)
            throw HelperChannel.TooLarge();
        _entries.Enqueue(entry);
    }

    public T[] ToArray() => _bytes > HelperChannel.MaxBytes ? throw HelperChannel.TooLarge() : [.. _entries];
}
