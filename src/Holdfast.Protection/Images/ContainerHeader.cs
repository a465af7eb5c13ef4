using System.Text;
using static System.Buffers.Binary.BinaryPrimitives;

namespace Holdfast.Protection.Images;

/// <summary>Returns bytes of an image. Those past its end are zero.</summary>
public delegate Task<byte[]> ReadImage(long offset, int length);

/// <summary>
/// What the header of a qcow2, VMDK, VHDX or VHD file says. qemu would open any file that a header names, so this is
/// read first.
/// </summary>
/// <param name="Length">The size of the guest's disk.</param>
public sealed record ContainerHeader(long Length)
{
    private const int Sector = 512;
    private const long MaxLength = 1L << 56;

    /// <summary>Gets the backing file as the header spells it. It is untrusted.</summary>
    public string? BackingName { get; init; }

    public string? BackingFormat { get; init; }

    /// <summary>Gets why the file lacks data that no backing file supplies, to follow "it".</summary>
    public string? Incomplete { get; init; }

    /// <summary>Gets why the guest's disk cannot be read from the complete file, to follow "it".</summary>
    public string? Undecodable { get; init; }

    /// <summary>Gets whether the file begins with the guest's disk, byte for byte.</summary>
    public bool IsFlat { get; init; }

    /// <summary>Gets the unit in which the file grows, if qemu would read zeroes from a truncated one.</summary>
    public int? ClusterSize { get; init; }

    /// <summary>Returns the format whose signature an image has, or null. Use it only for a warning.</summary>
    public static async Task<string?> GuessFormatAsync(ReadImage read, long length)
    {
        var head = await read(0, Sector);
        return head is [(byte)'Q', (byte)'F', (byte)'I', 0xFB, ..] ? ImageFormats.Qcow2
            : IsVmdk(head) ? ImageFormats.Vmdk
            : head.AsSpan().StartsWith("vhdxfile"u8) ? ImageFormats.Vhdx
            : length >= Sector && IsVhd(await read(length - Sector, Sector)) ? ImageFormats.Vhd
            : null;
    }

    /// <summary>Returns null if the image is not of this format.</summary>
    public static async Task<ContainerHeader?> ReadAsync(string format, ReadImage read, long length)
    {
        var header = format switch
        {
            ImageFormats.Qcow2 => ReadQcow2(await read(0, 1 << 16)),
            ImageFormats.Vmdk => ReadVmdk(await read(0, 21 * Sector)),
            ImageFormats.Vhdx => await ReadVhdxAsync(read, length),
            ImageFormats.Vhd when length >= Sector => ReadVhd(await read(length - Sector, Sector), length),
            _ => null,
        };
        return header is { Length: > 0 and < MaxLength } or { Incomplete: not null } ? header : null;
    }

    private static bool IsVmdk(ReadOnlySpan<byte> head) =>
        head.StartsWith("KDMV"u8) || head.StartsWith("COWD"u8) || head.StartsWith("# Disk DescriptorFile"u8);

    private static bool IsVhd(ReadOnlySpan<byte> footer) => footer.StartsWith("conectix"u8);

    // docs/interop/qcow2.txt of qemu.
    private static ContainerHeader? ReadQcow2(ReadOnlySpan<byte> head)
    {
        const uint BackingFormatExtension = 0xE2792ACA;
        const int ExternalDataFile = 4;
        if (ReadUInt32BigEndian(head) != 0x514649FB || ReadUInt32BigEndian(head[4..]) is not (2 or 3))
            return null;
        var isVersion3 = head[7] == 3;
        var (nameOffset, nameLength) = (ReadUInt64BigEndian(head[8..]), ReadUInt32BigEndian(head[16..]));
        if (nameOffset != 0 && (nameLength > 1023 || nameOffset > (ulong)(head.Length - nameLength)))
            return null;
        string? backingFormat = null;
        for (long at = isVersion3 ? ReadUInt32BigEndian(head[100..]) : 72; at + 8 <= head.Length; )
        {
            var (type, size) = (ReadUInt32BigEndian(head[(int)at..]), ReadUInt32BigEndian(head[((int)at + 4)..]));
            if (type == 0 || at + 8 + size > head.Length)
                break;
            if (type == BackingFormatExtension)
                backingFormat = Encoding.UTF8.GetString(head.Slice((int)at + 8, (int)size));
            at += 8 + ((size + 7) & ~7L);
        }

        return new(ReadInt64BigEndian(head[24..]))
        {
            BackingName =
                nameOffset == 0 || nameLength == 0
                    ? null
                    : Encoding.UTF8.GetString(head.Slice((int)nameOffset, (int)nameLength)),
            BackingFormat = backingFormat == "vpc" ? ImageFormats.Vhd : backingFormat,
            Incomplete = isVersion3 && (head[79] & ExternalDataFile) != 0 ? "keeps its data in an external file" : null,
            ClusterSize = 1 << Math.Clamp((int)head[23], 9, 21),
            Undecodable = ReadUInt32BigEndian(head[32..]) != 0 ? "is encrypted" : null,
        };
    }

