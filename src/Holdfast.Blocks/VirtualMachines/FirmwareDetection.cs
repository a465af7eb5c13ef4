using System.Buffers.Binary;
using Holdfast.Linux.Qemu;

namespace Holdfast.Blocks.VirtualMachines;

/// <summary>Chooses the firmware from a disk's partition table (UEFI specification, chapter 5).</summary>
public static class FirmwareDetection
{
    /// <summary>How much of the disk's start is examined. Partitioning tools put the GPT entries there.</summary>
    public const int HeadBytes = 1 << 16;

    private const int SectorBytes = 512;
    private const int BootCodeBytes = 440;
    private const int MinEntryBytes = 128;
    private const byte MbrEfiSystem = 0xEF;
    private static readonly Guid EfiSystem = new("c12a7328-f81f-11d2-ba4b-00a0c93ec93b");
    private static readonly Guid BiosBoot = new("21686148-6449-6e6f-744e-656564454649");

    public static Firmware Detect(ReadOnlySpan<byte> head, int sectorSize = SectorBytes)
    {
        if (sectorSize > SectorBytes)
            return Firmware.Uefi; // SeaBIOS reads only sectors of 512 bytes.
        if (head.Length < 2 * SectorBytes)
            return Firmware.Bios;
        var types = GptTypes(head);

        // A disk that supports both starts with BIOS, which needs no boot entries from the original machine.
        if (types.Contains(BiosBoot) && head[..BootCodeBytes].ContainsAnyExcept((byte)0))
            return Firmware.Bios;
        return types.Contains(EfiSystem) || HasMbrEfiPartition(head) ? Firmware.Uefi : Firmware.Bios;
    }

    private static bool HasMbrEfiPartition(ReadOnlySpan<byte> head)
    {
        for (var entry = 446; entry < 510; entry += 16)
        {
            if (head[entry + 4] == MbrEfiSystem)
                return head[510..SectorBytes] is [0x55, 0xAA];
        }

        return false;
    }

    private static List<Guid> GptTypes(ReadOnlySpan<byte> head)
    {
        var header = head[SectorBytes..];
        var firstSector = BinaryPrimitives.ReadUInt64LittleEndian(header[72..]);
        var count = BinaryPrimitives.ReadUInt32LittleEndian(header[80..]);
        var size = BinaryPrimitives.ReadUInt32LittleEndian(header[84..]);
        List<Guid> types = [];
        if (!header.StartsWith("EFI PART"u8) || firstSector > HeadBytes / SectorBytes || size < MinEntryBytes)
            return types;
        for (var at = (long)firstSector * SectorBytes; types.Count < count && at + size <= head.Length; at += size)
            types.Add(new Guid(head.Slice((int)at, 16)));
        return types;
    }
}
