using Holdfast.Vault.Trees;

namespace Holdfast.DisasterRecovery.Volumes;

/// <summary>What the files of a snapshot need from a file system. Pure.</summary>
internal sealed class FileDemand
{
    private const string AclPrefix = "system.posix_acl_";

    private readonly BlockDemand _small = new(1024);
    private readonly BlockDemand _large = new(4096);
    private readonly HashSet<string> _attributeSpaces = [];

    /// <summary>Gets the number of inodes, with the root's.</summary>
    public long Inodes { get; private set; } = 1;

    /// <summary>Gets the size of the files' content after the vault's compression.</summary>
    public long CompressedBytes { get; private set; }

    public long LargestFile { get; private set; }

    public int LongestName { get; private set; }

    public int LongestLink { get; private set; }

    /// <summary>Gets the most names of one file, or subdirectories of one directory.</summary>
    public long MostHardLinks { get; private set; }

    public long MostSubdirectories { get; private set; }

    /// <summary>Gets the size of the largest extended attribute's value.</summary>
    public int LargestAttribute { get; private set; }

    /// <summary>Gets the most space that the extended attributes of one file take.</summary>
    public long LargestAttributeSet { get; private set; }

    /// <summary>Gets the namespaces of the extended attributes, such as <c>user</c>. Those of POSIX ACLs are <c>acl</c>.</summary>
    public IReadOnlySet<string> AttributeSpaces => _attributeSpaces;

    public BlockDemand InBlocksOf(int bytes) => bytes == 1024 ? _small : _large;

    public void AddDirectory(IReadOnlyCollection<Node> entries)
    {
        long bytes = 24;
        foreach (var length in entries.Select(entry => ByteText.Encode(entry.Name).Length))
        {
            LongestName = Math.Max(LongestName, length);
            bytes += 8 + Align(length);
        }

        MostSubdirectories = Math.Max(MostSubdirectories, entries.Count(entry => entry.Type == NodeType.Directory));
        _small.AddDirectory(bytes);
        _large.AddDirectory(bytes);
    }

    /// <summary>Adds an inode. Call it for only one of its hard links.</summary>
    /// <param name="content">The bytes that a restore writes; holes are not written.</param>
    public void AddInode(Node node, Estimate content, long compressedBytes)
    {
        var link = node.Type == NodeType.SymbolicLink ? ByteText.Encode(node.LinkTarget).Length : 0;
        var attributes = node.Type == NodeType.SymbolicLink ? 0 : node.ExtendedAttributes.Sum(AddAttribute);
        Inodes++;
        CompressedBytes += compressedBytes;
        LargestFile = Math.Max(LargestFile, (long)node.Size);
        LongestLink = Math.Max(LongestLink, link);
        MostHardLinks = Math.Max(MostHardLinks, (long)node.Links);
        LargestAttributeSet = Math.Max(LargestAttributeSet, attributes);
        foreach (var blocks in (ReadOnlySpan<BlockDemand>)[_small, _large])
        {
            blocks.AddFile(content);
            blocks.AddLink(link);
            blocks.AddAttributes(attributes);
        }
    }

    private static long Align(int bytes) => (bytes + 3) & ~3;

    private long AddAttribute(ExtendedAttribute attribute)
    {
        var isAcl = attribute.Name.StartsWith(AclPrefix, StringComparison.Ordinal);
        var space = attribute.Name.Split('.')[0];
        _attributeSpaces.Add(isAcl ? "acl" : space);
        LargestAttribute = Math.Max(LargestAttribute, attribute.Value.Length);
        return 16 + (isAcl ? 0 : Align(attribute.Name.Length - space.Length)) + Align(attribute.Value.Length);
    }
}
