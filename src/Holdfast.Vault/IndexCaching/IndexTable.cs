using System.Runtime.InteropServices;
using Holdfast.Vault.Backends;
using Holdfast.Vault.Blobs;
using Holdfast.Vault.Crypto;
using Microsoft.Win32.SafeHandles;

namespace Holdfast.Vault.IndexCaching;

/// <summary>An immutable file with the entries of several index files, sorted by ID. Not thread safe.</summary>
/// <remarks>Each read is authenticated, and throws <see cref="IOException"/> for damage (README.md).</remarks>
internal sealed class IndexTable : IDisposable
{
    public const string Extension = ".table";
    public const long Magic = 0x3130_5844_4E49_4648; // "HFINDX01"
    public const int PageEntries = 32;
    public const int PageBytes = sizeof(long) + (PageEntries * IndexEntry.Bytes);
    public const int SealedPageBytes = PageBytes + Sealer.Overhead;

    private const int MaxTrailerBytes = 256 << 20;

    private readonly SafeFileHandle _file;
    private readonly MasterKey _key;
    private readonly long _salt;
    private readonly ulong[] _firstKeys;
    private readonly VaultFileEntry[] _files;
    private readonly bool[] _isLive;
    private readonly byte[] _box = new byte[SealedPageBytes];
    private readonly byte[] _page = new byte[PageBytes];
    private int _loadedPage = -1;

    private IndexTable(string path, SafeFileHandle file, MasterKey key)
    {
        (Path, _file, _key) = (path, file, key);
        using var trailer = new BinaryReader(new MemoryStream(ReadTrailer()));
        if (trailer.ReadInt64() != Magic)
            throw Damaged();
        (_salt, Count) = (trailer.ReadInt64(), trailer.ReadInt64());
        _files = new VaultFileEntry[trailer.ReadInt32()];
        for (var number = 0; number < _files.Length; number++)
            _files[number] = new(new(VaultFileKind.Index, trailer.ReadString()), trailer.ReadInt64());
        _isLive = new bool[_files.Length];
        _firstKeys = new ulong[(Count + PageEntries - 1) / PageEntries];
        trailer.BaseStream.ReadExactly(MemoryMarshal.AsBytes(_firstKeys.AsSpan()));
    }

    public string Path { get; }

    /// <summary>Gets the number of entries, with those of index files that are gone.</summary>
    public long Count { get; }

    /// <summary>Gets the index files that it answers for.</summary>
    public IEnumerable<VaultFileEntry> LiveFiles => _files.Where((_, number) => _isLive[number]);

    /// <summary>Gets whether more than a quarter of it is of index files that it does not answer for.</summary>
    public bool IsWasteful => LiveFiles.Sum(file => file.Length) * 4 < _files.Sum(file => file.Length) * 3;

    public static IndexTable Open(string path, MasterKey key)
    {
        var file = File.OpenHandle(path, share: FileShare.ReadWrite | FileShare.Delete);
        try
        {
            return new(path, file, key);
        }
        catch
        {
            file.Dispose();
            throw;
        }
    }

    public static Span<IndexEntry> EntriesOf(byte[] page) =>
        MemoryMarshal.Cast<byte, IndexEntry>(page.AsSpan(sizeof(long)));

    /// <summary>Takes its index files out of a listing. It ignores the entries of all others from then on.</summary>
    /// <param name="listed">The lengths of the vault's index files, by their names.</param>
    public void Claim(Dictionary<string, long> listed)
    {
        for (var number = 0; number < _files.Length; number++)
        {
            var (name, length) = (_files[number].File.Name, _files[number].Length);
            _isLive[number] = listed.TryGetValue(name, out var found) && found == length && listed.Remove(name);
        }
    }

    /// <summary>Adds every location of a blob to a list.</summary>
    public void Find(BlobKind kind, BlobId id, List<PackedBlob> found)
    {
        // Entries with one prefix can begin in the page before the first that starts with it.
        var page = _firstKeys.AsSpan().BinarySearch(id.Prefix);
        page = page < 0 ? Math.Max(0, ~page - 1) : page;
        while (page > 0 && _firstKeys[page] == id.Prefix)
            page--;
        for (; page < _firstKeys.Length && _firstKeys[page] <= id.Prefix; page++)
        {
            foreach (ref readonly var entry in ReadPage(page))
            {
                if (entry.Id == id && entry.Kind == kind && _isLive[entry.File])
                    found.Add(entry.ToBlob());
            }
        }
    }

    /// <summary>Returns the entries of <see cref="LiveFiles"/> in order, with those files numbered anew.</summary>
    public IEnumerable<IndexEntry> ReadLive(int firstFile)
    {
        var numbers = Array.ConvertAll(_isLive, isLive => isLive ? firstFile++ : -1);
        for (var at = 0L; at < Count; at++)
        {
            var entry = ReadPage((int)(at / PageEntries))[(int)(at % PageEntries)];
            if (numbers[entry.File] >= 0)
                yield return entry.InFile(numbers[entry.File]);
        }
    }

    public void Dispose() => _file.Dispose();

    private Span<IndexEntry> ReadPage(int number)
    {
        if (_loadedPage != number)
        {
            _loadedPage = -1;
            Read(_box, (long)number * SealedPageBytes);
            if (!_key.TryOpen(_box, _page) || BitConverter.ToInt64(_page) != (_salt ^ number))
                throw Damaged();
            _loadedPage = number;
        }

        return EntriesOf(_page)[..(int)Math.Min(PageEntries, Count - ((long)number * PageEntries))];
    }

    private byte[] ReadTrailer()
    {
        Span<byte> last = stackalloc byte[sizeof(int)];
        var end = RandomAccess.GetLength(_file) - last.Length;
        Read(last, end);
        var length = BitConverter.ToUInt32(last);
        var box = length <= Math.Min(end, MaxTrailerBytes) ? new byte[length] : throw Damaged();
        Read(box, end - length);
        return _key.Open(box) ?? throw Damaged();
    }

    private void Read(Span<byte> buffer, long offset)
    {
        if (offset < 0 || RandomAccess.Read(_file, buffer, offset) != buffer.Length)
            throw Damaged();
    }

    // The next process then builds it again.
    private IOException Damaged()
    {
        IndexCache.Try(() => File.Delete(Path));
        return new($"The index cache {Path} is damaged.");
    }
}
