namespace Holdfast.Protection.Databases.MariaDb;

/// <summary>A MariaDB server on restored files, with a socket in a folder that only its owner enters, and no network.</summary>
internal sealed class MariaDbTemporary : ITemporaryInstance
{
    // Without grant tables the server would hide its events from a dump, so it gets an account instead. Deleting
    // the row leaves the account in memory only, and so out of a dump of the mysql database.
    private const string CreateAccount = """
        create or replace user holdfast_temporary@localhost;
        grant all on *.* to holdfast_temporary@localhost;
        delete from mysql.global_priv where user = 'holdfast_temporary';

        """;

    private readonly MariaDbOptions _options;
    private readonly FileOwner _owner;
    private readonly TemporaryServer _server;

    private MariaDbTemporary(MariaDbOptions options, FileOwner owner, TemporaryServer server) => (_options, _owner, _server) = (options, owner, server);

    public string ReachedPoint => "the end of the backup";

    private string Socket => _server.Folder + "/socket";

    // Without a password: who can enter the folder is the owner.
    private string[] Login => ["--no-defaults", "--socket=" + Socket, "--user=holdfast_temporary"];

    public static async Task<MariaDbTemporary> StartAsync(MariaDbOptions options, RestoredDatabase restored, CancellationToken cancellationToken)
    {
        var owner = FileOwner.Of(restored.Folder);
        var server = TemporaryServer.Start("holdfast-mariadb-", owner, folder =>
        {
            RestoreFiles.Write($"{folder}/init.sql", CreateAccount, owner);
            return GuardedServer.Start(owner, "TERM", "mariadbd", [
                .. MariaDbConfiguration.Arguments(restored.Folder), $"--socket={folder}/socket", $"--pid-file={folder}/pid", $"--init-file={folder}/init.sql",
                "--skip-networking", "--skip-log-bin", "--skip-slave-start", "--event-scheduler=OFF", "--max-allowed-packet=1G"], options.Time);
        });
        var instance = new MariaDbTemporary(options, owner, server);
        await server.UntilReadyAsync(() => instance.AnswersAsync(cancellationToken), options.StartLimit, options.Time, instance.Failed, cancellationToken);
        return instance;
    }

    public Task DumpAsync(DatabaseDumpRequest request, CancellationToken cancellationToken) =>
        request.AsText
            ? DatabaseProgram.WriteAsync(_owner, "mariadb-dump", [.. Login, "--single-transaction", "--routines", "--triggers", "--hex-blob", "--max-allowed-packet=1G",
                request.Tables.Count == 0 ? "--events" : "--skip-events", "--", request.Database, .. request.Tables], request.Output, "database.dump-failed", cancellationToken)
            : throw new HoldfastException(ErrorKind.Invalid, "database.format-unsupported", "MariaDB dumps are always SQL text.", "Omit --custom.");

    public async Task<IReadOnlyList<DatabaseCheck>> CheckAsync(CancellationToken cancellationToken)
    {
        var (exit, output, error) = await DatabaseProgram.TryAsync(_owner, "mariadb-check", [.. Login, "--all-databases", "--check", "--extended"], cancellationToken);
        // It ends with 0 though a table is damaged; each table's line says OK, or does not.
        var lines = output.Split('\n', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries);
        var bad = lines.Where(line => line.StartsWith("error", StringComparison.OrdinalIgnoreCase) || line.EndsWith("Corrupt", StringComparison.Ordinal)).ToList();
        var good = exit == 0 && bad.Count == 0 && lines.Length > 0;
        var skipped = lines.Zip(lines.Skip(1)).Where(pair => pair.Second.Contains("doesn't support check", StringComparison.Ordinal))
            .Select(pair => DatabaseCheck.Skipped($"mariadb-check: {pair.First}", "its storage engine does not support checks"));
        return [new("mariadb-check: every table and its indexes", good, good ? $"{lines.Count(line => line.EndsWith("OK", StringComparison.Ordinal))} tables" : DatabaseProgram.LastLines(string.Join('\n', bad), error, output)), .. skipped];
    }

    public ValueTask DisposeAsync() => _server.DisposeAsync();

    private async Task<bool> AnswersAsync(CancellationToken cancellationToken) =>
        File.Exists(Socket) && (await DatabaseProgram.TryAsync(_owner, "mariadb", [.. Login, "--execute", "select 1"], cancellationToken)).ExitCode == 0;

    private HoldfastException Failed(IReadOnlyList<string>? lastWords)
    {
        var said = lastWords is null ? $"timed out after {_options.StartLimit}" : lastWords.LastOrDefault(line => line.Contains("[ERROR]", StringComparison.Ordinal)) ?? "the server exited";
        return new(ErrorKind.Conflict, "database.recovery-failed", $"The temporary server for '{_options.Name}' did not start: {said}", "Choose another base with --base.");
    }
}
