using System.Globalization;
using Holdfast.Linux.Native;
using Holdfast.Protection.Scanning;
using Holdfast.Sync.Deltas;
using Holdfast.Sync.Endpoints;
using Holdfast.Sync.Index;
using Holdfast.Sync.Model;
using Holdfast.Sync.Scanning;

namespace Holdfast.Sync.Versions;

/// <summary>Where a kept file came from.</summary>
/// <param name="Volume">The mount point in whose <c>.holdfast</c> the file is, or the root.</param>
/// <param name="Ancestors">The owners and modes of its directories, nearest first, for a restore.</param>
internal sealed record VersionRecord(
    SyncPath Path,
    SyncPath Volume,
    bool WasDeleted,
    IReadOnlyList<EntryMetadata> Ancestors
)
{
    public DateTimeOffset KeptAt { get; init; }
}

/// <summary>The place of one kept file. Its number is its record's position in the bucket's manifest.</summary>
internal readonly record struct VersionSlot(string Bucket, int Number)
{
    public const int RunLength = 8;

    public string Run => Bucket.Substring(Bucket.LastIndexOf('-') + 1, RunLength);

    public string FileName => Number.ToString(CultureInfo.InvariantCulture);

    public string Id => $"{Bucket}.{FileName}";
}

/// <summary>The append-only list of a bucket's records.</summary>
internal static class VersionManifest
{
    public const string FileName = "manifest";

    private const byte Format = 1;
    private const int MaxLength = 256 << 20;

    public static byte[] Encode(IEnumerable<VersionRecord> records, DateTimeOffset keptAt, bool isFirst)
    {
        using var buffer = new MemoryStream();
        using var writer = new BinaryWriter(buffer);
        if (isFirst)
            writer.Write(Format);
        foreach (var record in records)
        {
            RowCodec.WriteBytes(writer, record.Path.Bytes);
            RowCodec.WriteBytes(writer, record.Volume.Bytes);
            writer.Write(record.WasDeleted);
            foreach (var directory in record.Ancestors)
            {
                writer.Write((ushort)directory.Mode);
                writer.Write(directory.Uid);
                writer.Write(directory.Gid);
            }

            writer.Write(keptAt.UtcTicks);
        }

        return buffer.ToArray();
    }

    /// <summary>Reads the records up to the end, or up to one that a crash cut off before its file was moved.</summary>
    public static List<VersionRecord> Read(Descriptor bucket, string rootName)
    {
        List<VersionRecord> records = [];
        using var file = OwnDirectory.TryOpen(bucket, FileName, LibC.NonBlocking);
        var bytes = new byte[file is null ? 0 : Math.Min(DiskStat.Of(file).Identity.Size, MaxLength)];
        if (bytes.Length == 0 || !FileExtents.TryRead(file!, bytes, 0))
            return records;
        if (bytes[0] > Format)
            throw EndpointErrors.NewerFormat($"The version store in {rootName}", bytes[0], Format);

        using var reader = new BinaryReader(new MemoryStream(bytes, 1, bytes.Length - 1));
        try
        {
            while (reader.BaseStream.Position < reader.BaseStream.Length)
                records.Add(ReadRecord(reader));
            return records;
        }
        catch (Exception error) when (error is IOException or FormatException or ArgumentException or HoldfastException)
        {
            return records;
        }
    }

    private static VersionRecord ReadRecord(BinaryReader reader)
    {
        var (path, volume) = (SyncPath.Create(RowCodec.ReadBytes(reader)), SyncPath.Create(RowCodec.ReadBytes(reader)));
        return new(path, volume, reader.ReadBoolean(), [.. path.Ancestors().Select(_ => ReadDirectory(reader))])
        {
            KeptAt = new(reader.ReadInt64(), TimeSpan.Zero),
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
