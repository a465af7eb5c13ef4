using Holdfast.Agent.Resources.Disks;
using Holdfast.Cluster.ReplicatedDisks;
using static System.Buffers.Binary.BinaryPrimitives;

namespace Holdfast.Agent.Resources.Drbd.Evidence;

/// <summary>
/// Finds the head of an XFS log by bisection. The log is a ring, and each of its sectors starts with the number of the
/// pass that wrote it. A position counts the sectors of all passes.
/// </summary>
internal sealed class XfsLog(DirectReader device, long start, long sectors)
{
    private const uint RecordMagic = 0xfeedbabe;
    private const int SectorBytes = 512;
    private const int SectorsPerRead = 128;

    // The largest values of the mount options logbufs and logbsize, with the record's header.
    private const int RecordsInFlight = 8;
    private const int RecordSectors = 520;

    /// <summary>Returns null if the log is on another device.</summary>
    public static JournalMark? Read(DirectReader device)
    {
        var super = device.Read(0, SectorBytes).AsSpan();
        long blockBytes = ReadUInt32BigEndian(super[4..]);
        var (first, groupBits) = (ReadInt64BigEndian(super[48..]), super[124]);
        var block = ((first >> groupBits) * ReadUInt32BigEndian(super[84..])) + (first & ((1L << groupBits) - 1));
        var sectors = ReadUInt32BigEndian(super[96..]) * blockBytes / SectorBytes;
        if (first == 0 || sectors <= 0)
            return null;
        var log = new XfsLog(device, block * blockBytes, sectors);
        var head = log.FindHead();
        return new(log.FindSettled(head), head);
    }

    private long FindHead()
    {
        var (cycle, low, high) = (CycleAt(0), 0L, sectors);
        while (low + 1 < high)
        {
            var middle = (low + high) / 2;
            (low, high) = CycleAt(middle) >= cycle ? (middle, high) : (low, middle);
        }

        return (cycle * sectors) + high;
    }

    /// <summary>Returns the start of the earliest record that may still be in flight.</summary>
    private long FindSettled(long position)
    {
        var limit = Math.Max(sectors, position - (RecordsInFlight * RecordSectors));
        for (var records = 0; position > limit; )
        {
            var end = ((position - 1) % sectors) + 1;
            var count = (int)Math.Min(Math.Min(SectorsPerRead, end), position - limit);
            var bytes = device.Read(start + ((end - count) * SectorBytes), count * SectorBytes);
            while (count-- > 0)
            {
                position--;
                if (
                    ReadUInt32BigEndian(bytes.AsSpan(count * SectorBytes)) == RecordMagic
                    && ++records == RecordsInFlight
                )
                    return position;
            }
        }

        return position;
    }

    private uint CycleAt(long sector)
    {
        var bytes = device.Read(start + (sector * SectorBytes), 8).AsSpan();
        return ReadUInt32BigEndian(ReadUInt32BigEndian(bytes) == RecordMagic ? bytes[4..] : bytes);
    }
}
