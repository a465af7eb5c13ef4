using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using Holdfast.Vault.Blobs;

namespace Holdfast.Vault.Indexes;

/// <summary>A multimap from blobs to places, 64 bytes and a bucket each: a vault may have many millions. Not thread safe.</summary>
/// <param name="spill">Takes the full pages after the resident ones; null to keep all in memory.</param>
internal sealed class BlobTable(SpillFile? spill = null, int residentPages = 32)
{
    // Entries lie in pages, so that growing copies nothing and leaves no holes in the large object heap.
    private const int PageBits = 14;
    private const int PageEntries = 1 << PageBits;
    private const uint TreeBit = 1u << 31;

    private readonly List<Entry[]?> _pages = []; // Null where a page is in the spill file.
    private int[] _buckets = new int[1024];
    private Entry _spilledEntry;

    public int Count { get; private set; }

    public PackedBlob this[int at]
    {
        get
        {
            ref var entry = ref At(at);
            return new((entry.PackAndKind & TreeBit) != 0 ? BlobKind.Tree : BlobKind.Data, entry.Id, default, entry.Offset, entry.Length, entry.UncompressedLength);
        }
    }

    /// <summary>Frees the spill file. The table must not be used afterwards.</summary>
    public void Discard() => spill?.Dispose();

    public int PackOf(int at) => (int)(At(at).PackAndKind & ~TreeBit);

    /// <summary>The first place of a blob, or -1; <see cref="Next"/> gives the others.</summary>
    public int Find(BlobKind kind, BlobId id) => Matching(_buckets[BucketOf(id)] - 1, kind, id);

    /// <summary>The next place of the same blob, or -1.</summary>
    public int Next(int at)
    {
        ref var entry = ref At(at);
        return Matching(entry.Next - 1, (entry.PackAndKind & TreeBit) != 0 ? BlobKind.Tree : BlobKind.Data, entry.Id);
    }

    public void Add(in PackedBlob blob, int pack)
    {
        // A table that spills accepts longer chains, because its buckets are what stays in memory.
        if (Count / (spill is not null && _pages.Count > residentPages ? 4 : 1) >= _buckets.Length) Grow();
        if (Count >> PageBits == _pages.Count) _pages.Add(SpillLastPage() ?? new Entry[PageEntries]);
        ref var bucket = ref _buckets[BucketOf(blob.Id)];
        At(Count) = new Entry
        {
            Id = blob.Id,
            PackAndKind = (uint)pack | (blob.Kind == BlobKind.Tree ? TreeBit : 0),
            Offset = blob.Offset,
            Length = blob.Length,
            UncompressedLength = blob.UncompressedLength,
            Next = bucket,
        };
        bucket = ++Count; // One more than the place, so that a new array means "none".
    }

    private int Matching(int at, BlobKind kind, BlobId id)
    {
        while (at >= 0)
        {
            ref var entry = ref At(at);
            if (entry.Id == id && (entry.PackAndKind & TreeBit) != 0 == (kind == BlobKind.Tree)) return at;
            at = entry.Next - 1;
        }

        return -1;
    }

    private void Grow()
    {
        _buckets = new int[_buckets.Length * 2];
        Entry[]? buffer = null;
        for (var number = 0; number < _pages.Count; number++)
        {
            var (page, first) = (_pages[number] ?? (buffer ??= new Entry[PageEntries]), number << PageBits);
            if (page == buffer) spill!.Read(MemoryMarshal.AsBytes(page.AsSpan()), OffsetOf(first));
            for (var i = 0; i < Math.Min(PageEntries, Count - first); i++)
            {
                ref var bucket = ref _buckets[BucketOf(page[i].Id)];
                page[i].Next = bucket;
                bucket = first + i + 1;
            }

            if (page == buffer && !TrySpill(page, number)) (_pages[number], buffer) = (page, null);
        }
    }

    /// <summary>Returns the memory of the last page if that has moved to the spill file.</summary>
    private Entry[]? SpillLastPage()
    {
        if (_pages.Count <= residentPages || _pages[^1] is not { } page || !TrySpill(page, _pages.Count - 1)) return null;
        _pages[^1] = null;
        return page;
    }

    private bool TrySpill(Entry[] page, int number) => spill?.TryWrite(MemoryMarshal.AsBytes(page.AsSpan()), OffsetOf(number << PageBits)) == true;

    private static long OffsetOf(int at) => (long)at * Unsafe.SizeOf<Entry>();

    // The ids are hashes: any bits of them will do.
    private int BucketOf(BlobId id) => id.GetHashCode() & (_buckets.Length - 1);

    // A spilled entry is a copy, valid until the next call.
    private ref Entry At(int at)
    {
        if (_pages[at >> PageBits] is { } page) return ref page[at & (PageEntries - 1)];
        spill!.Read(MemoryMarshal.AsBytes(new Span<Entry>(ref _spilledEntry)), OffsetOf(at));
        return ref _spilledEntry;
    }

    private struct Entry
    {
        public BlobId Id;
        public uint PackAndKind;
        public uint Offset;
        public uint Length;
        public uint UncompressedLength;
        public int Next;
    }
}
