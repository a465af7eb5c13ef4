namespace Holdfast.Protection.Images;

/// <summary>Recognises sequential readers, several at once, and says what to load for them. Thread safe.</summary>
/// <param name="maxWindow">The most bytes to load ahead of one reader.</param>
internal sealed class ReadAhead(int maxWindow)
{
    // A reader must first show that it is sequential, so that random reads fetch nothing extra.
    private const int MinRun = 128 << 10;

    private readonly Lock _lock = new();
    private readonly Reader[] _readers = new Reader[8];
    private long _clock;

    /// <summary>Notes a read, and returns the range to load now. It is usually empty.</summary>
    public (long Start, long End) After(long offset, int length)
    {
        var end = offset + length;
        lock (_lock)
        {
            var oldest = 0;
            for (var i = 0; i < _readers.Length; i++)
            {
                // Concurrent requests of one reader arrive slightly out of order.
                ref var reader = ref _readers[i];
                if (reader.Used > 0 && Math.Abs(offset - reader.Next) <= 2L * length)
                    return Continue(ref reader, end, length);
                if (reader.Used < _readers[oldest].Used)
                    oldest = i;
            }

            _readers[oldest] = new() { Next = end, Used = ++_clock };
            return default;
        }
    }

    private (long Start, long End) Continue(ref Reader reader, long end, int length)
    {
        (reader.Next, reader.Run, reader.Used) = (Math.Max(reader.Next, end), reader.Run + length, ++_clock);
        var window = Math.Min(2 * reader.Run, maxWindow);
        var start = Math.Max(reader.Loaded, reader.Next);
        if (reader.Run < MinRun || start - reader.Next > window / 2)
            return default;
        reader.Loaded = reader.Next + window;
        return (start, reader.Loaded);
    }

    private record struct Reader(long Next, long Run, long Loaded, long Used);
}
