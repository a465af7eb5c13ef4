using System.Buffers.Binary;
using System.Globalization;
using System.Security.Cryptography;
using Holdfast.Linux.Native;
using Holdfast.Protection.Scanning;
using Holdfast.Sync.Deltas;
using Holdfast.Sync.Endpoints;
using Holdfast.Sync.Index;
using Holdfast.Sync.Model;
using Holdfast.Sync.Permissions;
using Holdfast.Sync.Scanning;
using Holdfast.Vault.Blobs;

namespace Holdfast.Sync.Versions;

/// <summary>The place of one kept file. Its number is that of its record in the bucket's manifest.</summary>
internal readonly record struct VersionSlot(string Bucket, int Number)
{
    public const int RunLength = 8;

    public string Run => Bucket.Substring(Bucket.LastIndexOf('-') + 1, RunLength);

    public string FileName => Number.ToString(CultureInfo.InvariantCulture);

    public string Id => $"{Bucket}.{FileName}";
}

/// <summary>
/// The append-only list of a bucket's records. Each has its own header, so damage to one does not hide the next.
/// </summary>
internal static class VersionManifest
{
    public const string FileName = "manifest";

    private const int ChecksumLength = 8;
    private const int MaxLength = 256 << 20;

    // The last byte is the format. No path contains a zero, so a file name cannot pass for a record.
    private static ReadOnlySpan<byte> Magic => "\0HV\u0001"u8;

    public static byte[] Encode(IEnumerable<VersionRecord> records, DateTimeOffset keptAt, int firstNumber)
    {
        using var buffer = new MemoryStream();
        using var writer = new BinaryWriter(buffer);
        foreach (var (index, record) in records.Index())
        {
            var body = EncodeBody(firstNumber + index, record, keptAt);
            writer.Write(Magic);
            writer.Write(SHA256.HashData(body), 0, ChecksumLength);
            writer.Write(body.Length);
            writer.Write(body);
        }

        return buffer.ToArray();
    }

    /// <summary>Reads the intact records by number. A crash may cut off the last, before its file was moved.</summary>
    public static Dictionary<int, VersionRecord> Read(Descriptor bucket)
    {
        Dictionary<int, VersionRecord> records = [];
        using var file = OwnDirectory.TryOpen(bucket, FileName, LibC.NonBlocking);
        var bytes = new byte[file is null ? 0 : Math.Min(DiskStat.Of(file).Identity.Size, MaxLength)];
        if (bytes.Length == 0 || !FileExtents.TryRead(file!, bytes, 0))
            return records;
        for (ReadOnlySpan<byte> rest = bytes; rest.IndexOf(Magic) is >= 0 and var start; )
        {
            rest = rest[(start + Magic.Length)..];
            if (TryTakeBody(ref rest) is { } body && TryDecode(body) is var (number, record))
                records.TryAdd(number, record);
        }

        return records;
    }

    private static byte[] EncodeBody(int number, VersionRecord record, DateTimeOffset keptAt)
    {
        using var buffer = new MemoryStream();
        using var writer = new BinaryWriter(buffer);
        writer.Write(number);
        RowCodec.WriteBytes(writer, record.Path.Bytes);
        RowCodec.WriteBytes(writer, record.Volume.Bytes);
        writer.Write(record.WasDeleted);
        foreach (var directory in record.Ancestors)
        {
            writer.Write((ushort)((directory.Mode & ~PosixAcl.PermissionBits) | PosixAcl.Of(directory).ModeWithoutAcl));
            writer.Write(directory.Uid);
            writer.Write(directory.Gid);
        }

        writer.Write(keptAt.UtcTicks);

        // Release c1d8ed89 reads no further. It restores directories without their ACLs.
        writer.Write(record.Former is not null);
        foreach (var directory in record.Ancestors)
            RowCodec.WriteMetadata(writer, directory);
        if (record.Former is { } former)
            WriteFormer(writer, former);
        return buffer.ToArray();
    }

    private static void WriteFormer(BinaryWriter writer, FormerEntry former)
    {
        Span<byte> hash = stackalloc byte[BlobId.Length];
        former.Hash?.CopyTo(hash);
        writer.Write((byte)former.Change);
        writer.Write((byte)former.Kind);
        writer.Write(former.Size);
        RowCodec.WriteMetadata(writer, former.Metadata);
        RowCodec.WriteBytes(writer, former.MovedTo.Bytes);
        RowCodec.WriteBytes(writer, former.Hash is null ? [] : hash);
    }

    private static FormerEntry ReadFormer(BinaryReader reader) =>
        new(
            (KeptChange)reader.ReadByte(),
            (EntryKind)reader.ReadByte(),
            reader.ReadInt64(),
            RowCodec.ReadMetadata(reader),
            SyncPath.Create(RowCodec.ReadBytes(reader)),
            RowCodec.ReadBytes(reader) is { Length: BlobId.Length } hash ? new BlobId(hash) : null
        );

    private static byte[]? TryTakeBody(ref ReadOnlySpan<byte> rest)
    {
        const int Start = ChecksumLength + sizeof(int);
        var length = rest.Length < Start ? -1 : BinaryPrimitives.ReadInt32LittleEndian(rest[ChecksumLength..]);
        if (length < 0 || length > rest.Length - Start)
            return null;
        var body = rest.Slice(Start, length);
        if (!SHA256.HashData(body).AsSpan().StartsWith(rest[..ChecksumLength]))
            return null;
        rest = rest[(Start + length)..];
        return body.ToArray();
    }

    private static (int Number, VersionRecord Record)? TryDecode(byte[] body)
    {
        using var reader = new BinaryReader(new MemoryStream(body));
        try
        {
            return (reader.ReadInt32(), ReadRecord(reader));
        }
        catch (Exception error) when (error is IOException or FormatException or ArgumentException or HoldfastException)
        {
            return null;
        }
    }

    private static VersionRecord ReadRecord(BinaryReader reader)
    {
        var (path, volume) = (SyncPath.Create(RowCodec.ReadBytes(reader)), SyncPath.Create(RowCodec.ReadBytes(reader)));
        var record = new VersionRecord(
            path,
            volume,
            reader.ReadBoolean(),
            [.. path.Ancestors().Select(_ => ReadDirectory(reader))]
        )
        {
            KeptAt = new(reader.ReadInt64(), TimeSpan.Zero),
        };
        if (reader.BaseStream.Position == reader.BaseStream.Length)
            return record with { IsBasic = true };

        var hasFormer = reader.ReadBoolean();
        return record with
        {
            Ancestors = [.. record.Ancestors.Select(_ => RowCodec.ReadMetadata(reader))],
            Former = hasFormer ? ReadFormer(reader) : null,
        };
    }

    private static EntryMetadata ReadDirectory(BinaryReader reader) =>
        new()
        {
            Mode = reader.ReadUInt16(),
            Uid = reader.ReadUInt32(),
            Gid = reader.ReadUInt32(),
        };
}
