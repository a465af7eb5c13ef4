using Holdfast.Protection.Databases.Binlogs;

namespace Holdfast.Protection.Databases.MySql;

/// <summary>A consistent copy that a running MySQL server has written. It is removed when disposed.</summary>
internal sealed class MySqlClone(DatabaseScratch scratch) : IDisposable
{
    public const string Library = "mysql_clone.so";

    private const int TablesNamed = 5;

    private const string UnclonedTables = """
        select concat(table_schema, '.', table_name) from information_schema.tables
        where table_type = 'BASE TABLE' and table_schema not in ('mysql', 'performance_schema')
        and engine not in ('InnoDB', 'MEMORY', 'BLACKHOLE', 'FEDERATED')
        """;

    public string Data => Path.Combine(scratch.Data, "clone");

    /// <param name="directory">As the server sees it; null for one that its security profile usually allows.</param>
    /// <exception cref="HoldfastException"><c>database.not-innodb</c>, <c>database.clone-failed</c>.</exception>
    public static async Task<MySqlClone> CreateAsync(
        LiveServer server,
        string? directory,
        List<string> warnings,
        CancellationToken token
    )
    {
        var client = server.Client;
        await RequireInnoDbAsync(client, token);
        if (server["clone_buffer_size"] == "")
        {
            if (await client.TryQueryAsync($"install plugin clone soname '{Library}'", token) is (null, var cause))
                throw new HoldfastException(
                    ErrorKind.Unavailable,
                    "database.refused",
                    $"Base backups of '{client.Name}' need the clone plugin, which cannot be installed: {cause}",
                    $"Add plugin_load_add={Library} to the server's options, and restart it."
                );
            warnings.Add("The clone plugin was installed in the server, because base backups need it.");
        }

        directory = Path.GetFullPath(
            directory ?? (server["secure_file_priv"] is ['/', ..] files ? files : DatabaseEngines.DefaultScratch)
        );
        var onHost = client.Site.HostPath(directory);
        var size = await client.QueryAsync("select sum(file_size) from information_schema.innodb_tablespaces", token);
        var scratch = Prepare(onHost, BinlogPosition.ParseOffset(size[0][0]) ?? 0);
        var clone = new MySqlClone(scratch);
        try
        {
            StoredFiles.MakeFolderWithin(scratch.Data, FileOwner.Of(server.Data));
            var target = SqlClient.Literal(Path.Combine(directory, Path.GetRelativePath(onHost, clone.Data)));
            if (await client.TryQueryAsync($"clone local data directory = {target}", token) is (null, var error))
                throw Failed(directory, error);
            return File.Exists(Path.Combine(clone.Data, "mysql.ibd"))
                ? clone
                : throw Failed(directory, $"the server wrote {target} into a private directory. Remove it there.");
        }
        catch
        {
            clone.Dispose();
            throw;
        }
    }

    public void Dispose() => scratch.Dispose();

    // A clone has the tables of other storage engines, but without their rows.
    private static async Task RequireInnoDbAsync(SqlClient client, CancellationToken token)
    {
        // Tables on which the account has no privilege are not listed. This fails without the global SELECT.
        await client.QueryAsync("select 1 from mysql.plugin limit 0", token);
        var tables = await client.QueryAsync(UnclonedTables, token);
        if (tables.Count == 0)
            return;
        var names = string.Join(", ", tables.Take(TablesNamed).Select(row => row[0]));
        throw new HoldfastException(
            ErrorKind.Conflict,
            "database.not-innodb",
            $"MySQL clones only InnoDB, so a backup would lack {Plural.Of(tables.Count, "table")}, such as {names}.",
            "Convert each with ALTER TABLE ... ENGINE=InnoDB, or back up the files from a volume snapshot."
        );
    }

    // A clone that filled the server's own disk would stop the server.
    private static DatabaseScratch Prepare(string directory, long bytes)
    {
        try
        {
            var scratch = DatabaseScratch.Below(directory);
            var (needed, free) = (bytes + bytes / 10, new DriveInfo(directory).AvailableFreeSpace);
            if (free >= needed)
                return scratch;
            scratch.Dispose();
            throw Failed(directory, $"it needs {needed >> 20} MiB, and {free >> 20} MiB are free.");
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            throw Failed(directory, error.Message);
        }
    }

    private static HoldfastException Failed(string directory, string cause) =>
        new(
            ErrorKind.Unavailable,
            "database.clone-failed",
            $"MySQL cannot write its clone into '{directory}': {cause}",
            "Fix the cause, or set clone-directory to another directory outside the data directory."
        );
}
