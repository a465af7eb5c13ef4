using Holdfast.Linux.Processes;
using Holdfast.Protection.Backups;
using Holdfast.Protection.Databases.Binlogs;
using Holdfast.Vault.Trees;

namespace Holdfast.Protection.Databases.MariaDb;

/// <summary>MariaDB. A base backup is the stream of <c>mariadb-backup</c>, stored as one file.</summary>
public sealed class MariaDbEngine(DatabaseOptions options) : BinlogEngine(options)
{
    /// <summary>The engine's name in snapshots.</summary>
    public const string EngineName = "mariadb";

    private const string BackupProgram = "mariadb-backup";

    private static readonly string[] SourcePaths =
    [
        "datadir",
        "innodb_undo_directory",
        "innodb_data_home_dir",
        "innodb_log_group_home_dir",
        "innodb_buffer_pool_filename",
    ];

    // MariaDB 11.1 renamed the file.
    private static readonly string[] PositionFiles = ["mariadb_backup_binlog_info", "xtrabackup_binlog_info"];

    public override string Name => EngineName;

    internal override EnginePrograms Programs { get; } = new("mariadbd", "mariadb", "mariadb-dump", "mariadb-check");

    internal override string BaseEntry => "backup.mbstream";

    internal override string[] RecordedSettings => ["lower_case_table_names", "aria_block_size"];

    internal override string[] Isolation => ["--skip-networking", "--skip-slave-start", "--event-scheduler=OFF"];

    // Without symbolic links, a replayed DATA DIRECTORY clause cannot write into the source's directory.
    internal override string[] TemporaryOptions => ["--skip-symbolic-links"];

    internal override string[] DumpOptions => [];

    internal override string ReplicaQuery => "show global status where variable_name = 'Slaves_running' and value > 0";

    // The first query finds stopped connections too, but needs a privilege that a backup does not.
    internal override async Task<bool> LosesReplicationAsync(SqlClient client, CancellationToken token) =>
        (
            (await client.TryQueryAsync("show all slaves status", token)).Rows
            ?? await client.QueryAsync(ReplicaQuery, token)
        ).Count > 0;

    internal override string PositionQuery(string version) => "show master status";

    // By default, a replayed CREATE TABLE replaces a table. A DROP TABLE is logged with its unknown tables (1051).
    // Ignoring that error hides no difference: only a DROP raises it, and the table is then absent on both servers.
    internal override string[] ApplierOptions(string directory) =>
        [
            $"--relay-log={directory}/{LogApplier.RelayName}",
            $"--master-info-file={directory}/master.info",
            $"--relay-log-info-file={directory}/relay-log.info",
            "--slave-ddl-exec-mode=STRICT",
            "--slave-skip-errors=1051",
        ];

    internal override LogApplier ApplierOf(SqlClient client) => new MariaDbApplier(client);

    internal override string? FinalStatements(bool isCopy) => null;

    internal override async Task<BackupResult> CopyAsync(
        LiveServer server,
        TreeBackup backup,
        List<string> warnings,
        Func<Task> onCopied,
        CancellationToken cancellationToken
    )
    {
        using var process = DatabaseProgram.Start(
            server.Client.Site,
            PathOf(BackupProgram),
            [.. server.Client.Login, "--backup", "--stream=mbstream", "--datadir=" + server["datadir"]]
        );
        process.StandardInput.Close();
        Pipes.Enlarge(process.StandardOutput.BaseStream);
        var error = process.StandardError.ReadToEndAsync(cancellationToken);
        var request = new BackupRequest { Sources = [], Zone = TimeZoneInfo.Utc };
        var result = await backup.RunAsync(process.StandardOutput.BaseStream, BaseEntry, request, cancellationToken);
        await process.WaitForExitAsync(cancellationToken);
        // A stream that was cut off looks like one that has ended.
        if (process.ExitCode != 0)
            throw new HoldfastException(
                ErrorKind.Unavailable,
                "database.incomplete",
                $"'mariadb-backup' exited with {process.ExitCode}: {DatabaseProgram.LastLines(await error)}",
                "No snapshot was saved. Fix the cause and retry."
            );
        await onCopied();
        return result;
    }

    internal override async Task<List<string>> UnpackAsync(
        StoredFiles files,
        Node entry,
        string data,
        List<string> warnings,
        CancellationToken cancellationToken
    )
    {
        var owner = FileOwner.Of(data);
        var (exit, error) = await DatabaseProgram.FeedAsync(
            owner,
            PathOf("mbstream"),
            ["--extract", "--directory=" + data],
            input => files.CopyAsync(entry, input, cancellationToken),
            cancellationToken
        );
        if (exit != 0)
            throw new HoldfastException(
                ErrorKind.Unavailable,
                "database.unpack-failed",
                $"'mbstream' exited with {exit}: {error}"
            );

        // Preparing the backup must not touch the source's files.
        var optionFile = Path.Combine(data, "backup-my.cnf");
        var lines = File.ReadLines(optionFile)
            .Where(line => !SourcePaths.Contains(line.Split('=')[0].Trim().Replace('-', '_')))
            .ToList();
        RestoreFiles.Write(optionFile, string.Join('\n', lines) + "\n", owner);
        // A table with DATA DIRECTORY is backed up into its database directory, beside a link to the live file.
        foreach (var link in Directory.GetFiles(data, "*.isl", SearchOption.AllDirectories))
        {
            File.Delete(link);
            var table = Path.ChangeExtension(Path.GetRelativePath(data, link), null);
            warnings.Add($"Table {table} had its own DATA DIRECTORY. It was restored into the data directory instead.");
        }

        await DatabaseProgram.RunAsync(
            owner,
            PathOf(BackupProgram),
            ["--prepare", "--target-dir=" + data],
            "database.prepare-failed",
            cancellationToken
        );
        return [.. lines, $"ignore_db_dirs={RestoreFiles.LostAndFound}"];
    }

    internal override async Task<string[]?> ReadBasePositionAsync(
        string data,
        SqlClient client,
        CancellationToken cancellationToken
    ) =>
        PositionFiles.Select(name => Path.Combine(data, name)).FirstOrDefault(File.Exists) is { } file
            ? (await File.ReadAllTextAsync(file, cancellationToken)).Trim().Split('\t')
            : null;
}
