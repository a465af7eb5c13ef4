using System.Buffers;
using System.Text;
using System.Text.Json;
using Holdfast.Vault.Blobs;

namespace Holdfast.Vault.Trees;

public static partial class TreeJson
{
    private const int MaxNameBytes = 64 * 1024; // Linux's own limit is 255; each byte may take ten in JSON.

    private enum Key
    {
        Unknown, Name, Type, Mode, Modified, Accessed, Changed, Uid, Gid, User, Group, Inode, DeviceId, Size, Links, LinkTarget, RawLinkTarget,
        Attributes, Generic, Device, Content, Subtree, Error,
    }

    private static Key KeyOf(ReadOnlySpan<byte> key) => key.Length switch
    {
        3 => key.SequenceEqual("uid"u8) ? Key.Uid : key.SequenceEqual("gid"u8) ? Key.Gid : Key.Unknown,
        4 => key.SequenceEqual("name"u8) ? Key.Name : key.SequenceEqual("type"u8) ? Key.Type : key.SequenceEqual("mode"u8) ? Key.Mode
            : key.SequenceEqual("user"u8) ? Key.User : key.SequenceEqual("size"u8) ? Key.Size : Key.Unknown,
        5 => key.SequenceEqual("mtime"u8) ? Key.Modified : key.SequenceEqual("atime"u8) ? Key.Accessed : key.SequenceEqual("ctime"u8) ? Key.Changed
            : key.SequenceEqual("group"u8) ? Key.Group : key.SequenceEqual("inode"u8) ? Key.Inode : key.SequenceEqual("links"u8) ? Key.Links
            : key.SequenceEqual("error"u8) ? Key.Error : Key.Unknown,
        6 => key.SequenceEqual("device"u8) ? Key.Device : Key.Unknown,
        7 => key.SequenceEqual("content"u8) ? Key.Content : key.SequenceEqual("subtree"u8) ? Key.Subtree : Key.Unknown,
        9 => key.SequenceEqual("device_id"u8) ? Key.DeviceId : Key.Unknown,
        10 => key.SequenceEqual("linktarget"u8) ? Key.LinkTarget : Key.Unknown,
        14 => key.SequenceEqual("linktarget_raw"u8) ? Key.RawLinkTarget : Key.Unknown,
        18 => key.SequenceEqual("generic_attributes"u8) ? Key.Generic : Key.Unknown,
        19 => key.SequenceEqual("extended_attributes"u8) ? Key.Attributes : Key.Unknown,
        _ => Key.Unknown,
    };

    private static string ReadName(ref Utf8JsonReader reader)
    {
        Expect(reader.TokenType == JsonTokenType.String && reader.ValueSpan.Length <= MaxNameBytes, "a name is not a string, or too long");
        if (!reader.ValueIsEscaped)
        {
            Expect(GoText.TryUnquote(reader.ValueSpan, out var plain), "a name is quoted incorrectly");
            return plain;
        }

        var buffer = ArrayPool<byte>.Shared.Rent(reader.ValueSpan.Length);
        try
        {
            var length = reader.CopyString(buffer);
            Expect(GoText.TryUnquote(buffer.AsSpan(0, length), out var name), "a name is quoted incorrectly");
            return name;
        }
        finally
        {
            ArrayPool<byte>.Shared.Return(buffer);
        }
    }

    private static NodeTime ReadTime(ref Utf8JsonReader reader)
    {
        NodeTime time = default;
        Expect(reader.TokenType == JsonTokenType.String && NodeTime.TryParse(reader.ValueSpan, out time), "a timestamp is invalid");
        return time;
    }

    // Neighbours nearly always have the same owner, and a restore keeps many nodes in memory.
    private static string ReadShared(ref Utf8JsonReader reader, string? previous) =>
        previous is not null && !reader.ValueIsEscaped && reader.TokenType == JsonTokenType.String && Ascii.Equals(reader.ValueSpan, previous) ? previous : reader.GetString()!;

    private static BlobId ReadId(ref Utf8JsonReader reader)
    {
        Expect(reader.TokenType == JsonTokenType.String && reader.ValueSpan.Length == 2 * BlobId.Length, "an ID does not have 64 digits");
        Span<byte> bytes = stackalloc byte[BlobId.Length];
        Expect(Convert.FromHexString(reader.ValueSpan, bytes, out _, out _) == OperationStatus.Done, "an ID does not have 64 digits");
        return new(bytes);
    }

    private static BlobId[] ReadContent(ref Utf8JsonReader reader)
    {
        Expect(reader.TokenType == JsonTokenType.StartArray, "the content is not an array");
        var first = default(BlobId);
        List<BlobId>? ids = null;
        var count = 0;
        while (reader.Read() && reader.TokenType != JsonTokenType.EndArray)
        {
            var id = ReadId(ref reader);
            if (count++ == 0) first = id;
            else (ids ??= [first]).Add(id);
        }

        return count switch { 0 => [], 1 => [first], _ => [.. ids!] };
    }

    private static List<ExtendedAttribute> ReadAttributes(ref Utf8JsonReader reader)
    {
        Expect(reader.TokenType == JsonTokenType.StartArray, "the extended attributes are not an array");
        List<ExtendedAttribute> attributes = [];
        while (reader.Read() && reader.TokenType != JsonTokenType.EndArray)
        {
            Expect(reader.TokenType == JsonTokenType.StartObject, "an extended attribute is not an object");
            var name = "";
            byte[] value = [];
            while (reader.Read() && reader.TokenType == JsonTokenType.PropertyName)
            {
                var isName = reader.ValueTextEquals("name"u8);
                var isValue = reader.ValueTextEquals("value"u8);
                reader.Read();
                if (isName) name = reader.GetString() ?? "";
                else if (isValue && reader.TokenType != JsonTokenType.Null) value = reader.GetBytesFromBase64();
                else reader.Skip();
            }

            attributes.Add(new(name, value));
        }

        return attributes;
    }

    /// <summary>The bytes of a value as they are, whatever it is.</summary>
    private static byte[] ReadRaw(ref Utf8JsonReader reader)
    {
        using var document = JsonDocument.ParseValue(ref reader);
        return System.Runtime.InteropServices.JsonMarshal.GetRawUtf8Value(document.RootElement).ToArray();
    }

    private static void Expect(bool holds, string otherwise)
    {
        if (!holds) throw new FormatException(otherwise + ".");
    }
}
