using System.Security.Cryptography;

namespace Holdfast.Protection.Databases.Binlogs;

/// <summary>A MariaDB or MySQL server on restored files, with a private socket and no network.</summary>
internal sealed class RestoredServer(BinlogEngine engine, TemporaryServer server, SqlClient client, string reached)
    : ITemporaryInstance
{
    /// <summary>The option file that a restore writes into the data directory.</summary>
    public const string OptionFile = "holdfast.cnf";

    private const string LargestPacket = "--max-allowed-packet=1G";
    private const string PluginLoadedTwice = "MY-013180"; // Harmless, and usual for the clone plugin.
    private const int LongestCause = 600;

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

    /// <exception cref="HoldfastException"><c>database.recovery-failed</c></exception>
    public static async Task<RestoredServer> StartAsync(
        BinlogEngine engine,
        string data,
        string reached,
        CancellationToken token
    )
    {
        var (owner, name, time) = (FileOwner.Of(data), engine.Options.Name, engine.Options.Time);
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
            [
                "--no-defaults",
                "--host=localhost",
                "--protocol=socket",
                "--socket=" + socket,
                "--user=" + engine.TemporaryUser,
            ]
        );
        await server.UntilReadyAsync(AnswersAsync, StartLimit, time, lines => NotStarted(CauseIn(lines)), token);
        return new(engine, server, client, reached);

        GuardedServer Start(string folder)
        {
            RestoreFiles.Write($"{folder}/init.sql", engine.CreateAccount(password) + "\n", owner);
            string[] arguments =
            [
                .. Arguments(data, owner),
                .. engine.Isolation,
                .. engine.TemporaryOptions,
                $"--socket={folder}/socket",
                $"--pid-file={folder}/pid",
                $"--init-file={folder}/init.sql",
                "--skip-log-bin",
                "--local-infile=1",
                "--innodb-flush-log-at-trx-commit=0",
                LargestPacket,
            ];
            return GuardedServer.Start(owner, "TERM", engine.PathOf(engine.Programs.Server), arguments, time);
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
                "Check that the server's version matches the backup, or choose another base with --base."
            );
    }

    /// <summary>Replays the files in one session, so that temporary tables last from one to the next.</summary>
    /// <exception cref="HoldfastException"><c>database.replay-failed</c></exception>
    public async Task ReplayAsync(List<string> files, long offset, CancellationToken token)
    {
        string[] arguments =
        [
            "--no-defaults",
            .. engine.BinlogOptions,
            "--verify-binlog-checksum",
            "--local-load=" + Path.GetDirectoryName(files[0]),
            $"--start-position={offset}",
            .. files,
        ];
        using var decoder = DatabaseProgram.Start(client.Site, engine.PathOf(engine.Programs.Binlog), arguments);
        var decoderError = decoder.StandardError.ReadToEndAsync(token);
        var (exit, error) = await DatabaseProgram.FeedAsync(
            client.Site,
            client.Program,
            [
                .. client.Login,
                "--binary-mode",
                engine.CommentsOption,
                "--local-infile=1",
                "--skip-reconnect",
                LargestPacket,
            ],
            input => decoder.StandardOutput.BaseStream.CopyToAsync(input, token),
            token
        );
        if (exit != 0)
            throw ReplayFailed(error);
        await decoder.WaitForExitAsync(token);
        if (decoder.ExitCode != 0)
            throw ReplayFailed(DatabaseProgram.LastLines(await decoderError));
    }

    /// <summary>Shuts it down cleanly. Only that makes the replayed commits durable.</summary>
    /// <exception cref="HoldfastException"><c>database.replay-failed</c></exception>
    public async Task StopAsync(CancellationToken cancellationToken)
    {
        if (await server.StopAsync(cancellationToken) is not 0 and var exit)
            throw ReplayFailed($"the temporary server exited with {exit}.");
    }

    public Task DumpAsync(DatabaseDumpRequest request, CancellationToken cancellationToken)
    {
        if (!request.AsText)
            throw new HoldfastException(
                ErrorKind.Invalid,
                "database.format-unsupported",
                "MariaDB and MySQL dumps are always SQL text.",
                "Omit --custom."
            );
        string[] arguments =
        [
            .. client.Login,
            .. engine.DumpOptions,
            "--single-transaction",
            "--routines",
            "--triggers",
            "--hex-blob",
            LargestPacket,
            request.Tables.Count == 0 ? "--events" : "--skip-events",
            "--",
            request.Database,
            .. request.Tables,
        ];
        return DatabaseProgram.WriteAsync(
            client.Site,
            engine.PathOf(engine.Programs.Dump),
            arguments,
            request.Output,
            "database.dump-failed",
            cancellationToken
        );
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

    // The client prints the failed statement, which can be very long, before its error.
    private HoldfastException ReplayFailed(string cause) =>
        new(
            ErrorKind.Conflict,
            "database.replay-failed",
            $"The binary log of '{client.Name}' could not be replayed: "
                + cause[^Math.Min(cause.Length, LongestCause)..],
            "Nothing was restored. Choose an earlier target, or a base backup from after that statement."
        );
}
