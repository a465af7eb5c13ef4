using static System.Buffers.Binary.BinaryPrimitives;

namespace Holdfast.Blocks.Tests.ImageFiles;

/// <summary>A Windows registry hive with only a root key. hivexsh can fill one, but cannot create one.</summary>
internal static class EmptyHive
{
    public static byte[] Create()
    {
        const int Bin = 4096;
        const int Key = 0x20;
        const int Security = 0x78;
        var hive = new byte[2 * Bin];
        "regf"u8.CopyTo(hive);
        "hbin"u8.CopyTo(hive.AsSpan(Bin));
        "nk,"u8.CopyTo(hive.AsSpan(Bin + Key + 4));
        "ROOT"u8.CopyTo(hive.AsSpan(Bin + Key + 0x50));
        "sk"u8.CopyTo(hive.AsSpan(Bin + Security + 4));
        (int Offset, int Value)[] header = [(4, 1), (8, 1), (0x14, 1), (0x18, 3), (0x20, 1), (0x24, Key), (0x28, Bin)];
        (int Offset, int Value)[] cells =
        [
            (8, Bin),
            (Key, -0x58),
            (Key + 0x20, -1),
            (Key + 0x2C, -1),
            (Key + 0x30, Security),
            (Key + 0x34, -1),
            (Key + 0x4C, 4),
            (Security, -0x20),
            (Security + 8, Security),
            (Security + 12, Security),
            (Security + 16, 1),
            (Security + 0x20, Bin - Security - 0x20),
        ];
        foreach (var (offset, value) in header.Concat(cells.Select(cell => (Bin + cell.Offset, cell.Value))))
            WriteInt32LittleEndian(hive.AsSpan(offset), value);
        var checksum = Enumerable
            .Range(0, 127)
            .Aggregate(0, (sum, word) => sum ^ ReadInt32LittleEndian(hive.AsSpan(4 * word)));
        WriteInt32LittleEndian(hive.AsSpan(0x1FC), checksum);
        return hive;
    }
}
