namespace Holdfast.DisasterRecovery.Volumes;

/// <summary>The space that a tree takes in blocks of one size, without its inodes.</summary>
internal sealed class BlockDemand(int blockBytes)
{
    private const int DirectBlocks = 12;
    private const int InlineLinkBytes = 59;
    private const int InlineAttributeBytes = 88;

    /// <summary>Gets the space of file content.</summary>
    public Estimate Data { get; private set; }

    /// <summary>Gets the space of directories, long symbolic links and extended attributes, as ext stores them.</summary>
    public Estimate Metadata { get; private set; }

    /// <summary>Gets the space of the block maps that ext2 and ext3 need in place of extents.</summary>
    public Estimate BlockMaps { get; private set; }

    public void AddFile(Estimate bytes)
    {
        Data += new Estimate(Round(bytes.Least), Round(bytes.Most));
        BlockMaps += new Estimate(MapsOf(bytes.Least), 2 * MapsOf(bytes.Most));
    }

    // The blocks of an indexed directory may be only half full.
    public void AddDirectory(long entryBytes) =>
        Metadata += new Estimate(
            Round(entryBytes),
            entryBytes <= blockBytes - 12 ? blockBytes : Round(2 * entryBytes) + (2 * blockBytes)
        );

    public void AddLink(int targetBytes) =>
        Metadata += Estimate.Exactly(targetBytes > InlineLinkBytes ? blockBytes : 0);

    // Files with equal attributes may share one block.
    public void AddAttributes(long bytes) =>
        Metadata += new Estimate(0, bytes > InlineAttributeBytes ? Round(bytes) : 0);

    private long MapsOf(long bytes) => Round(4 * Math.Max(0, (Round(bytes) / blockBytes) - DirectBlocks));

    private long Round(long bytes) => (bytes + blockBytes - 1) / blockBytes * blockBytes;
}
