namespace Holdfast.Protection.Databases.MariaDb;

/// <summary>The settings that a server needs on restored files, without any path of the source.</summary>
internal static class MariaDbConfiguration
{
    /// <summary>The option file that a restore writes into the data directory.</summary>
    public const string FileName = "holdfast.cnf";

    private const string BackupFileName = "backup-my.cnf";
    private const string FactPrefix = "setting-";

    // They determine how the files are read, but mariadb-backup does not record them.
    private static readonly string[] Recorded = ["lower_case_table_names", "aria_block_size"];

    private static readonly string[] SourcePaths =
    [
        "datadir",
        "innodb_undo_directory",
        "innodb_data_home_dir",
        "innodb_log_group_home_dir",
        "innodb_buffer_pool_filename",
    ];

    /// <summary>Asks the running server for the settings to keep in the snapshot's facts.</summary>
    public static async Task<IEnumerable<KeyValuePair<string, string>>> QueryAsync(
        MariaDbOptions options,
        CancellationToken cancellationToken
    )
    {
        var query = "select " + string.Join(", ", Recorded.Select(name => "@@" + name));
        var row = await DatabaseProgram.RunAsync(
            FileOwner.Self,
            "mariadb",
            ["--no-defaults", "--socket=" + options.Socket, "--user=" + options.User, "-BNe", query],
            "database.unreachable",
            cancellationToken
        );
        return Recorded.Zip(row.Trim().Split('\t'), (name, value) => KeyValuePair.Create(FactPrefix + name, value));
    }

    /// <summary>Removes references to the source's files. It must run before the backup is prepared.</summary>
    /// <returns>Warnings for the user.</returns>
    public static List<string> Isolate(string folder, DatabaseFacts facts, FileOwner owner)
    {
        var backupFile = Path.Combine(folder, BackupFileName);
        var lines = File.ReadLines(backupFile)
            .Where(line => !SourcePaths.Contains(line.Split('=')[0].Trim().Replace('-', '_')))
            .ToList();
        RestoreFiles.Write(backupFile, string.Join('\n', lines) + "\n", owner);
        foreach (var name in Recorded)
        {
            if (uint.TryParse(facts.Detail(FactPrefix + name), out var value))
                lines.Add($"{name}={value}");
        }

        RestoreFiles.Write(Path.Combine(folder, FileName), string.Join('\n', lines) + "\n", owner);

        // A table with DATA DIRECTORY is backed up into its database directory, beside a link to the live file.
        List<string> warnings = [];
        foreach (var link in Directory.GetFiles(folder, "*.isl", SearchOption.AllDirectories))
        {
            File.Delete(link);
            var table = Path.ChangeExtension(Path.GetRelativePath(folder, link), null);
            warnings.Add($"Table {table} had its own DATA DIRECTORY. It was restored inside {folder} instead.");
        }

        return warnings;
    }

    /// <summary>The first arguments of every server that runs on the restored files.</summary>
    public static string[] Arguments(string folder) =>
        ["--defaults-file=" + Path.Combine(folder, FileName), "--datadir=" + folder];

    /// <summary>Adds the commands that start the server.</summary>
    public static RestoredDatabase WithInstructions(RestoredDatabase restored, FileOwner owner, bool replacesSource)
    {
        var socket = "--socket=" + Path.Combine(restored.Folder, "mariadb.sock");
        string[] isolation = replacesSource ? [] : ["--skip-networking", "--skip-slave-start", "--event-scheduler=OFF"];
        return restored with
        {
            StartCommand = ShellCommand.As(owner, ["mariadbd", .. Arguments(restored.Folder), socket, .. isolation]),
            ConnectCommand = ShellCommand.Format("mariadb", "--no-defaults", socket),
            Notes =
            [
                replacesSource
                    ? $"This server replaces the source. Your own option files must agree with {FileName}."
                    : "This is an isolated copy: its start command turns off networking, replication and events.",
            ],
        };
    }
}
