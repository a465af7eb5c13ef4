using System.Text;
using System.Text.Unicode;
using Holdfast.Vault.Blobs;

namespace Holdfast.Vault.Trees;

/// <summary>The fast path of <see cref="TreeJson.Parse"/>, for ordinary trees as restic and Holdfast write them.</summary>
internal static class CompactTreeParser
{
    private const int MaxTextBytes = 4096;

    /// <summary>Returns null for any other text, such as a tree with escaped names or extended attributes.</summary>
    public static List<Node>? TryParse(ReadOnlySpan<byte> json)
    {
        var reader = new CompactJsonReader(json);
        List<Node> nodes = [];
        Node? previous = null;
        reader.Skip("{\"nodes\":["u8);
        do
        {
            previous = ReadNode(ref reader, previous);
            nodes.Add(previous);
        } while (reader.TrySkip(","u8));
        reader.Skip("]}"u8);
        return reader.IsComplete ? nodes : null;
    }

    private static Node ReadNode(ref CompactJsonReader reader, Node? previous)
    {
        reader.Skip("{\"name\":"u8);
        var node = new Node
        {
            Name = ReadText(ref reader),
            Type = ReadType(ref reader),
            Mode = reader.TrySkip(",\"mode\":"u8) ? reader.ReadUInt32() : 0,
            ModifiedAt = reader.TrySkip(",\"mtime\":"u8) ? ReadTime(ref reader) : default,
            AccessedAt = reader.TrySkip(",\"atime\":"u8) ? ReadTime(ref reader) : default,
            ChangedAt = reader.TrySkip(",\"ctime\":"u8) ? ReadTime(ref reader) : default,
            Uid = reader.TrySkip(",\"uid\":"u8) ? reader.ReadUInt32() : 0,
            Gid = reader.TrySkip(",\"gid\":"u8) ? reader.ReadUInt32() : 0,
            User = reader.TrySkip(",\"user\":"u8) ? ReadText(ref reader, previous?.User) : "",
            Group = reader.TrySkip(",\"group\":"u8) ? ReadText(ref reader, previous?.Group) : "",
            Inode = reader.TrySkip(",\"inode\":"u8) ? reader.ReadUInt64() : 0,
            DeviceId = reader.TrySkip(",\"device_id\":"u8) ? reader.ReadUInt64() : 0,
            Size = reader.TrySkip(",\"size\":"u8) ? reader.ReadUInt64() : 0,
            Links = reader.TrySkip(",\"links\":"u8) ? reader.ReadUInt64() : 0,
            LinkTarget = reader.TrySkip(",\"linktarget\":"u8) ? ReadText(ref reader) : "",
            Content = reader.TrySkip(",\"content\":null"u8) ? null : ReadContent(ref reader),
            Subtree = reader.TrySkip(",\"subtree\":"u8) ? reader.ReadId() : null,
        };
        reader.Skip("}"u8);
        return node;
    }

    private static string ReadText(ref CompactJsonReader reader, string? likely = null)
    {
        var text = reader.ReadRawString();
        if (likely is not null && Ascii.Equals(text, likely))
            return likely;
        reader.Require(text.Length <= MaxTextBytes && Utf8.IsValid(text));
        foreach (var character in text)
            reader.Require(character >= ' ' && character != '\\');
        return reader.HasFailed ? "" : Encoding.UTF8.GetString(text);
    }

    private static NodeType ReadType(ref CompactJsonReader reader)
    {
        reader.Skip(",\"type\":"u8);
        var type = NodeTypes.Parse(reader.ReadRawString());
        reader.Require(type != NodeType.Unknown);
        return type;
    }

    private static NodeTime ReadTime(ref CompactJsonReader reader)
    {
        reader.Require(NodeTime.TryParse(reader.ReadRawString(), out var time));
        return time;
    }

    private static BlobId[] ReadContent(ref CompactJsonReader reader)
    {
        reader.Skip(",\"content\":["u8);
        if (reader.TrySkip("]"u8))
            return [];
        var first = reader.ReadId();
        if (reader.TrySkip("]"u8))
            return [first];

        List<BlobId> ids = [first];
        while (reader.TrySkip(","u8))
            ids.Add(reader.ReadId());
        reader.Skip("]"u8);
        return [.. ids];
    }
}
