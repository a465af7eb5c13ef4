using System.Runtime.InteropServices;
using System.Security.Cryptography;
using Holdfast.Linux.Fuse;
using Holdfast.Linux.Native;
using Holdfast.Vault.Trees;

namespace Holdfast.Blocks.Mounts;

/// <summary>A file or directory of a read-only mount.</summary>
/// <param name="key">Its identity. Hard links share one; a name that leads to other content has another.</param>
internal abstract class MountNode(UInt128 key)
{
    protected const uint FileType = 0x8000;
    protected const uint DirectoryType = 0x4000;
    protected const uint LinkType = 0xA000;

    public UInt128 Key => key;

    /// <summary>Gets its attributes, without the inode number.</summary>
    public abstract FuseAttributes Attributes { get; }

    /// <summary>Gets whether it is a directory whose entries change with the vault.</summary>
    public virtual bool IsVolatile => false;

    public virtual string LinkTarget => throw new FuseException(Errno.InvalidArgument);

    public virtual IReadOnlyList<ExtendedAttribute> ExtendedAttributes => [];

    public virtual ValueTask<IDirectoryListing> ListAsync(CancellationToken cancellationToken) =>
        throw new FuseException(Errno.NotAFolder);

    public virtual ValueTask<IFileContent> OpenAsync(CancellationToken cancellationToken) =>
        throw new FuseException(Errno.InvalidArgument);

    /// <summary>Derives a key. It is the same in every mount, and so is the inode number.</summary>
    public static UInt128 KeyOf(UInt128 parent, ReadOnlySpan<char> name)
    {
        byte[] input = [.. MemoryMarshal.AsBytes(new ReadOnlySpan<UInt128>(in parent)), .. MemoryMarshal.AsBytes(name)];
        return MemoryMarshal.Read<UInt128>(SHA256.HashData(input));
    }

    protected static FuseAttributes AttributesOf(Node node, long contentLength)
    {
        var size = node.Type == NodeType.SymbolicLink ? ByteText.Encode(node.LinkTarget).Length : contentLength;
        return new()
        {
            Mode = TypeBits(node) | NodeMode.ToLinux(node.Mode),
            Size = size,
            Blocks = (size + 511) / 512,
            Links = (uint)Math.Clamp(node.Links, 1, uint.MaxValue),
            User = node.Uid,
            Group = node.Gid,
            Device = (uint)node.Device,
            AccessedSeconds = node.AccessedAt.Seconds,
            ModifiedSeconds = node.ModifiedAt.Seconds,
            ChangedSeconds = node.ChangedAt.Seconds,
            AccessedNanoseconds = (uint)node.AccessedAt.Nanoseconds,
            ModifiedNanoseconds = (uint)node.ModifiedAt.Nanoseconds,
            ChangedNanoseconds = (uint)node.ChangedAt.Nanoseconds,
        };
    }

    /// <summary>Returns the attributes of something that no backup recorded. The mounting user owns it.</summary>
    protected static FuseAttributes Synthetic(uint mode, DateTimeOffset time, long size = 0) =>
        new()
        {
            Mode = mode,
            Size = size,
            Blocks = (size + 511) / 512,
            Links = 1,
            User = LibC.geteuid(),
            Group = LibC.getegid(),
            AccessedSeconds = time.ToUnixTimeSeconds(),
            ModifiedSeconds = time.ToUnixTimeSeconds(),
            ChangedSeconds = time.ToUnixTimeSeconds(),
        };

    private static uint TypeBits(Node node) =>
        node.Type switch
        {
            NodeType.Directory => DirectoryType,
            NodeType.SymbolicLink => LinkType,
            NodeType.BlockDevice => 0x6000,
            NodeType.CharacterDevice => 0x2000,
            NodeType.Fifo => 0x1000,
            NodeType.Socket => 0xC000,
            _ => FileType,
        };
}

/// <summary>The entries of a directory at one moment.</summary>
internal interface IDirectoryListing
{
    int Count { get; }

    (string Name, MountNode Node) this[int index] { get; }

    MountNode? Find(string name);
}

/// <summary>The content of an open file.</summary>
internal interface IFileContent
{
    long Length { get; }

    /// <summary>Fills the buffer, unless the file ends first.</summary>
    ValueTask<int> ReadAsync(long offset, Memory<byte> buffer, CancellationToken cancellationToken);

    /// <summary>Returns the length of the hole or of the data at an offset before the end.</summary>
    ValueTask<(long Length, bool IsHole)> GetExtentAsync(long offset, CancellationToken cancellationToken);
}
