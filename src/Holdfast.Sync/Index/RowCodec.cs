using Holdfast.Sync.Endpoints;
using Holdfast.Sync.Model;
using Holdfast.Vault.Blobs;
using Holdfast.Vault.Trees;

namespace Holdfast.Sync.Index;

/// <summary>The encoding of a row without its path. The index's format version covers it.</summary>
internal static class RowCodec
{
    [Flags]
    private enum Parts : byte
    {
        Hash = 1,
        Observed = 2,
        Unknown = 4,
        Mount = 8,
        Racy = 16,
        Linked = 32,

        /// <summary>They come last, where release c1d8ed89 ignores them.</summary>
        Versions = 64,

        /// <summary>They follow the versions, where release 448f6733 ignores them.</summary>
        Earlier = 128,
    }

    public static void Write(BinaryWriter writer, IndexRow row)
    {
        var entry = row.Entry;
        var parts =
            (entry.Hash is null ? 0 : Parts.Hash)
            | (row.Observed is null ? 0 : Parts.Observed)
            | (row.Unknown is null ? 0 : Parts.Unknown)
            | (row.IsMount ? Parts.Mount : 0)
            | (entry.Earlier.IsEmpty ? 0 : Parts.Earlier)
            | (row.IsRacy ? Parts.Racy : 0)
            | (entry.LinkGroup == 0 ? 0 : Parts.Linked)
            | (entry.ContentVersion == entry.Version && entry.AccessVersion == entry.Version ? 0 : Parts.Versions);
        writer.Write((byte)entry.Kind);
        writer.Write((byte)parts);
        writer.Write7BitEncodedInt64(entry.Sequence);
        WriteBytes(writer, entry.Version.Bytes);
        if (row.Unknown is { } problem)
        {
            writer.Write(problem.Code);
            writer.Write(problem.Message);
        }

        if (entry.Kind == EntryKind.Deleted)
            return;
        writer.Write7BitEncodedInt64(row.FileId);
        writer.Write7BitEncodedInt64((long)row.Stat.Inode);
        writer.Write7BitEncodedInt64(row.Stat.Size);
        writer.Write(row.Stat.Modified);
        writer.Write(row.Stat.Changed);
        writer.Write7BitEncodedInt64(entry.Size);
        WriteBytes(writer, entry.LinkTarget.Span);
        WriteMetadata(writer, entry.Metadata);
        if (row.Observed is { } observed)
            WriteMetadata(writer, observed);
        if (row.IsMount)
            writer.Write(row.MountId);
        if (entry.Hash is { } hash)
        {
            Span<byte> bytes = stackalloc byte[BlobId.Length];
            hash.CopyTo(bytes);
            writer.Write(bytes);
        }

        if (parts.HasFlag(Parts.Versions))
        {
            WriteBytes(writer, entry.Parts.Content.Bytes);
            WriteBytes(writer, entry.Parts.Access.Bytes);
        }

        if (!entry.Earlier.IsEmpty)
            WriteBytes(writer, entry.Earlier.Bytes);
    }

    public static IndexRow Read(BinaryReader reader, SyncPath path)
    {
        var (kind, parts) = ((EntryKind)reader.ReadByte(), (Parts)reader.ReadByte());
        var (sequence, version) = (reader.Read7BitEncodedInt64(), VersionVector.FromBytes(ReadBytes(reader)));
        var unknown = parts.HasFlag(Parts.Unknown) ? new SyncProblem(reader.ReadString(), reader.ReadString()) : null;
        if (kind == EntryKind.Deleted)
            return new(SyncEntry.Missing(path) with { Sequence = sequence, Version = version }) { Unknown = unknown };

        var fileId = reader.Read7BitEncodedInt64();
        var stat = new Scanning.StatIdentity(
            (ulong)reader.Read7BitEncodedInt64(),
            reader.Read7BitEncodedInt64(),
            reader.ReadInt64(),
            reader.ReadInt64()
        );
        var (size, target, metadata) = (reader.Read7BitEncodedInt64(), ReadBytes(reader), ReadMetadata(reader));
        var observed = parts.HasFlag(Parts.Observed) ? ReadMetadata(reader) : null;
        var mountId = parts.HasFlag(Parts.Mount) ? reader.ReadInt64() : 0;
        var entry = new SyncEntry
        {
            Path = path,
            Kind = kind,
            Sequence = sequence,
            Version = version,
            Size = size,
            LinkTarget = target,
            Metadata = metadata,
            Hash = parts.HasFlag(Parts.Hash) ? new BlobId(reader.ReadBytes(BlobId.Length)) : null,
            Parts = parts.HasFlag(Parts.Versions)
                ? new(VersionVector.FromBytes(ReadBytes(reader)), VersionVector.FromBytes(ReadBytes(reader)))
                : default,
            Earlier = parts.HasFlag(Parts.Earlier) ? EarlierContents.FromBytes(ReadBytes(reader)) : default,
            LinkGroup = parts.HasFlag(Parts.Linked) ? fileId : 0,
            Problem = kind == EntryKind.Excluded ? SyncProblems.SpecialFile : null,
        };
        return new(entry)
        {
            Stat = stat,
            FileId = fileId,
            Observed = observed,
            Unknown = unknown,
            MountId = mountId,
            IsRacy = parts.HasFlag(Parts.Racy),
        };
    }

    public static void WriteBytes(BinaryWriter writer, ReadOnlySpan<byte> bytes)
    {
        writer.Write7BitEncodedInt(bytes.Length);
        writer.Write(bytes);
    }

    public static byte[] ReadBytes(BinaryReader reader)
    {
        var length = reader.Read7BitEncodedInt();
        return length >= 0 && length <= reader.BaseStream.Length - reader.BaseStream.Position
            ? reader.ReadBytes(length)
            : throw new EndOfStreamException();
    }

    public static void WriteMetadata(BinaryWriter writer, EntryMetadata metadata)
    {
        writer.Write((ushort)metadata.Mode);
        writer.Write7BitEncodedInt((int)metadata.Uid);
        writer.Write7BitEncodedInt((int)metadata.Gid);
        writer.Write(metadata.ModifiedNanoseconds);
        writer.Write7BitEncodedInt(metadata.Attributes.Count);
        foreach (var attribute in metadata.Attributes)
        {
            WriteBytes(writer, ByteText.Encode(attribute.Name));
            WriteBytes(writer, attribute.Value);
        }
    }

    public static EntryMetadata ReadMetadata(BinaryReader reader) =>
        new()
        {
            Mode = reader.ReadUInt16(),
            Uid = (uint)reader.Read7BitEncodedInt(),
            Gid = (uint)reader.Read7BitEncodedInt(),
            ModifiedNanoseconds = reader.ReadInt64(),
            Attributes = ReadAttributes(reader),
        };

    private static IReadOnlyList<ExtendedAttribute> ReadAttributes(BinaryReader reader)
    {
        List<ExtendedAttribute>? attributes = null;
        for (var left = reader.Read7BitEncodedInt(); left > 0; left--)
            (attributes ??= []).Add(new(ByteText.Decode(ReadBytes(reader)), ReadBytes(reader)));
        return attributes ?? EntryMetadata.None.Attributes;
    }
}
