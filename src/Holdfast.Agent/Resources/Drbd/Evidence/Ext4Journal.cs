using Holdfast.Agent.Resources.Disks;
using Holdfast.Cluster.ReplicatedDisks;
using static System.Buffers.Binary.BinaryPrimitives;

namespace Holdfast.Agent.Resources.Drbd.Evidence;

/// <summary>
/// Finds the latest transactions in an ext4 journal by bisection. The journal is a ring: from its first block the
/// transaction numbers grow up to the head, and after that they are older.
/// </summary>
internal sealed class Ext4Journal(DirectReader device, int blockBytes)
{
    private const uint HeaderMagic = 0xc03b3998;
    private const ushort ExtentMagic = 0xf30a;
    private const int BlocksPerRead = 32;

    /// <summary>How far back the transaction before a mount's first can be. Each mount skips a few numbers.</summary>
    private const int SkippedNumbers = 16;

    private readonly List<(long Logical, long Physical, int Count)> _extents = [];

    /// <summary>Returns null unless the file system has an internal journal that is mapped by extents.</summary>
    public static JournalMark? Read(DirectReader device)
    {
        var super = device.Read(1024, 1024).AsSpan();
        var (hasJournal, shift) = ((super[0x5c] & 4) != 0, ReadUInt32LittleEndian(super[0x18..]));
        if (!hasJournal || ReadUInt32LittleEndian(super[0xe0..]) == 0 || shift > 6)
            return null;

        // The superblock has a copy of the journal inode's extent tree.
        var journal = new Ext4Journal(device, 1024 << (int)shift);
        journal.AddExtents(super.Slice(0x10c, 60), maxDepth: 2);
        return journal._extents is [(0, _, _), ..] ? journal.FindHead() : null;
    }

    private void AddExtents(ReadOnlySpan<byte> node, int maxDepth)
    {
        var (count, depth) = (ReadUInt16LittleEndian(node[2..]), ReadUInt16LittleEndian(node[6..]));
        if (ReadUInt16LittleEndian(node) != ExtentMagic || depth > maxDepth || 12 * (count + 1) > node.Length)
            return;
        for (var index = 1; index <= count; index++)
        {
            var entry = node.Slice(12 * index, 12);
            if (depth == 0)
            {
                var start = ((long)ReadUInt16LittleEndian(entry[6..]) << 32) | ReadUInt32LittleEndian(entry[8..]);
                _extents.Add((ReadUInt32LittleEndian(entry), start, ReadUInt16LittleEndian(entry[4..])));
            }
            else
            {
                var child = ((long)ReadUInt16LittleEndian(entry[8..]) << 32) | ReadUInt32LittleEndian(entry[4..]);
                AddExtents(device.Read(child * blockBytes, blockBytes), depth - 1);
            }
        }
    }

    private JournalMark? FindHead()
    {
        var super = ReadBlocks(0, 1).AsSpan();
        if (ReadUInt32BigEndian(super) != HeaderMagic)
            return null;
        long end = ReadUInt32BigEndian(super[0x10..]);
        if (FindHeader(ReadUInt32BigEndian(super[0x14..]), end) is not { } first)
            return new(0, 0);

        // Only one transaction is committed at a time, so the one before the head is complete.
        var head = FindLast(first, end, end, int.MaxValue);
        var settled =
            head.Number == first.Number
                ? Math.Max(0L, (long)head.Number - SkippedNumbers)
                : FindLast(first, head.Block, end, (int)(head.Number - first.Number)).Number;
        return new(Math.Min(settled, head.Number), head.Number);
    }

    /// <summary>Returns the last header before a block whose number is less than a distance after the first.</summary>
    private Header FindLast(Header first, long high, long end, int distance)
    {
        var low = first;
        while (low.Block + 1 < high)
        {
            var middle = (low.Block + 1 + high) / 2;
            if (FindHeader(middle, high) is { } found && IsInRange(found))
                low = found;
            else
                high = middle;
        }

        return low;

        // The first transaction may have begun at the end of the ring. None fills half of it.
        bool IsInRange(Header header) =>
            (int)(header.Number - first.Number) is var step
            && step < distance
            && (step > 0 || (step == 0 && header.Block < end / 2));
    }

    // A descriptor lists the data blocks after it in at least 8 bytes each. None of those starts with the magic.
    private Header? FindHeader(long block, long end)
    {
        for (end = Math.Min(end, block + (blockBytes / 8) + 1); block < end; )
        {
            var bytes = ReadBlocks(block, (int)Math.Min(BlocksPerRead, end - block));
            for (var offset = 0; offset < bytes.Length; offset += blockBytes, block++)
            {
                if (ReadUInt32BigEndian(bytes.AsSpan(offset)) == HeaderMagic)
                    return new(block, ReadUInt32BigEndian(bytes.AsSpan(offset + 8)));
            }
        }

        return null;
    }

    /// <summary>Reads fewer blocks at the end of an extent.</summary>
    private byte[] ReadBlocks(long block, int most)
    {
        var (logical, physical, count) = _extents.FindLast(extent => extent.Logical <= block);
        var blocks = (int)Math.Min(most, logical + count - block);
        return blocks > 0
            ? device.Read((physical + block - logical) * blockBytes, blocks * blockBytes)
            : throw new IOException($"The journal has no block {block}.");
    }

    private readonly record struct Header(long Block, uint Number);
}
