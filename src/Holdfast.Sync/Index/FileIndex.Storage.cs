using System.Buffers.Binary;
using System.Text;
using Holdfast.Linux.Native;
using Holdfast.Protection.Scanning;
using Holdfast.Sync.Endpoints;
using Holdfast.Sync.Model;
using Holdfast.Sync.Scanning;

namespace Holdfast.Sync.Index;

internal sealed partial class FileIndex : IDisposable
{
    public const string FileName = "index.db";
    public const string LogName = FileName + "-wal";
    public const int Format = 1;

    // Exclusive locking needs no shared memory, which network file systems lack.
    private const string Settings = """
        PRAGMA journal_mode = WAL; PRAGMA synchronous = NORMAL; PRAGMA cache_size = -12000;
        PRAGMA wal_autocheckpoint = 4000; PRAGMA journal_size_limit = 33554432; PRAGMA temp_store = MEMORY;
        """;

    private const string Schema = """
        BEGIN;
        CREATE TABLE state (key BLOB PRIMARY KEY, value BLOB NOT NULL);
        CREATE TABLE entries (
            path BLOB PRIMARY KEY, sequence INTEGER, size INTEGER, hash INTEGER, file INTEGER, flagged INTEGER,
            data BLOB NOT NULL) WITHOUT ROWID;
        CREATE INDEX by_sequence ON entries (sequence);
        CREATE INDEX by_content ON entries (size, hash) WHERE size >= 0;
        CREATE INDEX by_file ON entries (file) WHERE file != 0;
        CREATE INDEX by_flag ON entries (flagged) WHERE flagged = 1;
        PRAGMA user_version = 1;
        """;

    private readonly Database _database;
    private readonly Descriptor? _log;
    private readonly long _home;

    /// <summary>Opens or creates the index in a directory that the caller has locked.</summary>
    /// <param name="home">
    /// Identifies the directory. An index that was created in another one is a copy, and is reset.
    /// </param>
    /// <exception cref="IndexException">It is damaged or cannot be written.</exception>
    public FileIndex(Descriptor directory, string name, long home)
    {
        (_writer, _reader, _home) = (new(_buffer), new(_buffer), home);
        _database = new($"{Location.ProcPath(directory)}/{FileName}");
        try
        {
            _database.Execute("PRAGMA locking_mode = EXCLUSIVE");
            var format = ReadFormat();
            if (format > Format)
                throw EndpointErrors.NewerFormat($"The sync index in {name}", format, Format);
            _database.Execute(format == 0 ? Settings + Schema : Settings);
            WasCopied = format != 0 && GetNumber("home") != home;
            if (format == 0 || WasCopied)
                Reset();
            else
                Load();

            // A killed process may have committed numbers that are not durable yet.
            _log = new Location(directory, LogName).Open(LibC.ReadWrite);
            Commit(durable: true);

            // PeekHome does not read the log.
            if (format == 0 || WasCopied)
                _database.Execute("PRAGMA wal_checkpoint");
            FileSync.Flush(directory);
        }
        catch
        {
            Dispose();
            throw;
        }
    }

    public bool WasCopied { get; }

    /// <summary>Reads which directory an index was created in, and writes nothing. Returns null if it cannot tell.</summary>
    public static long? PeekHome(Descriptor directory) => PeekNumber(directory, "home"u8);

    public static ReplicaId? PeekReplica(Descriptor directory) =>
        PeekNumber(directory, "replica"u8) is { } number ? new ReplicaId((ulong)number) : null;

    /// <summary>Discards the rows and cursors and takes a new replica ID.</summary>
    public void Reset()
    {
        Write("DELETE FROM entries").Run();
        Write("DELETE FROM state").Run();
        (Replica, _sequence, _files, State) = (ReplicaId.NewRandom(), 0, 0, default);
        _unknown.Clear();
        _mounts.Clear();
        SetNumber("replica", (long)Replica.Value);
        SetNumber("home", _home);
        SetNumber("sequence", 0);
        SetNumber("files", 0);
    }

    /// <summary>
    /// New sequence numbers are always made durable, so that none that a peer has seen is ever reused.
    /// </summary>
    public void Commit(bool durable = false)
    {
        var state = new IndexState(_sequence, _files);
        if (state != State)
        {
            SetNumber("sequence", _sequence);
            SetNumber("files", _files);
        }

        if (_database.InTransaction)
            _database.Prepare("COMMIT").Run();

        // This is what synchronous = FULL adds, but SQLite cannot choose it once a transaction has begun.
        if ((durable || state.Sequence != State.Sequence) && LibC.fdatasync(_log!.Number) != 0)
            throw LinuxError.Last("fdatasync");
        State = state;
    }

    /// <summary>
    /// Records the filter before a scan uses it, and returns <see cref="ReplicaInfo.FilterId"/>. A filter that comes
    /// back gets a new ID, because the one in between may have removed rows without a journal entry.
    /// </summary>
    public string UseFilter(string digest)
    {
        var id = Encoding.ASCII.GetString(GetValue("filter"));
        if (id.StartsWith(digest, StringComparison.Ordinal))
            return id;
        id = $"{digest}-{Guid.NewGuid():N}";
        SetValue("filter", Encoding.ASCII.GetBytes(id));
        RestoreExcludedRows();
        Commit();
        return id;
    }

    /// <exception cref="IndexException">The file is damaged.</exception>
    public void CheckIntegrity()
    {
        using var query = _database.Prepare("PRAGMA quick_check(1)");
        if (!query.Step() || !query.Bytes(0).SequenceEqual("ok"u8))
            throw IndexException.Damage("the integrity check failed");
    }

    public void Dispose()
    {
        _log?.Dispose();
        _database.Dispose();
        _writer.Dispose();
        _reader.Dispose();
        _buffer.Dispose();
    }

    private static long? PeekNumber(Descriptor directory, ReadOnlySpan<byte> key)
    {
        try
        {
            using var database = new Database($"{Location.ProcPath(directory)}/{FileName}", isImmutable: true);
            using var query = database.Prepare("SELECT value FROM state WHERE key = ?1").Bind(1, key);
            return query.Step() && query.Bytes(0) is { Length: sizeof(long) } value
                ? BinaryPrimitives.ReadInt64LittleEndian(value)
                : null;
        }
        catch (IndexException)
        {
            return null;
        }
    }

    private long ReadFormat()
    {
        using var query = _database.Prepare("PRAGMA user_version");
        return query.Step() ? query.Number(0) : 0;
    }

    private void Load()
    {
        Replica = new((ulong)GetNumber("replica"));
        foreach (var row in ReadRows(_database.Prepare("SELECT path, data FROM entries WHERE flagged = 1")))
            Track(null, row);
        (_sequence, _files) = (GetNumber("sequence"), GetNumber("files"));
        State = new(_sequence, _files);
    }

    private long GetNumber(string key) =>
        GetValue(key) is { Length: sizeof(long) } value
            ? BinaryPrimitives.ReadInt64LittleEndian(value)
            : throw IndexException.Damage($"the value '{key}' is missing");

    private void SetNumber(string key, long number)
    {
        Span<byte> value = stackalloc byte[sizeof(long)];
        BinaryPrimitives.WriteInt64LittleEndian(value, number);
        SetValue(key, value);
    }

    private Database.Query Write(string sql)
    {
        if (!_database.InTransaction)
            _database.Prepare("BEGIN").Run();
        return _database.Prepare(sql);
    }
}
