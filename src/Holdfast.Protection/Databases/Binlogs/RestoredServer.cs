using System.Collections.Immutable;
using System.Security.Cryptography;

namespace Holdfast.Protection.Databases.Binlogs;

/// <summary>A MariaDB or MySQL server on restored files, in a sandbox with a private socket.</summary>
internal sealed class RestoredServer(BinlogEngine engine, TemporaryServer server, SqlClient client, string reached)
    : ITemporaryInstance
{
    /// <summary>The option file that a restore writes into the data directory.</summary>
    public const string OptionFile = "holdfast.cnf";

    private const string LargestPacket = "--max-allowed-packet=1G";
    private const string PluginLoadedTwice = "MY-013180"; // Harmless, and usual for the clone plugin.
    private const string Account = "holdfast_temporary";

    private const string RemoteAccess = $"""
        select engine from information_schema.engines
        where engine in ({ReplayRisks.RemoteEngines}) and support in ('YES', 'DEFAULT')
        union all select name from mysql.func
        """;

    // The dump programs write only the definition of such a table.
    private const string WithoutOwnRows = $"""
        select table_name, engine from information_schema.tables
        where engine in ('MRG_MyISAM', {ReplayRisks.RemoteEngines}) and table_schema =
        """;

    private const string Versioning = """
        select table_name, exists (
            select 1 from information_schema.columns c
            where (c.table_schema, c.table_name) = (t.table_schema, t.table_name)
            and generation_expression = 'ROW START' and data_type = 'bigint')
        from information_schema.tables t where table_type = 'SYSTEM VERSIONED' and table_schema =
        """;

    private static readonly TimeSpan StartLimit = TimeSpan.FromHours(1);

    public string ReachedPoint => reached;

    public SqlClient Client => client;

    /// <summary>The first arguments of every server that runs on the restored files.</summary>
    public static string[] Arguments(string data, FileOwner owner) =>
        [
            "--defaults-file=" + Path.Combine(data, OptionFile),
            "--datadir=" + data,
            .. owner.User == 0 ? ["--user=root"] : (string[])[],
        ];

    /// <param name="replay">The directory with the data and the relay logs, and the options to apply them.</param>
    /// <exception cref="HoldfastException"><c>database.recovery-failed</c>, <c>database.not-isolated</c></exception>
    public static async Task<RestoredServer> StartAsync(
        BinlogEngine engine,
        RestoredDatabase restored,
        (string Directory, string[] Options)? replay,
        CancellationToken token
    )
    {
        var data = restored.Folder;
        var (owner, name, time) = (FileOwner.Of(data), engine.Options.Name, engine.Options.Time);
        var sandbox = await ServerSandbox.TryCreateAsync(engine.Options.Unshare, token);
        // Without grant tables, a server hides its events and refuses GRANT. The prefix satisfies password validators.
        var password = "AAAaaa---" + RandomNumberGenerator.GetHexString(40);
        var server = TemporaryServer.Start($"holdfast-{engine.Name}-", owner, Start);
        DatabaseSite site = owner;
        var socket = server.Folder + "/socket";
        var client = new SqlClient(
            name,
            site with
            {
                Variables = site.Variables.Add("MYSQL_PWD", password),
            },
            engine.PathOf(engine.Programs.Client),
            ["--no-defaults", "--host=localhost", "--protocol=socket", "--socket=" + socket, "--user=" + Account]
        );
        await server.UntilReadyAsync(AnswersAsync, StartLimit, time, lines => NotStarted(CauseIn(lines)), token);
        if (
            sandbox is null
            && replay is not null
            && await client.TryQueryAsync(RemoteAccess, token) is not ([], _) and var found
        )
        {
            await server.DisposeAsync();
            throw NotIsolated(name, found.Rows?[0][0] ?? found.Error);
        }

        return new(engine, server, client, restored.ReachedPoint ?? "");

        GuardedServer Start(string folder)
        {
            var account = $"""
                drop user if exists {Account}@localhost;
                create user {Account}@localhost identified by '{password}';
                grant all on *.* to {Account}@localhost with grant option;
                """;
            RestoreFiles.Write($"{folder}/init.sql", account + "\n", owner);
            string[] arguments =
            [
                .. Arguments(data, owner),
                .. engine.Isolation,
                .. engine.TemporaryOptions,
                .. replay?.Options ?? [],
                $"--tmpdir={replay?.Directory ?? folder}",
                $"--secure-file-priv={replay?.Directory ?? folder}",
                $"--socket={folder}/socket",
                $"--pid-file={folder}/pid",
                $"--init-file={folder}/init.sql",
                "--skip-log-bin",
                "--innodb-strict-mode=0", // The source has accepted each statement, perhaps only without it.
                "--innodb-flush-log-at-trx-commit=0",
                LargestPacket,
            ];
            var program = engine.PathOf(engine.Programs.Server);
            var zone = SourceSettings.ZoneOf(restored.Base.Facts, restored.Target.Replay);
            var confined = new DatabaseSite(owner)
            {
                Sandbox = sandbox?.For(program, [replay?.Directory ?? data, folder]),
                Variables = ImmutableDictionary<string, string?>.Empty.Add(
                    "TZ",
                    zone ?? Environment.GetEnvironmentVariable("TZ")
                ),
            };
            return GuardedServer.Start(confined, "TERM", program, arguments, time);
        }

        async Task<bool> AnswersAsync()
        {
            if (!File.Exists(socket))
                return false;
            var (rows, error) = await client.TryQueryAsync("select 1", token);
            // Numbers from 2000 are the client's. A lower one is a refusal, which waiting does not change.
            return error.Contains("ERROR 1", StringComparison.Ordinal) ? throw NotStarted(error) : rows is not null;
        }

        HoldfastException NotStarted(string cause) =>
            new(
                ErrorKind.Conflict,
                "database.recovery-failed",
                $"The temporary server for '{name}' did not start: {cause}",
                restored.Target.Replay.ServerOptions.Count > 0
                    ? "Check each --server-option."
                    : "Check that the server's version matches the backup, or choose another base with --base."
            );
    }

    /// <summary>Removes its account, and shuts it down cleanly. Only that makes the replayed commits durable.</summary>
    /// <exception cref="HoldfastException"><c>database.replay-failed</c></exception>
    public async Task StopAsync(string? statements, CancellationToken cancellationToken)
    {
        await client.QueryAsync($"{statements} drop user {Account}@localhost", cancellationToken);
        if (await server.StopAsync(cancellationToken) is not 0 and var exit)
            throw new HoldfastException(
                ErrorKind.Conflict,
                "database.replay-failed",
                $"The temporary server for '{client.Name}' did not shut down cleanly: it exited with {exit}.",
                "Nothing was restored. Check the free space and retry."
            );
    }

    public async Task<IReadOnlyList<string>> DumpAsync(DatabaseDumpRequest request, CancellationToken cancellationToken)
    {
        if (!request.AsText)
            throw new HoldfastException(
                ErrorKind.Invalid,
                "database.format-unsupported",
                "MariaDB and MySQL dumps are always SQL text.",
                "Omit --custom."
            );
        var rowless = await client.QueryAsync(WithoutOwnRows + SqlClient.Literal(request.Database), cancellationToken);
        if (rowless.FirstOrDefault(row => request.Tables.Contains(row[0])) is [var table, var kind])
            throw new HoldfastException(
                ErrorKind.Conflict,
                "database.dump-failed",
                $"The dump would lack the rows of {table}, because a {kind} table keeps them in other tables.",
                "Dump those tables, or the whole database."
            );
        var versioning = await client.QueryAsync(Versioning + SqlClient.Literal(request.Database), cancellationToken);
        var clocks = versioning.Where(row => request.Tables.Count == 0 || request.Tables.Contains(row[0])).ToList();
        var byTransaction = clocks.Where(row => row[1] != "0").Select(row => row[0]).ToList();
        string[] arguments =
        [
            .. client.Login,
            .. engine.DumpOptions,
            // The program refuses a history that is kept by transaction ID.
            .. clocks.Count > 0 && byTransaction.Count == 0 ? ["--loose-dump-history"] : (string[])[],
            "--single-transaction",
            "--triggers",
            "--hex-blob",
            LargestPacket,
            .. request.Tables.Count == 0 ? ["--routines", "--events"] : (string[])[],
            "--",
            request.Database,
            .. request.Tables,
        ];
        await DatabaseProgram.WriteAsync(
            client.Site,
            engine.PathOf(engine.Programs.Dump),
            arguments,
            request.Output,
            "database.dump-failed",
            cancellationToken
        );
        if (byTransaction.Count == 0)
            return [];
        return
        [
            $"The dump has only the current rows of {string.Join(", ", clocks.Select(row => row[0]))}, because "
                + $"MariaDB cannot dump a history by transaction ID ({string.Join(", ", byTransaction)}). For the "
                + "history, dump the other tables with --table, or use 'holdfast database restore'.",
        ];
    }

    public async Task<IReadOnlyList<DatabaseCheck>> CheckAsync(CancellationToken cancellationToken)
    {
        var program = engine.Programs.Check;
        var (exit, output, error) = await DatabaseProgram.TryAsync(
            client.Site,
            engine.PathOf(program),
            [.. client.Login, "--all-databases", "--check", "--extended"],
            cancellationToken
        );
        // It exits with 0 even if a table is damaged.
        var lines = output.Split('\n', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries);
        var bad = Array.FindAll(lines, line =>
            line.StartsWith("error", StringComparison.OrdinalIgnoreCase)
            || line.EndsWith("Corrupt", StringComparison.Ordinal)
        );
        var isGood = exit == 0 && bad.Length == 0 && lines.Length > 0;
        var finding = isGood
            ? $"{lines.Count(line => line.EndsWith("OK", StringComparison.Ordinal))} tables"
            : DatabaseProgram.LastLines(string.Join('\n', bad), error, output);
        var skipped = lines
            .Zip(lines.Skip(1))
            .Where(pair => pair.Second.Contains("doesn't support check", StringComparison.Ordinal))
            .Select(pair =>
                DatabaseCheck.Skipped($"{program}: {pair.First}", "its storage engine does not support checks")
            );
        return [new($"{program}: every table and its indexes", isGood, finding), .. skipped];
    }

    public ValueTask DisposeAsync() => server.DisposeAsync();

    private static string CauseIn(IReadOnlyList<string>? lines) =>
        lines is null
            ? $"timed out after {StartLimit}"
            : lines.FirstOrDefault(line =>
                line.Contains("[ERROR]", StringComparison.Ordinal)
                && !line.Contains(PluginLoadedTwice, StringComparison.Ordinal)
            ) ?? DatabaseProgram.LastLines(string.Join('\n', lines));

    private static HoldfastException NotIsolated(string name, string feature) =>
        new(
            ErrorKind.Unavailable,
            "database.not-isolated",
            $"The replay of '{name}' could change other servers through {feature}, because this account cannot "
                + "create namespaces to isolate it.",
            "Run it as root outside a container, or allow user namespaces."
        );
}
