using System.Diagnostics;

namespace Holdfast.Protection.Tests.Databases.Binlogs;

/// <summary>A real MariaDB or MySQL server without a network. Its socket is beside its data directory.</summary>
internal sealed class BinlogServer(string engine, string data) : IDisposable
{
    private TestProcess? _process;

    public string Data => data;

    public string Socket => data + ".sock";

    /// <summary>Gets or sets the zone that the server calls SYSTEM.</summary>
    public string Zone { get; set; } = "UTC";

    public bool IsMySql => engine == "mysql";

    private string Program => IsMySql ? $"{MySqlFactAttribute.Programs}/mysqld" : "/usr/sbin/mariadbd";

    private string Client => IsMySql ? $"{MySqlFactAttribute.Programs}/mysql" : "mariadb";

    private string[] Login => ["--no-defaults", "--socket=" + Socket, "--user=root"];

    private string[] Settings =>
        [
            "--no-defaults",
            "--user=nobody",
            "--datadir=" + data,
            "--tmpdir=" + Path.GetDirectoryName(data), // A starting server deletes every temporary table there.
            IsMySql ? "--innodb-redo-log-capacity=16M" : "--innodb-log-file-size=16M",
        ];

    public BinlogServer Initialize()
    {
        if (IsMySql)
            PostgresServer.Run(Program, [.. Settings, "--initialize-insecure"]);
        else
            PostgresServer.Run("mariadb-install-db", [.. Settings, "--skip-test-db"]);
        return this;
    }

    public BinlogServer Start(params string[] options)
    {
        string[] dialect = IsMySql ? ["--mysqlx=off", "--gtid-mode=off"] : [];
        string[] arguments =
        [
            .. Settings,
            .. dialect,
            "--socket=" + Socket,
            "--skip-networking",
            "--log-bin=binlog",
            "--binlog-format=ROW",
            "--sync-binlog=1",
            .. options,
        ];
        var start = new ProcessStartInfo(Program, arguments)
        {
            WorkingDirectory = "/",
            Environment = { ["TZ"] = Zone },
        };
        var process = _process = TestProcess.Start(start);
        Wait.Until(
            () =>
                process.HasExited
                || (File.Exists(Socket) && TestProcess.Run(Client, ArgumentsOf("select 1")).ExitCode == 0),
            engine
        );
        Assert.False(process.HasExited, $"{engine} did not start: {process.Errors}");
        return this;
    }

    public string Ask(string sql) => PostgresServer.Run(Client, ArgumentsOf(sql)).Trim();

    /// <summary>Runs statements that may fail, in one session.</summary>
    public void Try(string sql)
    {
        File.WriteAllText(data + ".sql", sql);
        TestProcess.Run("sh", ["-c", "exec \"$@\" <\"$0\"", data + ".sql", Client, .. Login, "--force", "--comments"]);
    }

    /// <summary>The data and definitions of the database shop.</summary>
    public string Dump() =>
        PostgresServer.Run(
            IsMySql ? Client + "dump" : "mariadb-dump",
            [
                .. Login,
                .. IsMySql ? ["--set-gtid-purged=OFF"] : (string[])[],
                .. (string[])
                    ["--compact", "--routines", "--events", "--skip-extended-insert", "--order-by-primary", "shop"],
            ]
        );

    public string LastGtid() =>
        IsMySql ? Ask("select regexp_replace(@@gtid_executed, ':1-', ':')") : Ask("select @@gtid_binlog_pos");

    public BinlogServer Stop(ProcessSignal signal = ProcessSignal.Terminate)
    {
        if (_process is { HasExited: false })
        {
            _process.Signal(signal);
            _process.WaitForExit();
        }

        _process?.Dispose();
        _process = null;
        return this;
    }

    public void Dispose() => Stop(ProcessSignal.Kill);

    private string[] ArgumentsOf(string sql) => [.. Login, "-BNe", sql];
}
