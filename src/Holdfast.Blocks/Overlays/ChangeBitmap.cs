using System.Buffers.Binary;
using System.Numerics;
using Holdfast.Protection.Ranges;
using Microsoft.Win32.SafeHandles;

namespace Holdfast.Blocks.Overlays;

/// <summary>The clusters of an overlay that may differ from its snapshot. Thread safe; 2 MiB per TiB.</summary>
internal sealed class ChangeBitmap(long length)
{
    public const int ClusterBytes = 1 << ClusterBits;

    /// <summary>The largest disk. Its bitmap takes 128 MiB.</summary>
    public const long MaxLength = 64L << 40;

    private const int ClusterBits = 16;
    private const int EntriesPerTable = ClusterBytes / sizeof(ulong);
    private const uint Qcow2Magic = 0x514649FB;
    private const ulong OffsetMask = 0x00FFFFFFFFFFFE00;

    private readonly ulong[] _words = new ulong[(length / ClusterBytes / 64) + 1];
    private long _clusters;

    public long Length => length;

    public long ChangedBytes => Math.Min(length, Interlocked.Read(ref _clusters) * ClusterBytes);

    /// <summary>Reads the L1 and L2 tables of an overlay that is not being written (QEMU's qcow2.txt).</summary>
    /// <exception cref="InvalidDataException">The file is not an overlay of ours.</exception>
    public static ChangeBitmap ReadQcow2(string path)
    {
        using var file = File.OpenHandle(path, share: FileShare.ReadWrite);
        var header = Read(file, 0, new byte[80]);
        var size = BinaryPrimitives.ReadInt64BigEndian(header[24..]);
        if (
            BinaryPrimitives.ReadUInt32BigEndian(header) != Qcow2Magic
            || BinaryPrimitives.ReadUInt32BigEndian(header[4..]) != 3
            || BinaryPrimitives.ReadUInt32BigEndian(header[20..]) != ClusterBits
            || size is < 0 or > MaxLength
            || BinaryPrimitives.ReadUInt64BigEndian(header[72..]) != 0 // Incompatible features, such as "corrupt".
        )
            throw new InvalidDataException("its qcow2 header is invalid or marked corrupt");

        const long BytesPerTable = (long)EntriesPerTable * ClusterBytes;
        var tables = (int)((size + BytesPerTable - 1) / BytesPerTable);
        var level1 = Read(file, BinaryPrimitives.ReadUInt64BigEndian(header[40..]), new byte[tables * sizeof(ulong)]);
        var (changes, buffer) = (new ChangeBitmap(size), new byte[ClusterBytes]);
        for (var table = 0; table < tables; table++)
        {
            if ((Entry(level1, table) & OffsetMask) == 0)
                continue;
            var level2 = Read(file, Entry(level1, table), buffer);
            for (var entry = 0; entry < EntriesPerTable; entry++)
            {
                if (Entry(level2, entry) != 0) // Data, or the flag for zeroes.
                    changes.Mark((table * BytesPerTable) + ((long)entry * ClusterBytes), 1);
            }
        }

        return changes;
    }

    public void Mark(long offset, long count)
    {
        var end = Math.Min(offset + count, length);
        for (var cluster = offset / ClusterBytes; cluster * ClusterBytes < end; cluster++)
        {
            var bit = 1UL << (int)(cluster % 64);
            if ((Interlocked.Or(ref _words[cluster / 64], bit) & bit) == 0)
                Interlocked.Increment(ref _clusters);
        }
    }

    public RangeSet ToRanges()
    {
        List<ByteRange> ranges = [];
        for (var index = 0L; index < _words.Length; index++)
        {
            for (var word = Volatile.Read(ref _words[index]); word != 0; word &= word - 1)
            {
                var offset = ((index * 64) + BitOperations.TrailingZeroCount(word)) * ClusterBytes;
                var end = Math.Min(offset + ClusterBytes, length);
                if (ranges is [.., var last] && last.End == offset)
                    ranges[^1] = ByteRange.Between(last.Offset, end);
                else
                    ranges.Add(ByteRange.Between(offset, end));
            }
        }

        return RangeSet.Of(ranges);
    }

    private static ulong Entry(ReadOnlySpan<byte> table, int index) =>
        BinaryPrimitives.ReadUInt64BigEndian(table[(index * sizeof(ulong))..]);

    private static ReadOnlySpan<byte> Read(SafeFileHandle file, ulong offset, byte[] buffer) =>
        RandomAccess.Read(file, buffer, (long)(offset & OffsetMask)) == buffer.Length
            ? buffer
            : throw new InvalidDataException("it is truncated");
}
