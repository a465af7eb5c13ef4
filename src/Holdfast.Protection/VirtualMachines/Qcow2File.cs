using System.Buffers.Binary;
using Holdfast.Vault.Blobs;

namespace Holdfast.Protection.VirtualMachines;

/// <summary>A qcow2 file (QEMU's qcow2.txt) around the blobs of a disk, so that any restore yields a usable image.</summary>
/// <remarks>
/// In order: header, L1 table, refcount table, refcount blocks, L2 tables, and the disk's blobs that are not zero.
/// Each cluster of metadata is one blob.
/// </remarks>
internal sealed class Qcow2File
{
    private const int ClusterBits = 16;
    private const int ClusterBytes = 1 << ClusterBits;
    private const int TableEntries = ClusterBytes / sizeof(ulong);
    private const int RefcountEntries = ClusterBytes / sizeof(ushort);
    private const ulong Copied = 1UL << 63;

    private readonly VmDiskRecord _disk;
    private readonly bool[] _isUsed;
    private readonly int[] _usedTables;
    private readonly long _dataClusters;
    private readonly int _refcountBlocks;

    /// <param name="isUsed">For each blob of the disk, whether it holds data.</param>
    public Qcow2File(VmDiskRecord disk, bool[] isUsed)
    {
        (_disk, _isUsed) = (disk, isUsed);
        var used = Enumerable.Range(0, isUsed.Length).Where(blob => isUsed[blob]).ToList();
        _usedTables = [.. used.Select(blob => blob / BlobsPerTable(disk)).Distinct()];
        _dataClusters = used.Sum(blob => (long)Count(disk.LengthOfBlob(blob), ClusterBytes));
        Length = used.Sum(blob => (long)disk.LengthOfBlob(blob));

        // The refcount blocks also count themselves.
        while ((long)_refcountBlocks * RefcountEntries < MetadataClusters + _dataClusters)
            _refcountBlocks++;
        Length += (long)MetadataClusters * ClusterBytes;
    }

    public long Length { get; }

    public int MetadataClusters => FirstTable + _usedTables.Length;

    private int RefcountTable => 1 + Count(Tables(_disk), TableEntries);

    private int FirstRefcountBlock => RefcountTable + Count(_refcountBlocks, TableEntries);

    private int FirstTable => FirstRefcountBlock + _refcountBlocks;

    /// <summary>Reads which blobs hold data from the tables of a file that this class has written.</summary>
    /// <exception cref="InvalidDataException">The file is not such a one.</exception>
    public static async Task<Qcow2File> ReadAsync(
        IBlobSource source,
        VmDiskRecord disk,
        IReadOnlyList<BlobId> content,
        CancellationToken cancellationToken
    )
    {
        var (isUsed, perTable) = (new bool[disk.Blobs], BlobsPerTable(disk));
        byte[] level1 = [];
        for (var table = 0; table < Tables(disk); table++)
        {
            if (table % TableEntries == 0)
                level1 = await LoadAsync(1 + ((ulong)table / TableEntries));
            if (Entry(level1, table % TableEntries) is not (> 0 and var entry))
                continue;
            var level2 = await LoadAsync((entry & ~Copied) >> ClusterBits);
            for (var at = 0; at < perTable && (table * perTable) + at < isUsed.Length; at++)
                isUsed[(table * perTable) + at] = Entry(level2, at * (disk.BlobSize / ClusterBytes)) != 0;
        }

        var file = new Qcow2File(disk, isUsed);
        return content.Count == file.MetadataClusters + isUsed.Count(used => used)
            ? file
            : throw new InvalidDataException();

        async Task<byte[]> LoadAsync(ulong cluster) =>
            cluster < (ulong)content.Count
            && await source.LoadAsync(BlobKind.Data, content[(int)cluster], cancellationToken)
                is { Length: ClusterBytes } bytes
                ? bytes
                : throw new InvalidDataException();
    }