    // VMware's Virtual Disk Format 5.0. A sparse file has its descriptor in sectors 1 to 20.
    private static ContainerHeader? ReadVmdk(ReadOnlySpan<byte> head)
    {
        const string ParentKey = "parentFileNameHint";
        if (!IsVmdk(head))
            return null;
        var sectors = ReadInt64LittleEndian(head[12..]);
        var descriptor = Encoding.UTF8.GetString(head[Sector..]).Split('\0')[0];
        if (
            !head.StartsWith("KDMV"u8)
            || sectors is <= 0 or >= MaxLength / Sector
            || !descriptor.Contains("createType", StringComparison.Ordinal)
        )
            return new(0) { Incomplete = "is only a descriptor or one extent of a disk" };
        var isCompressed = head[77] != 0 || ReadInt64LittleEndian(head[56..]) == -1; // Or it has a footer.
        var parent = descriptor.IndexOf(ParentKey, StringComparison.Ordinal);
        return new(sectors * Sector)
        {
            BackingName = parent < 0 ? null : descriptor[parent..].Split('"').ElementAtOrDefault(1) ?? "",
            BackingFormat = ImageFormats.Vmdk,
            ClusterSize = isCompressed ? null : (int)Math.Clamp(ReadInt64LittleEndian(head[20..]), 1, 1 << 21) * Sector,
        };
    }

    // [MS-VHDX], sections 2.2.3 and 2.6.
    private static async Task<ContainerHeader?> ReadVhdxAsync(ReadImage read, long length)
    {
        const int TableBytes = 1 << 16;
        if (!(await read(0, 8)).AsSpan().SequenceEqual("vhdxfile"u8))
            return null;
        var region = Find(await read(3 * TableBytes, TableBytes), 16, "8b7ca206-4790-4b9a-b8fe-575f050f886e");
        if (region is null || ReadInt64LittleEndian(region) is var start && (start <= 0 || start > length))
            return null;
        var table = await read(start, TableBytes);
        var flags = await ReadItemAsync("caa16737-fa36-4d43-b3b6-33f0aa44e76b") >> 32;
        var sectorSize = (uint)await ReadItemAsync("8141bf1d-a96f-4709-ba47-f233a8faab5f");
        return new(await ReadItemAsync("2fa54224-cd1b-4876-b211-5dbed83bf4b8"))
        {
            Incomplete = (flags & 2) != 0 ? "is a differencing disk" : null,
            Undecodable = sectorSize != Sector ? $"has sectors of {sectorSize} bytes, which qemu cannot read" : null,
        };

        async Task<long> ReadItemAsync(string id) =>
            Find(table, 32, id) is { } item
                ? ReadInt64LittleEndian(await read(start + ReadUInt32LittleEndian(item), 8))
                : 0;

        static byte[]? Find(byte[] entries, int first, string id) =>
            entries.Skip(first).Chunk(32).FirstOrDefault(entry => new Guid(entry.AsSpan(0, 16)) == new Guid(id))?[16..];
    }

    // Only the footer counts: a guest can write the first sector of a fixed disk.
    private static ContainerHeader? ReadVhd(ReadOnlySpan<byte> footer, long length)
    {
        const int Fixed = 2;
        const int Dynamic = 3;
        var (size, type) = (ReadInt64BigEndian(footer[48..]), ReadInt32BigEndian(footer[60..]));
        return !IsVhd(footer) || (type == Fixed && size > length - Sector)
            ? null
            : new(size)
            {
                IsFlat = type == Fixed,
                Incomplete = type is Fixed or Dynamic ? null : "is a differencing disk",
            };
    }
}
