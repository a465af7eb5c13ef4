using System.Runtime.InteropServices;
using Holdfast.Protection.Ranges;
using Holdfast.Vault.Trees;

namespace Holdfast.Blocks.ImageFiles;

internal enum HelperOperation : byte
{
    /// <summary>Names the image file and its sector size, or describes the disks to a helper VM.</summary>
    Open,

    /// <summary>Mounts a range of the image under this name. The argument is the file system type.</summary>
    Mount,

    /// <summary>Shows the file systems on a directory of the host. The argument is their parent's mode.</summary>
    Attach,

    /// <summary>Returns a directory as a tree, without content or subtrees.</summary>
    List,

    /// <summary>Returns a tree with the entry that the guest has at the top of its own paths, if any.</summary>
    DescribeGuestEntry,

    /// <summary>Returns the ranges of a file that may hold data, as pairs of offset and length.</summary>
    FindData,

    /// <summary>Returns a range of a file.</summary>
    Read,
}

/// <summary>A request to a helper. The reply is a success flag, then a result or message.</summary>
internal sealed record HelperRequest(
    HelperOperation Operation,
    string Path,
    long Offset = 0,
    long Length = 0,
    string Argument = ""
)
{
    public const int ChunkBytes = 1 << 20;

    /// <exception cref="EndOfStreamException">The other process has ended.</exception>
    public static HelperRequest ReadFrom(BinaryReader input) =>
        new(
            (HelperOperation)input.ReadByte(),
            ByteText.Decode(ReadBytes(input)),
            input.ReadInt64(),
            input.ReadInt64(),
            input.ReadString()
        );

    public static byte[] ReadBytes(BinaryReader input)
    {
        var bytes = GC.AllocateUninitializedArray<byte>(input.ReadInt32());
        input.BaseStream.ReadExactly(bytes);
        return bytes;
    }

    public static void WriteBytes(BinaryWriter output, ReadOnlySpan<byte> bytes)
    {
        output.Write(bytes.Length);
        output.BaseStream.Write(bytes);
    }

    public static byte[] Encode(IEnumerable<Node> nodes)
    {
        using var tree = TreeJson.Write(ImageNodes.Sort(nodes));
        return tree.Written.ToArray();
    }

    public static byte[] Encode(RangeSet ranges) => MemoryMarshal.AsBytes(ranges.Ranges).ToArray();

    public static RangeSet DecodeRanges(byte[] reply) =>
        RangeSet.Of(MemoryMarshal.Cast<byte, ByteRange>(reply).ToArray());

    public byte[] ToBytes()
    {
        using var buffer = new MemoryStream();
        using var output = new BinaryWriter(buffer);
        output.Write((byte)Operation);
        WriteBytes(output, ByteText.Encode(Path));
        output.Write(Offset);
        output.Write(Length);
        output.Write(Argument);
        return buffer.ToArray();
    }
}
