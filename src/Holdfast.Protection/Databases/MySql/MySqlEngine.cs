using Holdfast.Protection.Backups;
using Holdfast.Protection.Databases.Binlogs;
using Holdfast.Vault.Trees;

namespace Holdfast.Protection.Databases.MySql;

/// <summary>MySQL 8.0.26 and later. A base backup is a data directory that the clone plugin has written.</summary>
public sealed class MySqlEngine(DatabaseOptions options) : BinlogEngine(options)
{
    /// <summary>The engine's name in snapshots.</summary>
    public const string EngineName = "mysql";

    public override string Name => EngineName;

    internal override EnginePrograms Programs { get; } = new("mysqld", "mysql", "mysqldump", "mysqlcheck");

    internal override string BaseEntry => "data";

    internal override string[] RecordedSettings =>
        [
            "lower_case_table_names",
            "innodb_page_size",
            "innodb_data_file_path",
            "partial_revokes",
            "gtid_mode",
            "enforce_gtid_consistency",
        ];

    internal override string[] Isolation =>
        ["--skip-networking", "--loose-mysqlx=OFF", "--skip-replica-start", "--event-scheduler=OFF"];

    // This GTID mode replays transactions both with and without a GTID.
    internal override string[] TemporaryOptions =>
        [
            "--gtid-mode=OFF_PERMISSIVE",
            "--enforce-gtid-consistency=OFF",
            "--plugin-load-add=" + MySqlClone.Library,
            "--loose-mysql-native-password=ON",
        ];

    // Otherwise the dump could not be loaded into a server that has executed any of its GTIDs.
    internal override string[] DumpOptions => ["--set-gtid-purged=OFF"];

    internal override string ReplicaQuery => "show replica status";

    internal override string PositionQuery(string version) =>
        Version.TryParse(version, out var parsed) && parsed < new Version(8, 2)
            ? "show master status"
            : "show binary log status";

    // With one worker, everything before a failed transaction is applied, and nothing after it.
    internal override string[] ApplierOptions(string directory) =>
        [$"--relay-log={directory}/relay", "--replica-parallel-workers=1"];

    internal override LogApplier ApplierOf(SqlClient client) => new MySqlApplier(client);

    // A clone has the source's replication channels, and MySQL runs events by default.
    internal override string FinalStatements(bool isCopy) =>
        isCopy ? "reset replica all; set persist_only event_scheduler = OFF;" : "";

    internal override async Task<BackupResult> CopyAsync(
        LiveServer server,
        TreeBackup backup,
        List<string> warnings,
        Func<Task> onCopied,
        CancellationToken cancellationToken
    )
    {
        using var clone = await MySqlClone.CreateAsync(server, Options.CloneDirectory, warnings, cancellationToken);
        server.Client.Site.RequireInside(clone.Data);
        await onCopied();
        var source = new BackupSource("/" + BaseEntry) { ReadFrom = clone.Data };
        return await backup.RunAsync(
            new BackupRequest
            {
                Sources = [source],
                Zone = TimeZoneInfo.Utc,
                CountTotals = true,
            },
            cancellationToken
        );
    }

    internal override async Task<List<string>> UnpackAsync(
        StoredFiles files,
        Node entry,
        string data,
        List<string> warnings,
        CancellationToken cancellationToken
    )
    {
        // MariaDB's packages also install a program named mysqld.
        var (owner, server) = (FileOwner.Of(data), PathOf(Programs.Server));
        var version = await DatabaseProgram.RunAsync(
            owner,
            server,
            ["--no-defaults", "--version"],
            "database.program-failed",
            cancellationToken
        );
        if (version.Contains("-MariaDB", StringComparison.Ordinal))
            throw new HoldfastException(
                ErrorKind.Unavailable,
                "database.programs-missing",
                $"'{Options.Name}' needs MySQL, but '{server}' on this machine is MariaDB.",
                "Install MySQL, or set the directory of its programs with --programs."
            );
        await files.LayDownAsync(entry.Subtree.GetValueOrDefault(), data, owner, isWanted: null, cancellationToken);
        return ["[mysqld]"];
    }

    // The position is known only after the clone's first start has applied its redo log.
    internal override async Task<string[]?> ReadBasePositionAsync(
        string data,
        SqlClient client,
        CancellationToken cancellationToken
    )
    {
        const string Query = "select binlog_file, binlog_position from performance_schema.clone_status";
        return (await client.QueryAsync(Query, cancellationToken)).FirstOrDefault();
    }
}