    /// <summary>The disk's blobs, none where it is zero.</summary>
    public BlobId[] BlobsOf(IReadOnlyList<BlobId> content)
    {
        var next = MetadataClusters;
        return Array.ConvertAll(_isUsed, isUsed => isUsed ? content[next++] : default);
    }

    /// <summary>The clusters that precede the data.</summary>
    public IEnumerable<byte[]> Metadata()
    {
        var level1 = new ulong[Tables(_disk)];
        foreach (var (place, table) in _usedTables.Index())
            level1[table] = OffsetOf(FirstTable + place) | Copied;
        var refcountTable = Enumerable.Range(FirstRefcountBlock, _refcountBlocks).Select(block => OffsetOf(block));
        return level1
            .Chunk(TableEntries)
            .Concat(refcountTable.Chunk(TableEntries))
            .Select(Table)
            .Prepend(Header())
            .Concat(Enumerable.Range(0, _refcountBlocks).Select(RefcountBlock))
            .Concat(Level2Tables());
    }

    private static int Count(long items, long perUnit) => (int)((items + perUnit - 1) / perUnit);

    private static int BlobsPerTable(VmDiskRecord disk) => TableEntries / (disk.BlobSize / ClusterBytes);

    private static int Tables(VmDiskRecord disk) => Count(disk.Length, (long)TableEntries * ClusterBytes);

    private static ulong OffsetOf(long cluster) => (ulong)cluster << ClusterBits;

    private static ulong Entry(byte[] table, int index) =>
        BinaryPrimitives.ReadUInt64BigEndian(table.AsSpan(index * sizeof(ulong)));

    private static byte[] Table(ulong[] entries)
    {
        var cluster = new byte[ClusterBytes];
        for (var index = 0; index < entries.Length; index++)
            BinaryPrimitives.WriteUInt64BigEndian(cluster.AsSpan(index * sizeof(ulong)), entries[index]);
        return cluster;
    }

    private byte[] Header()
    {
        var header = new byte[ClusterBytes];
        BinaryPrimitives.WriteUInt32BigEndian(header, 0x514649FB); // The magic number.
        BinaryPrimitives.WriteInt32BigEndian(header.AsSpan(4), 3); // The version.
        BinaryPrimitives.WriteInt32BigEndian(header.AsSpan(20), ClusterBits);
        BinaryPrimitives.WriteInt64BigEndian(header.AsSpan(24), _disk.Length);
        BinaryPrimitives.WriteInt32BigEndian(header.AsSpan(36), Tables(_disk));
        BinaryPrimitives.WriteUInt64BigEndian(header.AsSpan(40), OffsetOf(1));
        BinaryPrimitives.WriteUInt64BigEndian(header.AsSpan(48), OffsetOf(RefcountTable));
        BinaryPrimitives.WriteInt32BigEndian(header.AsSpan(56), FirstRefcountBlock - RefcountTable);
        BinaryPrimitives.WriteInt32BigEndian(header.AsSpan(96), 4); // Refcounts have 2^4 bits.
        BinaryPrimitives.WriteInt32BigEndian(header.AsSpan(100), 104); // The header's length.
        return header;
    }

    private byte[] RefcountBlock(int block)
    {
        var cluster = new byte[ClusterBytes];
        var used = Math.Min(RefcountEntries, MetadataClusters + _dataClusters - ((long)block * RefcountEntries));
        for (var index = 0; index < used; index++)
            BinaryPrimitives.WriteUInt16BigEndian(cluster.AsSpan(index * sizeof(ushort)), 1);
        return cluster;
    }

    private IEnumerable<byte[]> Level2Tables()
    {
        long next = MetadataClusters;
        var (clusters, perBlob) = (Count(_disk.Length, ClusterBytes), _disk.BlobSize / ClusterBytes);
        foreach (var first in _usedTables.Select(table => table * TableEntries))
        {
            var entries = new ulong[Math.Min(TableEntries, clusters - first)];
            for (var index = 0; index < entries.Length; index++)
                entries[index] = _isUsed[(first + index) / perBlob] ? OffsetOf(next++) | Copied : 0;
            yield return Table(entries);
        }
    }
}
