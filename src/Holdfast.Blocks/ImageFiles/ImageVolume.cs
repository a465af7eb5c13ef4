using Holdfast.Protection.Images;
using static System.Buffers.Binary.BinaryPrimitives;

namespace Holdfast.Blocks.ImageFiles;

/// <summary>A partition of an image, or all of an image that has none.</summary>
/// <param name="Name">Its directory, such as <c>p1</c>; empty for the whole image.</param>
/// <param name="Content">What it holds: a supported file system type, or else words for a message.</param>
internal sealed record ImageVolume(string Name, long Offset, long Length, string Content)
{
    public const string Ext4 = "ext4";
    public const string Xfs = "xfs";
    public const string Swap = "swap space";

    private const string Unknown = "no known file system";
    private const int HeadBytes = 0x10048;

    public bool IsSupported => Content is Ext4 or Xfs;

    /// <summary>Gets whether nothing is missed if it is left out.</summary>
    public bool HasNoFiles { get; private init; }

    public string Title => Name.Length == 0 ? "The image" : $"Partition {Name}";

    /// <summary>Returns how many bytes at each end of a volume are zero if it was never formatted.</summary>
    /// <remarks>ext4 and btrfs keep a copy of the superblock in the first 129 MiB, and NTFS one at the end.</remarks>
    public static (long Head, long Tail) BlankRangesOf(long length) =>
        (Math.Min(length, 129 << 20), Math.Min(length, 1 << 20));

    public static async Task<List<ImageVolume>> FindAsync(ReadImage read, long imageLength, int sectorSize = 512)
    {
        // Boot sectors of FAT and NTFS look like an MBR. Other signatures may be left from before the partitioning.
        var head = await read(0, HeadBytes);
        var partitions = InBootSector(head) is null
            ? await PartitionTable.ReadAsync(read, imageLength, sectorSize)
            : [];
        if (partitions.Count == 0)
            return [new("", 0, imageLength, Identify(head))];

        List<ImageVolume> volumes = [];
        foreach (var (number, offset, length, type) in partitions)
        {
            var start = offset + length > imageLength ? null : await read(offset, HeadBytes);
            var content = start is null ? "data beyond the end of the image" : Identify(start);
            var isUnused =
                content == Unknown && (PartitionTable.IsNotForFiles(type) || await IsBlankAsync(read, offset, length));
            volumes.Add(new($"p{number}", offset, length, content) { HasNoFiles = content == Swap || isUnused });
        }

        return volumes;
    }

    private static async Task<bool> IsBlankAsync(ReadImage read, long offset, long length)
    {
        var (head, tail) = BlankRangesOf(length);
        for (long at = 0; at < head; at += tail)
        {
            if (!await IsZeroAsync(at, Math.Min(tail, head - at)))
                return false;
        }

        return await IsZeroAsync(length - tail, tail);

        async Task<bool> IsZeroAsync(long at, long count) =>
            !(await read(offset + at, (int)count)).AsSpan().ContainsAnyExcept((byte)0);
    }

    private static string? InBootSector(ReadOnlySpan<byte> head) =>
        head.StartsWith("XFSB"u8) ? Xfs
        : head.StartsWith("LUKS"u8) ? "a LUKS encrypted volume"
        : head[3..].StartsWith("-FVE-FS-"u8) ? "a BitLocker volume"
        : head[3..].StartsWith("NTFS"u8) ? "NTFS"
        : head[3..].StartsWith("EXFAT"u8) || head[54..].StartsWith("FAT"u8) || head[82..].StartsWith("FAT32"u8) ? "FAT"
        : null;

    private static string Identify(ReadOnlySpan<byte> head) =>
        InBootSector(head)
        ?? (
            head is [(byte)'Q', (byte)'F', (byte)'I', 0xFB, ..] ? "a qcow2 file"
            : head.StartsWith("KDMV"u8) ? "a VMDK file"
            : head.StartsWith("vhdxfile"u8) ? "a VHDX file"
            : head[512..].StartsWith("LABELONE"u8) ? "an LVM physical volume"
            : ReadUInt32LittleEndian(head[4096..]) == 0xA92B4EFC ? "a member of a RAID array"
            : head[4086..].StartsWith("SWAPSPACE2"u8) ? Swap
            : ReadUInt16LittleEndian(head[1080..]) == 0xEF53 ? IdentifyExt(head[1024..])
            : head[0x10040..].StartsWith("_BHRfS_M"u8) ? "btrfs"
            : Unknown
        );

    // The kernel would look for an external journal among the devices of this host, and replay it.
    private static string IdentifyExt(ReadOnlySpan<byte> superblock) =>
        ReadUInt32LittleEndian(superblock[0xE4..]) != 0
        || ((superblock[0x5C] & 4) != 0 && ReadUInt32LittleEndian(superblock[0xE0..]) == 0)
            ? "ext4 with an external journal"
            : Ext4;
}
