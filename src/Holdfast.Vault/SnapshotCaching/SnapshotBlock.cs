using System.Runtime.InteropServices;
using Holdfast.Vault.Blobs;
using Holdfast.Vault.Compression;
using Holdfast.Vault.Snapshots;

namespace Holdfast.Vault.SnapshotCaching;

/// <summary>A few snapshots of one source, which stay compressed in memory until one of them is needed.</summary>
internal sealed class SnapshotBlock
{
    public const int Capacity = 64;

    // A list of snapshots can outlive its vault.
    private static readonly Zstd Codec = new(CompressionMode.Auto);

    private readonly ReadOnlyMemory<byte> _headers;
    private readonly ReadOnlyMemory<byte> _compressed;
    private readonly int _plainLength;
    private Snapshot[]? _parsed;
    private ulong _liveSlots;

    /// <summary>Holds one snapshot that was read from the vault.</summary>
    public SnapshotBlock(SnapshotRecord record)
    {
        (Source, _parsed, _liveSlots) = (record.Source, [record.Parsed!], 1);
        _headers = MemoryMarshal.AsBytes([record.Header]).ToArray();
    }

    /// <summary>Reads the next block of a table.</summary>
    /// <param name="table">The memory that <paramref name="reader"/> reads.</param>
    public SnapshotBlock(BinaryReader reader, ReadOnlyMemory<byte> table)
    {
        Source = new(reader.ReadString(), reader.ReadString());
        _headers = Take(reader.ReadInt32() * SnapshotHeader.Bytes);
        _plainLength = reader.ReadInt32();
        _compressed = Take(reader.ReadInt32());

        ReadOnlyMemory<byte> Take(int length) =>
            table.Slice((int)reader.BaseStream.Seek(length, SeekOrigin.Current) - length, length);
    }

    public SnapshotSource Source { get; }

    public bool IsCached => !_compressed.IsEmpty;

    public ReadOnlySpan<SnapshotHeader> Headers => MemoryMarshal.Cast<byte, SnapshotHeader>(_headers.Span);

    public int LiveCount => (int)ulong.PopCount(_liveSlots);

    /// <summary>Gets a snapshot, always as the same instance.</summary>
    public Snapshot this[int slot] => (_parsed ?? LazyInitializer.EnsureInitialized(ref _parsed, Parse))[slot];

    public static void Write(BinaryWriter output, SnapshotRecord[] records)
    {
        output.Write(records[0].Source.Host);
        output.Write(records[0].Source.Paths);
        output.Write(records.Length);
        using var plain = new MemoryStream();
        foreach (var record in records)
        {
            output.Write(MemoryMarshal.AsBytes([record.Header]));
            plain.Write(BitConverter.GetBytes(record.Json.Length));
            plain.Write(record.Json);
        }

        // This is more than zstd needs for data that it cannot compress.
        var compressed = new byte[plain.Length + (plain.Length >> 7) + 512];
        var length = Codec.TryCompress(plain.GetBuffer().AsSpan(0, (int)plain.Length), compressed);
        output.Write((int)plain.Length);
        output.Write(length);
        output.Write(compressed, 0, length);
    }

    public bool IsLive(int slot) => ((_liveSlots >> slot) & 1) == 1;

    /// <summary>Takes its snapshots out of a listing. Only those are live.</summary>
    public void Claim(HashSet<BlobId> listed)
    {
        var headers = Headers;
        for (var slot = 0; slot < headers.Length; slot++)
        {
            if (listed.Remove(headers[slot].Id))
                _liveSlots |= 1UL << slot;
        }
    }

    public IEnumerable<SnapshotRecord> ReadLive() => Decompress().Where((_, slot) => IsLive(slot));

    private Snapshot[] Parse() =>
        [.. Decompress().Select(record => SnapshotJson.Read(record.Header.Id.ToString(), record.Json))];

    private List<SnapshotRecord> Decompress()
    {
        var plain = new byte[_plainLength];
        if (!Codec.TryDecompress(_compressed.Span, plain))
            throw new InvalidOperationException("An authenticated block of snapshots cannot be decompressed.");
        using var reader = new BinaryReader(new MemoryStream(plain));
        List<SnapshotRecord> records = [];
        foreach (var header in Headers)
            records.Add(new(header, Source, reader.ReadBytes(reader.ReadInt32()), Parsed: null));
        return records;
    }
}
