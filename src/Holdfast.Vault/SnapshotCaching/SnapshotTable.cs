using System.Security.Cryptography;
using Holdfast.Vault.Blobs;
using Holdfast.Vault.Crypto;

namespace Holdfast.Vault.SnapshotCaching;

/// <summary>An immutable file of snapshots. It is authenticated whole, so no later use can fail (README.md).</summary>
internal sealed record SnapshotTable(string Path, List<SnapshotBlock> Blocks)
{
    public const string Extension = ".table";

    private const long Magic = 0x3130_5041_4E53_4648; // "HFSNAP01"

    public int LiveCount => Blocks.Sum(block => block.LiveCount);

    /// <summary>Gets whether it no longer answers for more than a quarter of its snapshots.</summary>
    public bool IsWasteful => LiveCount * 4 < Blocks.Sum(block => block.Headers.Length) * 3;

    /// <summary>Reads a table, and takes its snapshots out of a listing.</summary>
    /// <exception cref="IOException">It is damaged or gone.</exception>
    public static SnapshotTable Open(string path, MasterKey key, HashSet<BlobId> listed)
    {
        var box = File.ReadAllBytes(path);
        var plain = box.Length > Sealer.Overhead ? box.AsMemory(Sealer.NonceBytes..^Sealer.TagBytes) : throw Damaged();
        using var reader = new BinaryReader(new MemoryStream(box, Sealer.NonceBytes, plain.Length));
        if (!key.TryOpen(box, plain.Span) || reader.ReadInt64() != Magic)
            throw Damaged();
        List<SnapshotBlock> blocks = [];
        while (reader.BaseStream.Position < plain.Length)
            blocks.Add(new(reader, plain));
        blocks.ForEach(block => block.Claim(listed));
        return new(path, blocks);

        IOException Damaged() => new($"The snapshot cache {path} is damaged.");
    }

    /// <summary>Writes a table. The file is not synced, because a reader detects a torn one.</summary>
    public static SnapshotTable Write(string directory, MasterKey key, IReadOnlyList<SnapshotRecord> records)
    {
        using var plain = new MemoryStream();
        using var writer = new BinaryWriter(plain);
        writer.Write(Magic);
        var sources = records.OrderBy(record => record.Header.UtcTicks).GroupBy(record => record.Source);
        foreach (var block in sources.SelectMany(source => source.Chunk(SnapshotBlock.Capacity)))
            SnapshotBlock.Write(writer, block);

        var partial = System.IO.Path.Join(directory, RandomNumberGenerator.GetHexString(16, lowercase: true));
        File.WriteAllBytes(partial, key.Seal(plain.GetBuffer().AsSpan(0, (int)plain.Length)));
        File.Move(partial, partial + Extension);
        return Open(partial + Extension, key, [.. records.Select(record => record.Header.Id)]);
    }
}
