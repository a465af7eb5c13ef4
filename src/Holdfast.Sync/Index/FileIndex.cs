using System.Buffers.Binary;
using Holdfast.Sync.Model;
using Holdfast.Vault.Blobs;
using Holdfast.Vault.Trees;

namespace Holdfast.Sync.Index;

/// <summary>An endpoint's rows and cursors, for one thread at a time. Writes accumulate until a commit.</summary>
internal sealed partial class FileIndex
{
    // Smaller files are cheaper to send than to search for, and each row in by_content dirties a random page.
    private const long MinSearchedSize = 4096;

    private readonly MemoryStream _buffer = new();
    private readonly BinaryWriter _writer;
    private readonly BinaryReader _reader;
    private readonly Dictionary<SyncPath, SyncProblem> _unknown = [];
    private readonly HashSet<SyncPath> _mounts = [];
    private long _sequence;
    private long _files;

    public ReplicaId Replica { get; private set; }

    /// <summary>Gets the state as of the last commit.</summary>
    public IndexState State { get; private set; }

    public IReadOnlyCollection<SyncPath> Mounts => _mounts;

    public IReadOnlyCollection<SyncPath> UnknownPaths => _unknown.Keys;

    public IndexRow? Get(SyncPath path)
    {
        using var query = _database.Prepare("SELECT data FROM entries WHERE path = ?1").Bind(1, path.Bytes);
        return query.Step() ? Decode(path, query.Bytes(0)) : null;
    }

    /// <summary>Stores a row under the next sequence number.</summary>
    /// <param name="isChange">Whether this replica made the change, which advances the version.</param>
    public IndexRow Append(IndexRow? old, IndexRow row, bool isChange)
    {
        var version = isChange ? row.Entry.Version.Advance(Replica, _sequence + 1) : row.Entry.Version;
        return Put(old, row with { Entry = row.Entry with { Sequence = ++_sequence, Version = version } });
    }

    /// <summary>Stores a row with the sequence number that it has.</summary>
    public IndexRow Put(IndexRow? old, IndexRow row)
    {
        if (EarlierContents.After(old?.Entry, row.Entry) is var earlier && earlier != row.Entry.Earlier)
            row = row with { Entry = row.Entry with { Earlier = earlier } };
        var isFile = row.Kind == EntryKind.File;
        Write("INSERT OR REPLACE INTO entries VALUES (?1, ?2, ?3, ?4, ?5, ?6, ?7)")
            .Bind(1, row.Path.Bytes)
            .Bind(2, row.Entry.Sequence)
            .Bind(3, isFile && row.Entry.Size >= MinSearchedSize ? row.Entry.Size : -1)
            .Bind(4, isFile ? Prefix(row.Entry.Hash) : 0)
            .Bind(
                5,
                isFile ? row.FileId
                    : row.HasUnstoredAcl ? ~row.FileId
                    : 0
            )
            .Bind(6, row.IsMount || row.Unknown is not null ? 1 : 0)
            .Bind(7, Encode(row))
            .Run();
        Track(old, row);
        return row;
    }

    /// <summary>Reads rows beneath a directory in path order, after a path and above a sequence number.</summary>
    public List<IndexRow> Page(SyncPath directory, SyncPath after, long sequence, int limit)
    {
        // '0' follows '/'. No path is as long as the root's upper bound.
        byte[] lower = after == directory && !after.IsRoot ? [.. after.Bytes, (byte)'/'] : [.. after.Bytes];
        byte[] upper = directory.IsRoot ? [.. Enumerable.Repeat((byte)0xFF, 256)] : [.. directory.Bytes, (byte)'0'];
        const string Sql =
            "SELECT path, data FROM entries WHERE path > ?1 AND path < ?2 AND +sequence > ?3 ORDER BY path LIMIT ?4";
        return ReadRows(_database.Prepare(Sql).Bind(1, lower).Bind(2, upper).Bind(3, sequence).Bind(4, limit));
    }

    /// <summary>Lists the paths above a sequence number in path order, without reading any other row.</summary>
    public List<SyncPath> ChangedPaths(long sequence)
    {
        const string Sql = "SELECT path FROM entries INDEXED BY by_sequence WHERE sequence > ?1";
        using var query = _database.Prepare(Sql).Bind(1, sequence);
        List<SyncPath> paths = [];
        while (query.Step())
            paths.Add(DecodePath(query.Bytes(0)));
        paths.Sort();
        return paths;
    }

