using Holdfast.Linux.Native;
using Holdfast.Protection.Scanning;

namespace Holdfast.Protection.Databases.Binlogs;

/// <summary>A running MariaDB or MySQL server that is confirmed to own the named data directory.</summary>
internal sealed class LiveServer
{
    private readonly BinlogEngine _engine;
    private readonly Dictionary<string, string> _variables = new(StringComparer.OrdinalIgnoreCase);

    private LiveServer(BinlogEngine engine, SqlClient client, string data) =>
        (_engine, Client, Data) = (engine, client, data);

    public SqlClient Client { get; }

    /// <summary>Gets the data directory, as this process sees it.</summary>
    public string Data { get; }

    public string Version => this["version"].Split('-')[0];

    /// <summary>Gets why the binary log is of no use for recovery; null if it is usable.</summary>
    public string? LogProblem =>
        this["log_bin"] != "ON" ? "log_bin is off"
        : this["encrypt_binlog"] == "ON" || this["binlog_encryption"] == "ON" ? "it is encrypted"
        : this["binlog_storage_engine"] != "" ? "binlog_storage_engine is set"
        : IsReplica && !LogsReplicatedChanges ? "the server is a replica, and log_slave_updates is off"
        : null;

    public BinlogSettings LogSettings =>
        new(
            Path.GetRelativePath(this["datadir"], this["log_bin_basename"]) is var relative
            && !relative.StartsWith("../", StringComparison.Ordinal)
                ? relative
                : Client.Site.HostPath(this["log_bin_basename"]),
            this["sync_binlog"] == "1" && this["innodb_flush_log_at_trx_commit"] is "1" or "3"
        );

    /// <summary>Gets whether the last position came with binlog-do-db or binlog-ignore-db.</summary>
    public bool IsLogFiltered { get; private set; }

    private bool IsReplica { get; set; }

    private bool LogsReplicatedChanges => this["log_slave_updates"] == "ON" || this["log_replica_updates"] == "ON";

    /// <summary>Gets a global variable; empty if the server does not have it.</summary>
    public string this[string variable] => _variables.GetValueOrDefault(variable, "");

    /// <exception cref="HoldfastException">
    /// <c>database.unreachable</c>, <c>database.wrong-*</c>, <c>database.is-copy</c>.
    /// </exception>
    public static async Task<LiveServer> ConnectAsync(BinlogEngine engine, CancellationToken cancellationToken)
    {
        var options = engine.Options;
        var data = RealPath.Of(options.RequireDataFolder());
        _ = FileOwner.Of(data); // Reports a missing directory.
        RestoreMarkers.RefuseCopy(data, options.Name);
        // As this process, because the socket authenticates root.
        var site = DatabaseSite.OfServer(data, FileOwner.Self);
        // A container's programs inherit nothing.
        site = site with
        {
            Variables = site.Variables.Add("MYSQL_PWD", Environment.GetEnvironmentVariable("MYSQL_PWD")),
        };
        var client = new SqlClient(options.Name, site, engine.PathOf(engine.Programs.Client), LoginOf(options, data));
        var server = new LiveServer(engine, client, data);
        var (rows, error) = await client.TryQueryAsync("show global variables", cancellationToken);
        foreach (var row in rows ?? throw DatabaseErrors.Unreachable(options.Name, error))
            server._variables[row[0]] = row[^1];
        server.RequireExpected();
        if (server["log_bin"] == "ON" && !server.LogsReplicatedChanges)
            server.IsReplica =
                server["wsrep_on"] == "ON"
                || (await client.QueryAsync(engine.ReplicaQuery, cancellationToken)).Count > 0;
        return server;
    }

    public bool Has(string variable) => _variables.ContainsKey(variable);

    /// <summary>The end of the last transaction in the binary log.</summary>
    /// <exception cref="HoldfastException"><c>database.incomplete</c></exception>
    public async Task<BinlogPosition> ReadPositionAsync(CancellationToken cancellationToken)
    {
        var rows = await Client.QueryAsync(_engine.PositionQuery(Version), cancellationToken);
        var directory = Path.GetDirectoryName(Path.Combine(Data, LogSettings.BaseName))!;
        Client.Site.RequireInside(directory);
        try
        {
            if (
                rows is not [[var name, var at, var only, var ignored, ..]]
                || BinlogPosition.ParseOffset(at) is not { } offset
                || BinlogFile.TryOpen(Path.Combine(directory, name), ServerIdentity.OriginOf(Data)) is not { } file
            )
                throw new IOException("The server's current file is missing or damaged.");
            IsLogFiltered = only != "" || ignored != "";
            return file.At(offset);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            throw new HoldfastException(
                ErrorKind.Unavailable,
                "database.incomplete",
                $"The binary log in '{directory}' cannot be read: {error.Message}",
                "Check the files, and run the backup as root or as the server's account.",
                error
            );
        }
    }

    private static List<string> LoginOf(DatabaseOptions options, string data)
    {
        var file = options.OptionFile;
        // The host and the protocol keep an option file or MYSQL_HOST from leading to another machine.
        List<string> login =
        [
            file is null ? "--no-defaults" : "--defaults-file=" + Path.GetFullPath(file),
            "--host=localhost",
            "--protocol=socket",
        ];
        if ((options.Socket ?? ServerSocket.Find(data) ?? (file is null ? ServerSocket.Default : null)) is { } socket)
            login.Add("--socket=" + Path.GetFullPath(socket));
        if ((options.User ?? (file is null ? "root" : null)) is { } user)
            login.Add("--user=" + user);
        return login;
    }

    private static (ulong Device, ulong Inode)? IdentityOf(string path)
    {
        try
        {
            var stat = FileStat.Of(LinuxPath.Of(path), follow: true);
            return (stat.Device, stat.Inode);
        }
        catch (LinuxError)
        {
            return null;
        }
    }

    // Both mariadb-backup and CLONE copy the server at the socket, whichever directory was named.
    private void RequireExpected()
    {
        if (
            Client.Site.TryHostPath(this["datadir"]) is not { } path
            || IdentityOf(path) is not { } owned
            || owned != IdentityOf(Data)
        )
            throw new HoldfastException(
                ErrorKind.Conflict,
                "database.wrong-server",
                $"The server at '{this["socket"]}' has the data directory '{this["datadir"]}', not '{Data}'.",
                "Start the server of that directory, or set its socket with --socket or the key socket."
            );
        // A server in a container may report the same paths as one on the host, and mean other files.
        if (
            Client.Site.Container is null
            && _engine.Options.Socket is { } named
            && this["socket"] is ['/', ..] own
            && IdentityOf(named) != IdentityOf(own)
        )
            throw new HoldfastException(
                ErrorKind.Conflict,
                "database.wrong-server",
                $"'{named}' is not the socket of the server of '{Data}'. It leads to a container or a proxy.",
                "Omit the socket, and name the data directory by its path on the host."
            );
        // The variable version can be overridden, but only MySQL has a server UUID.
        var found = this["server_uuid"] == "" ? MariaDb.MariaDbEngine.EngineName : MySql.MySqlEngine.EngineName;
        if (found != _engine.Name)
            throw new HoldfastException(
                ErrorKind.Invalid,
                "database.wrong-engine",
                $"The server of '{Data}' is {found} {Version}, not {_engine.Name}.",
                $"Set --engine or the key engine to {found}."
            );
    }
}
