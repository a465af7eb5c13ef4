namespace Holdfast.DisasterRecovery.Volumes;

/// <summary>The layout that mke2fs gives a disk for a block size and a number of inodes. Pure.</summary>
internal sealed record ExtGeometry(string Type, long DiskBytes, int BlockBytes, long Inodes)
{
    public const int InodeBytes = 256;

    /// <summary>The inodes that mke2fs uses itself, with lost+found and the orphan file.</summary>
    public const int OwnInodes = 16;

    private long Blocks => DiskBytes / BlockBytes;

    private long Groups => Divide(Blocks, 8 * BlockBytes);

    public long MaxFileBytes =>
        (Type, BlockBytes) switch
        {
            ("ext4", _) => (long)uint.MaxValue * BlockBytes,
            (_, 1024) => 16L << 30,
            _ => 2_196_873_666_560,
        };

    /// <summary>Gets the space for files and directories, including what is reserved for root.</summary>
    public Estimate FreeBytes
    {
        get
        {
            var descriptorBytes = Type == "ext4" ? 64 : 32;
            var descriptors = Divide(Groups * descriptorBytes, BlockBytes);
            var growth = Math.Min(BlockBytes / 4, Divide(1024 * Groups * descriptorBytes, BlockBytes));
            var tables = Divide(Inodes * InodeBytes, BlockBytes) + (2 * Groups);
            var kernel = Type == "ext4" ? Math.Min(Blocks / 50, 4096) : 0;
            var most = Blocks - tables - JournalBlocks - kernel - (SuperblockCopies * (1 + descriptors));

            // Room for growing, rounded inode tables, lost+found, the orphan file, and a last group that is dropped.
            var lastGroup = Blocks % (8 * BlockBytes);
            var dropped = lastGroup < (tables / Groups) + descriptors + growth + 64 ? lastGroup : 0;
            var least = most - (SuperblockCopies * growth) - (2 * Groups) - 32 - Math.Clamp(Blocks / 4096, 32, 512);
            return new((least - dropped) * BlockBytes, most * BlockBytes);
        }
    }

    // Groups 0 and 1, and the powers of 3, 5 and 7.
    private int SuperblockCopies => Groups < 2 ? 1 : 2 + Powers(3) + Powers(5) + Powers(7);

    private long JournalBlocks =>
        Type == "ext2"
            ? 0
            : Blocks switch
            {
                < 2048 => 0,
                < 32 << 10 => 1024,
                < 256 << 10 => 4096,
                < 512 << 10 => 8192,
                < 4 << 20 => 16384,
                < 8 << 20 => 32768,
                < 16 << 20 => 65536,
                < 32 << 20 => 131072,
                _ => 262144,
            };

    /// <summary>The layouts to try, best first: the defaults of mke2fs with room for twice as many files, then tighter ones.</summary>
    public static IEnumerable<ExtGeometry> Candidates(string type, long diskBytes, int sectorBytes, long files)
    {
        var bytesPerInode = diskBytes switch
        {
            < 512 << 20 => 4096,
            < 4L << 40 => 16384,
            < 16L << 40 => 32768,
            _ => 65536,
        };
        var needed = files + OwnInodes;
        int[] blockSizes =
            sectorBytes > 1024 || diskBytes >= 1L << 40 ? [4096]
            : diskBytes < 512 << 20 ? [1024, 4096]
            : [4096, 1024];
        return from inodes in (long[])[Math.Max(diskBytes / bytesPerInode, 2 * needed), needed + (needed / 10), needed]
            from block in blockSizes
            let groups = Divide(diskBytes / block, 8 * block)
            let perGroup = Math.Min(8 * block, Divide(inodes, 16 * Math.Max(1, groups)) * 16)
            where perGroup * groups >= needed && perGroup * groups <= uint.MaxValue
            select new ExtGeometry(type, diskBytes, block, perGroup * groups);
    }

    private static long Divide(long dividend, long divisor) => (dividend + divisor - 1) / divisor;

    private int Powers(int radix)
    {
        var count = 0;
        for (long group = radix; group < Groups; group *= radix)
            count++;
        return count;
    }
}