    /// <summary>Finds files by link group, or by size and hash from 4 KiB up.</summary>
    public IEnumerable<IndexRow> Find(FileQuery search)
    {
        const string BySize = "SELECT path, data FROM entries WHERE size >= 0 AND size = ?1 LIMIT ?2";
        const string ByHash = "SELECT path, data FROM entries WHERE size >= 0 AND size = ?1 AND hash = ?3 LIMIT ?2";
        var rows =
            search.LinkGroup != 0 ? LinksOf(search.LinkGroup, search.Hash is null ? FileQuery.MaxLimit : -1)
            : search.Hash is null ? ReadRows(_database.Prepare(BySize).Bind(1, search.Size).Bind(2, search.Limit))
            : ReadRows(
                _database.Prepare(ByHash).Bind(1, search.Size).Bind(2, search.Limit).Bind(3, Prefix(search.Hash))
            );
        return rows.Where(row =>
                row.Entry.Size == search.Size && (search.Hash is null || row.Entry.Hash == search.Hash)
            )
            .Take(search.Limit);
    }

    /// <summary>The names of one file, in path order.</summary>
    public List<IndexRow> LinksOf(long fileId, int limit = -1)
    {
        const string Sql =
            "SELECT path, data FROM entries INDEXED BY by_file WHERE file != 0 AND file = ?1 ORDER BY path LIMIT ?2";
        return ReadRows(_database.Prepare(Sql).Bind(1, fileId).Bind(2, limit));
    }

    /// <summary>Some rows of a file, or of a directory that has an unstored ACL. Directories are indexed apart.</summary>
    public List<IndexRow> NamesOf(long fileId, EntryKind kind) =>
        LinksOf(kind == EntryKind.File ? fileId : ~fileId, limit: 4);

    /// <summary>The problem of an unknown directory above the path, if there is one.</summary>
    public SyncProblem? UnknownAncestor(SyncPath path) =>
        _unknown.Count == 0
            ? null
            : path.Ancestors().Select(_unknown.GetValueOrDefault).LastOrDefault(found => found is not null);

    /// <summary>The nearest mount point above the path, or the root.</summary>
    public SyncPath VolumeOf(SyncPath path) =>
        _mounts.Count == 0 ? SyncPath.Root : path.Ancestors().FirstOrDefault(_mounts.Contains);

    /// <summary>Returns no bytes if the key is not set.</summary>
    public byte[] GetValue(string key)
    {
        using var query = _database.Prepare("SELECT value FROM state WHERE key = ?1").Bind(1, ByteText.Encode(key));
        return query.Step() ? query.Bytes(0).ToArray() : [];
    }

    public byte[] GetCursor(string peer) => GetValue("cursor " + peer);

    public void SetCursor(string peer, ReadOnlySpan<byte> cursor) => SetValue("cursor " + peer, cursor);

    public void SetValue(string key, ReadOnlySpan<byte> value) =>
        Write("INSERT OR REPLACE INTO state VALUES (?1, ?2)").Bind(1, ByteText.Encode(key)).Bind(2, value).Run();

    private static long Prefix(BlobId? hash)
    {
        Span<byte> bytes = stackalloc byte[BlobId.Length];
        hash.GetValueOrDefault().CopyTo(bytes);
        return BinaryPrimitives.ReadInt64LittleEndian(bytes);
    }

    private static int Count(IndexRow? row) => row?.Entry.Kind is EntryKind.File or EntryKind.Symlink ? 1 : 0;

    private static SyncPath DecodePath(ReadOnlySpan<byte> bytes) =>
        SyncPath.TryCreate(bytes, out var path) ? path : throw IndexException.Damage("a path is invalid");

    private void Track(IndexRow? old, IndexRow? row)
    {
        _files += Count(row) - Count(old);
        if (old?.Unknown is not null)
            _unknown.Remove(old.Path);
        if (old is { IsMount: true })
            _mounts.Remove(old.Path);
        if (row?.Unknown is not null)
            _unknown[row.Path] = row.Unknown;
        if (row is { IsMount: true })
            _mounts.Add(row.Path);
    }

    private List<IndexRow> ReadRows(Database.Query query)
    {
        using (query)
        {
            List<IndexRow> rows = [];
            while (query.Step())
                rows.Add(Decode(DecodePath(query.Bytes(0)), query.Bytes(1)));
            return rows;
        }
    }

    // Valid until the next row is encoded or decoded.
    private ReadOnlySpan<byte> Encode(IndexRow row)
    {
        _buffer.SetLength(0);
        RowCodec.Write(_writer, row);
        return _buffer.GetBuffer().AsSpan(0, (int)_buffer.Length);
    }

    private IndexRow Decode(SyncPath path, ReadOnlySpan<byte> data)
    {
        _buffer.SetLength(0);
        _buffer.Write(data);
        _buffer.Position = 0;
        try
        {
            return RowCodec.Read(_reader, path);
        }
        catch (Exception error) when (error is IOException or FormatException or ArgumentException or HoldfastException)
        {
            throw IndexException.Damage($"the row of {path} is invalid");
        }
    }
}
