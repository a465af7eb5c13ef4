using System.Globalization;

namespace Holdfast.Protection.Databases.Postgres;

/// <summary>A server on restored files, with a socket in a folder that only its owner enters, and no network.</summary>
internal sealed class PostgresTemporary : ITemporaryInstance
{
    private const int Port = 5432;

    private readonly PostgresOptions _options;
    private readonly string _programs;
    private readonly string _role;
    private readonly FileOwner _owner;
    private readonly TemporaryServer _server;
    private Lsn? _replayed;

    private PostgresTemporary(PostgresOptions options, string programs, string role, FileOwner owner, TemporaryServer server) =>
        (_options, _programs, _role, _owner, _server) = (options, programs, role, owner, server);

    public string ReachedPoint { get; private set; } = "";

    public static async Task<PostgresTemporary> StartAsync(PostgresOptions options, RestoredDatabase restored, CancellationToken cancellationToken)
    {
        var programs = PostgresPrograms.Find(PostgresPrograms.MajorOf(restored.Folder), options.Programs);
        var owner = FileOwner.Of(restored.Folder);
        var settings = Settings(restored);
        // Without a sandbox, the settings suffice: recovery runs no SQL, and new tablespaces have been checked.
        var sandbox = await ServerSandbox.TryCreateAsync(ServerSandbox.DefaultUnshare, cancellationToken);
        if (sandbox is not null && PreloadedLibraries.Installed(restored.Base.Facts, programs) is [_, ..] libraries)
        {
            // Their background workers would run scheduled jobs on the data.
            (settings["shared_preload_libraries"], settings["max_worker_processes"]) = (libraries, "0");
        }
        var server = TemporaryServer.Start("holdfast-pg-", owner, folder =>
        {
            WriteConfiguration(restored.Folder, folder, settings, owner);
            var program = Path.Combine(programs, "postgres");
            string[] writable = [restored.Folder, folder, .. restored.Tablespaces.Where(Directory.Exists)];
            var site = new DatabaseSite(owner) { Sandbox = sandbox?.For(program, writable) };
            string[] arguments = ["-D", restored.Folder, "-c", $"config_file={folder}/postgresql.conf"];
            // SIGINT: without waiting for clients, but cleanly.
            return GuardedServer.Start(site, "INT", program, arguments, options.Time);
        });
        var instance = new PostgresTemporary(options, programs, PostgresBase.Of(restored.Base).Role, owner, server);
        await server.UntilReadyAsync(() => instance.TryAskAsync(cancellationToken), options.RecoveryLimit, options.Time, instance.Failed, cancellationToken);
        if (restored.LastRecord is not { } last || instance._replayed > last) return instance;

        // PostgreSQL takes a damaged record for the end of the WAL and opens the database.
        await instance.DisposeAsync();
        throw instance.Failed([$"replay stopped at {instance._replayed}, but the WAL continues to {last}"]);
    }

    public async Task<IReadOnlyList<string>> DumpAsync(DatabaseDumpRequest request, CancellationToken cancellationToken)
    {
        var dump = new PostgresDump(_options.Name, _programs, _owner, new PostgresAddress(_server.Folder, Port), _role);
        await dump.RunAsync(request, cancellationToken);
        return [];
    }

    public Task<IReadOnlyList<DatabaseCheck>> CheckAsync(CancellationToken cancellationToken) =>
        new PostgresChecks(_options.Name, _programs, _owner, new PostgresAddress(_server.Folder, Port), _role).RunAsync(cancellationToken);

    public ValueTask DisposeAsync() => _server.DisposeAsync();

    /// <summary>Recovery wants some settings to be no lower than they were on the server that wrote the log.</summary>
    private static Dictionary<string, string> Settings(RestoredDatabase restored)
    {
        var settings = new Dictionary<string, string>(restored.Settings, StringComparer.Ordinal)
        {
            // The log that it reads is the copy's own; whether it is kept is decided with the folder.
            ["archive_mode"] = "off", ["fsync"] = "off", ["listen_addresses"] = "", ["unix_socket_permissions"] = "0700", ["port"] = Port.ToString(CultureInfo.InvariantCulture),
            ["autovacuum"] = "off", ["logging_collector"] = "off", ["hot_standby"] = "off", ["max_wal_size"] = "4GB", ["shared_preload_libraries"] = "", ["lc_messages"] = "C",
            ["max_logical_replication_workers"] = "0", // A subscription would consume changes that are meant for the source.
        };
        settings.Remove("recovery_end_command");
        foreach (var (limit, value) in RecoveryLimits.All.Zip(restored.Limits)) settings[limit.Name] = Math.Max(value, limit.Default).ToString(CultureInfo.InvariantCulture);
        return settings;
    }

    private static void WriteConfiguration(string folder, string socket, IReadOnlyDictionary<string, string> settings, FileOwner owner)
    {
        File.WriteAllText(Path.Combine(socket, "pg_hba.conf"), "local all all trust\n"); // Who can enter the folder is the owner.
        File.WriteAllText(Path.Combine(socket, "pg_ident.conf"), "");
        File.WriteAllText(Path.Combine(socket, "postgresql.conf"), RecoverySettings.Format([.. settings,
            new("unix_socket_directories", socket), new("hba_file", socket + "/pg_hba.conf"), new("ident_file", socket + "/pg_ident.conf"), new("external_pid_file", "")]));
        foreach (var name in (string[])["pg_hba.conf", "pg_ident.conf", "postgresql.conf"]) owner.Take(Path.Combine(socket, name));
        // It would win over what is set here: the server's own ports, libraries and folders.
        File.WriteAllText(Path.Combine(folder, "postgresql.auto.conf"), "");
    }

    private async Task<bool> TryAskAsync(CancellationToken cancellationToken)
    {
        // A connection for each question is dear; before the socket is there, there is nobody to ask.
        if (!File.Exists(Path.Combine(_server.Folder, $".s.PGSQL.{Port}"))) return false;
        var (exit, answer, _) = await DatabaseProgram.TryAsync(_owner, Path.Combine(_programs, "psql"),
            ["-X", "-q", "-A", "-t", "-w", "-h", _server.Folder, "-U", _role, "-d", PsqlSession.ConnectionString("postgres"), "-c", "select not pg_is_in_recovery(), pg_current_wal_insert_lsn(), pg_last_wal_replay_lsn(), pg_last_xact_replay_timestamp() at time zone 'UTC'"], cancellationToken);
        if (exit != 0 || answer.Split('|') is not ["t", var place, var replayed, var time]) return false;
        _replayed = Lsn.TryParse(replayed);
        time = time.Trim();
        ReachedPoint = time.Length == 0 ? place : $"{place}, {time}Z";
        return true;
    }

    private HoldfastException Failed(IReadOnlyList<string>? lastWords)
    {
        var said = lastWords is null ? $"timed out after {_options.RecoveryLimit}"
            : lastWords.Where(line => !line.Contains("the database system is", StringComparison.Ordinal))
                .FirstOrDefault(line => line.Contains("FATAL:", StringComparison.Ordinal) || line.Contains("PANIC:", StringComparison.Ordinal)) ?? lastWords.LastOrDefault() ?? "no output";
        return new(ErrorKind.Conflict, "database.recovery-failed", $"The temporary server for '{_options.Name}' did not reach the recovery target: {said}", "Choose another target or another base with --base.");
    }
}
