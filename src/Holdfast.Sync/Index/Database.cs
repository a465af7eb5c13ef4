using Holdfast.Linux.Native;
using SQLitePCL;

namespace Holdfast.Sync.Index;

/// <summary>A SQLite connection with cached statements, for one thread at a time.</summary>
/// <remarks>It uses the raw API, which binds and reads blobs without allocating.</remarks>
internal sealed class Database : IDisposable
{
    private readonly sqlite3 _connection;
    private readonly Dictionary<string, sqlite3_stmt> _statements = new(ReferenceEqualityComparer.Instance);

    /// <param name="isImmutable">Whether to read the file as it is, without a lock and without its log.</param>
    public Database(string path, bool isImmutable = false)
    {
        SqliteLibrary.Load();
        var (name, flags) = isImmutable
            ? ($"file:{path}?immutable=1", raw.SQLITE_OPEN_READONLY | raw.SQLITE_OPEN_URI)
            : (path, raw.SQLITE_OPEN_READWRITE | raw.SQLITE_OPEN_CREATE);
        var result = raw.sqlite3_open_v2(name, out _connection, flags | raw.SQLITE_OPEN_NOMUTEX, SqliteLiteralVfs.Name);
        if (result == raw.SQLITE_OK)
            return;
        var failure = Failure(result);
        _connection.Dispose();
        throw failure;
    }

    public bool InTransaction => raw.sqlite3_get_autocommit(_connection) == 0;

    public void Execute(string script) => Check(raw.sqlite3_exec(_connection, script));

    /// <param name="sql">A constant, because statements are cached by reference.</param>
    public Query Prepare(string sql)
    {
        if (!_statements.TryGetValue(sql, out var statement))
        {
            Check(raw.sqlite3_prepare_v2(_connection, sql, out statement));
            _statements.Add(sql, statement);
        }

        return new(this, statement);
    }

    /// <summary>Closes the connection, which rolls back an open transaction.</summary>
    public void Dispose()
    {
        foreach (var statement in _statements.Values)
            statement.Dispose();
        _connection.Dispose();
    }

    private void Check(int result)
    {
        if (result != raw.SQLITE_OK)
            throw Failure(result);
    }

    private IndexException Failure(int result) => new(result & 0xFF, raw.sqlite3_errmsg(_connection).utf8_to_string());

    /// <summary>One use of a prepared statement. Disposing resets it.</summary>
    internal readonly struct Query(Database database, sqlite3_stmt statement) : IDisposable
    {
        public Query Bind(int parameter, long value)
        {
            database.Check(raw.sqlite3_bind_int64(statement, parameter, value));
            return this;
        }

        public Query Bind(int parameter, ReadOnlySpan<byte> value)
        {
            database.Check(
                value.IsEmpty
                    ? raw.sqlite3_bind_zeroblob(statement, parameter, 0)
                    : raw.sqlite3_bind_blob(statement, parameter, value)
            );
            return this;
        }

        /// <summary>Returns whether there is a row.</summary>
        public bool Step() =>
            raw.sqlite3_step(statement) switch
            {
                raw.SQLITE_ROW => true,
                raw.SQLITE_DONE => false,
                var result => throw database.Failure(result),
            };

        public void Run()
        {
            using (this)
                Step();
        }

        public long Number(int column) => raw.sqlite3_column_int64(statement, column);

        /// <summary>Valid until the next step.</summary>
        public ReadOnlySpan<byte> Bytes(int column) => raw.sqlite3_column_blob(statement, column);

        public void Dispose() => raw.sqlite3_reset(statement);
    }
}
