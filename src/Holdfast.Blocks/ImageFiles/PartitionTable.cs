using Holdfast.Protection.Images;
using static System.Buffers.Binary.BinaryPrimitives;

namespace Holdfast.Blocks.ImageFiles;

/// <param name="Number">As Linux counts: from 1, and logical partitions from 5.</param>
/// <param name="Type">As blkid writes it: a GUID, or a number such as <c>0x83</c>.</param>
internal readonly record struct Partition(int Number, long Offset, long Length, string Type);

/// <summary>Reads MBR and GPT partition tables. The caller checks that partitions are within the image.</summary>
internal static class PartitionTable
{
    private const int Sector = 512;
    private const int MaxPartitions = 256;
    private const long MaxSectors = 1L << 48;
    private const byte Protective = 0xEE;

    /// <summary>Tells whether a partition type is for boot code, swap or other partitions.</summary>
    public static bool IsNotForFiles(string? type) =>
        type
            is "0x5"
                or "0xf"
                or "0x85" // Extended
                or "0x82"
                or "0657fd6d-a4ab-43c4-84e5-0933c84b4f4f" // Swap, which may be encrypted with a key that is gone
                or "21686148-6449-6e6f-744e-656564454649" // BIOS boot
                or "0x41"
                or "9e1a2d38-c612-4316-aa26-8b49521e5a8b" // PReP boot
                or "e3c9e316-0b5c-4db8-817d-f92df00215ae"; // Microsoft reserved

    /// <summary>Returns the partitions; none if there is no table.</summary>
    public static async Task<List<Partition>> ReadAsync(ReadImage read, long imageLength, int sectorSize)
    {
        var entries = MbrEntries(await read(0, Sector));
        if (entries.Any(entry => entry.Type == Protective))
            return await ReadGptAsync(read, imageLength);

        List<Partition> partitions =
        [
            .. entries.Where(entry => !entry.IsExtended).Select(entry => entry.At(entry.Slot + 1, 0, sectorSize)),
        ];
        if (entries.FirstOrDefault(entry => entry.IsExtended) is { IsExtended: true } extended)
            await AddLogicalAsync(read, extended.Start, sectorSize, partitions);
        return partitions;
    }

    private static async Task AddLogicalAsync(ReadImage read, long extended, int sectorSize, List<Partition> partitions)
    {
        HashSet<long> seen = [];
        for (var (table, number) = (extended, 5); seen.Count < MaxPartitions && seen.Add(table); )
        {
            var entries = MbrEntries(await read(table * sectorSize, Sector));
            foreach (var entry in entries.Where(entry => !entry.IsExtended))
                partitions.Add(entry.At(number++, table, sectorSize));
            if (entries.FirstOrDefault(entry => entry.IsExtended) is { IsExtended: true } next)
                table = extended + next.Start;
        }
    }

    private static List<MbrEntry> MbrEntries(byte[] sector)
    {
        List<MbrEntry> entries = [];
        for (var slot = 0; slot < 4 && sector is [.., 0x55, 0xAA]; slot++)
        {
            var entry = sector.AsSpan(446 + (slot * 16), 16);
            if (entry[0] is not (0 or 0x80))
                return []; // Boot code, not a table.
            if (entry[4] != 0 && ReadUInt32LittleEndian(entry[12..]) is > 0 and var sectors)
                entries.Add(new(slot, entry[4], ReadUInt32LittleEndian(entry[8..]), sectors));
        }

        return entries;
    }

    private static async Task<List<Partition>> ReadGptAsync(ReadImage read, long imageLength)
    {
        // The primary header for each sector size, then the backups.
        (int, long)[] places = [(512, 512), (4096, 4096), (512, imageLength - 512), (4096, imageLength - 4096)];
        foreach (var (sectorSize, offset) in places)
        {
            var header = await read(Math.Max(offset, 0), Sector);
            var first = ReadInt64LittleEndian(header.AsSpan(72));
            var count = Math.Clamp(ReadInt32LittleEndian(header.AsSpan(80)), 0, MaxPartitions);
            var size = ReadInt32LittleEndian(header.AsSpan(84));
            if (header.AsSpan().StartsWith("EFI PART"u8) && size is >= 128 and <= 4096 && first is > 0 and < MaxSectors)
                return GptEntries(await read(first * sectorSize, count * size), size, sectorSize);
        }

        return [];
    }

    private static List<Partition> GptEntries(byte[] table, int entrySize, int sectorSize)
    {
        List<Partition> partitions = [];
        for (var slot = 0; slot < table.Length / entrySize; slot++)
        {
            var entry = table.AsSpan(slot * entrySize, entrySize);
            var (first, last) = (ReadInt64LittleEndian(entry[32..]), ReadInt64LittleEndian(entry[40..]));
            if (entry[..16].ContainsAnyExcept((byte)0) && first > 0 && first <= last && last < MaxSectors)
                partitions.Add(
                    new(slot + 1, first * sectorSize, (last - first + 1) * sectorSize, $"{new Guid(entry[..16])}")
                );
        }

        return partitions;
    }

    private readonly record struct MbrEntry(int Slot, byte Type, long Start, long Sectors)
    {
        public bool IsExtended => Type is 0x05 or 0x0F or 0x85;

        public Partition At(int number, long table, int sectorSize) =>
            new(number, (table + Start) * sectorSize, Sectors * sectorSize, $"0x{Type:x}");
    }
}
