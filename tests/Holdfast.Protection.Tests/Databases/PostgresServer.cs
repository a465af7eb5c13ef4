using System.Diagnostics;

namespace Holdfast.Protection.Tests.Databases;

/// <summary>A real server on a socket in a folder of its own, as the user postgres. Ended by its process, and gone when disposed.</summary>
internal sealed class PostgresServer : IDisposable
{
    public static readonly string Programs = Directory.EnumerateDirectories("/usr/lib/postgresql").Order(StringComparer.Ordinal).Last() + "/bin";

    private readonly string _folder;
    private readonly string[] _settings;
    private TestProcess? _server;

    private PostgresServer(string folder, string data, params string[] settings) => (_folder, Data, _settings) = (folder, data, settings);

    public string Data { get; }

    public string Spool => Path.Combine(_folder, "spool");

    public string Socket => Path.Combine(_folder, "socket");

    /// <summary>A new database that archives into the spool.</summary>
    public static PostgresServer Create()
    {
        var folder = MakeFolder("holdfast-pg-test-");
        var server = new PostgresServer(folder, Path.Combine(folder, "data"));
        Directory.CreateDirectory(server.Data);
        Own(server.Data);
        RunAsOwner($"{Programs}/initdb", "-D", server.Data, "-U", "postgres", "-A", "trust", "-N", "--locale=C", "-E", "UTF8", "--wal-segsize=1");
        server.Start();
        return server;
    }

    /// <summary>A server on restored files, which then are its own.</summary>
    public static PostgresServer On(string data, params string[] settings)
    {
        var server = new PostgresServer(MakeFolder("holdfast-pg-test-"), data, settings);
        server.Start();
        return server;
    }

    public void Start()
    {
        foreach (var folder in (string[])[Spool, Socket])
        {
            Directory.CreateDirectory(folder);
            Own(folder);
        }

        var archive = $"test ! -f {Spool}/%f && cp -p %p {Spool}/.%f && mv {Spool}/.%f {Spool}/%f";
        _server = TestProcess.Start(new ProcessStartInfo("setpriv", [
            "--reuid=postgres", "--regid=postgres", "--init-groups", $"{Programs}/postgres", "-D", Data, "-k", Socket, "-c", "listen_addresses=", "-c", "fsync=off", "-c", "archive_mode=on",
            "-c", "archive_command=" + archive, "-c", "wal_level=replica", "-c", "logging_collector=off", "-c", "log_destination=stderr", .. _settings.SelectMany(setting => (string[])["-c", setting])]) { WorkingDirectory = "/" });
        try
        {
            // Recovery that has not ended counts as not ready for writing.
            Wait.Until(() => _server.HasExited || TryAsk("select pg_is_in_recovery()") == "f", "PostgreSQL");
            if (_server.HasExited) throw new InvalidOperationException("The server did not start: " + _server.WaitForExit().Errors);
        }
        catch (Exception failure)
        {
            Dispose();
            if (failure is TimeoutException) throw new TimeoutException("The server did not start: " + _server.Errors, failure);
            throw;
        }
    }

    public void Stop()
    {
        if (_server is not { HasExited: false }) return;
        _server.Signal(ProcessSignal.Interrupt);
        _server.WaitForExit();
    }

    public string Ask(string statement, string database = "postgres")
    {
        var (exit, output, error) = Psql(database, statement);
        return exit == 0 ? output.Trim() : throw new InvalidOperationException(error);
    }

    /// <summary>Ends the segment and returns when it is in the spool.</summary>
    public void Archive()
    {
        var name = Ask("select pg_walfile_name(pg_switch_wal())");
        Ask($"do $$ begin while not exists (select from pg_stat_archiver where last_archived_wal >= '{name}') loop perform pg_sleep(0.02); perform pg_stat_clear_snapshot(); end loop; end $$");
    }

    /// <summary>The process of the one psql that is connected here.</summary>
    public string ClientId() => Path.GetFileName(Directory.EnumerateDirectories("/proc").Single(process =>
    {
        try
        {
            var command = File.ReadAllText(process + "/cmdline");
            return command.StartsWith(Programs + "/psql", StringComparison.Ordinal) && command.Contains(Socket, StringComparison.Ordinal);
        }
        catch (IOException)
        {
            return false; // No process, or gone.
        }
    }));

    public void Dispose()
    {
        Stop();
        _server?.Dispose();
        Directory.Delete(_folder, recursive: true);
        if (Directory.Exists(Data)) Directory.Delete(Data, recursive: true);
    }

    public static string MakeFolder(string prefix)
    {
        var folder = Directory.CreateTempSubdirectory(prefix).FullName;
        Run("chmod", "755", folder);
        return folder;
    }

    public static string Run(string program, params string[] arguments)
    {
        var (exit, output, error) = TryRun(program, arguments);
        return exit == 0 ? output : throw new InvalidOperationException($"{program} {string.Join(' ', arguments)}: {error}");
    }

    private static void Own(string folder)
    {
        Run("chown", "postgres:postgres", folder);
        Run("chmod", "700", folder);
    }

    private static string RunAsOwner(string program, params string[] arguments) => Run("setpriv", ["--reuid=postgres", "--regid=postgres", "--init-groups", program, .. arguments]);

    private static ProcessResult TryRun(string program, params string[] arguments) => TestProcess.Run(new ProcessStartInfo(program, arguments) { WorkingDirectory = "/" });

    private string? TryAsk(string statement) => Psql("postgres", statement) is (0, var output, _) ? output.Trim() : null;

    private ProcessResult Psql(string database, string statement) =>
        TryRun($"{Programs}/psql", "-X", "-q", "-A", "-t", "-w", "-v", "ON_ERROR_STOP=1", "-h", Socket, "-U", "postgres", "-d", database, "-c", statement);
}
