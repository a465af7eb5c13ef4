using System.Runtime.CompilerServices;
using Holdfast.Protection.Scanning;

namespace Holdfast.Sync.Deltas;

/// <summary>
/// Content-defined chunking with a gear hash. The vault's chunker cannot serve here: restic's format fixes its chunks
/// at 512 KiB and more, far too coarse for deltas.
/// </summary>
/// <param name="shift">Chunks have at least 2^shift bytes, about twice that on average, and at most four times.</param>
internal sealed class GearChunker(int shift)
{
    public const int MinShift = 11;
    public const int MaxShift = 22;

    private const int Window = 64;

    // Part of the signature format: SplitMix64 from seed 0.
    private static readonly ulong[] Gear = [.. Enumerable.Range(1, 256).Select(SplitMix)];

    private int MaxLength => 4 << shift;

    /// <summary>Passes each chunk of a range and its offset on. Returns false if the file ends first.</summary>
    /// <param name="proceeds">Asked before each read. When it says no, the result is false.</param>
    public bool Split(
        Descriptor file,
        long start,
        long end,
        Action<ReadOnlySpan<byte>, long> onChunk,
        Func<bool>? proceeds = null
    )
    {
        using var buffer = new PooledBuffer(Math.Max(512 << 10, 2 * MaxLength));
        for (var held = 0; start < end; )
        {
            var data = buffer.Bytes.AsSpan(0, (int)Math.Min(buffer.Bytes.Length, end - start));
            if (proceeds?.Invoke() == false || !FileExtents.TryRead(file, data[held..], start + held))
                return false;
            var isLast = start + data.Length == end;
            while (data.Length >= (isLast ? 1 : MaxLength))
            {
                var length = FindCut(data[..Math.Min(data.Length, MaxLength)]);
                onChunk(data[..length], start);
                start += length;
                data = data[length..];
            }

            data.CopyTo(buffer.Bytes);
            held = data.Length;
        }

        return true;
    }

    private static ulong SplitMix(int index)
    {
        var value = (ulong)index * 0x9E3779B97F4A7C15;
        value = (value ^ (value >> 30)) * 0xBF58476D1CE4E5B9;
        value = (value ^ (value >> 27)) * 0x94D049BB133111EB;
        return value ^ (value >> 31);
    }

    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    private unsafe int FindCut(ReadOnlySpan<byte> data)
    {
        var (minimum, threshold, hash) = (1 << shift, ulong.MaxValue >> shift, 0UL);
        if (data.Length <= minimum)
            return data.Length;
        fixed (byte* first = data)
        fixed (ulong* gear = Gear)
        {
            var next = first + minimum - Window;
            while (next < first + minimum)
                hash = (hash << 1) + gear[*next++];
            for (var last = first + data.Length - 4; next <= last; next += 4)
            {
                if ((hash = (hash << 1) + gear[next[0]]) <= threshold)
                    return (int)(next - first) + 1;
                if ((hash = (hash << 1) + gear[next[1]]) <= threshold)
                    return (int)(next - first) + 2;
                if ((hash = (hash << 1) + gear[next[2]]) <= threshold)
                    return (int)(next - first) + 3;
                if ((hash = (hash << 1) + gear[next[3]]) <= threshold)
                    return (int)(next - first) + 4;
            }
        }

        return data.Length;
    }
}
