namespace Holdfast.Contracts.Jobs;

/// <summary>The T-SQL of a SQL Server item. It makes every decision, so that all clients agree (ADR 156).</summary>
public static class SqlServerScripts
{
    private const string TakeBackups = """
        SET NOCOUNT ON;
        DECLARE @id int = DB_ID(@database);
        IF @id IS NULL THROW 50000, 'The database does not exist. Check sql-server.database.', 1;
        IF ISNULL(HAS_PERMS_BY_NAME(N'master', N'DATABASE', N'CREATE DATABASE'), 0) = 0
            THROW 50000, 'The login cannot verify backups. Grant it CREATE DATABASE in master.', 1;
        DECLARE @logged bit = (
            SELECT IIF(recovery_model_desc = N'SIMPLE' OR @id = 1, 0, 1) FROM sys.databases WHERE database_id = @id);
        IF @logged = 0 PRINT 'The database has no log backups, so it cannot be restored to a point in time.';

        SELECT backup_set_id + 0 AS id, name, type, first_lsn, last_lsn, backup_finish_date AS finished,
            backup_set_uuid AS uuid, last_recovery_fork_guid AS fork, differential_base_guid AS base
        INTO #sets FROM msdb.dbo.backupset
        WHERE database_name = @database AND name LIKE N'holdfast-%' AND CHARINDEX(name, @files) > 0;

        DECLARE @full int, @uuid uniqueidentifier, @fork uniqueidentifier, @lsn numeric(25, 0), @finished datetime;
        SELECT TOP (1) @full = id, @uuid = uuid, @fork = fork, @lsn = last_lsn, @finished = finished
        FROM #sets WHERE type = 'D' ORDER BY id DESC;
        -- The client has seen the end of the log chain, so it reaches the files that this server writes.
        DECLARE @chained bit = 0;
        SELECT @chained = 1 FROM sys.database_recovery_status AS r
        WHERE r.database_id = @id AND (r.last_log_backup_lsn <= @lsn OR EXISTS (
            SELECT * FROM #sets AS s WHERE s.type = 'L' AND s.id > @full AND s.last_lsn = r.last_log_backup_lsn));
        DECLARE @reason nvarchar(200) = CASE
            WHEN @full IS NULL THEN N'the directory has none that this server knows'
            WHEN @id = 1 OR DATEDIFF(second, @finished, GETDATE()) >= @full_seconds THEN N'it is due'
            WHEN NOT EXISTS (
                SELECT * FROM sys.database_recovery_status WHERE database_id = @id AND recovery_fork_guid = @fork)
                THEN N'the database was restored or replaced'
            WHEN NOT EXISTS (
                SELECT * FROM sys.master_files
                WHERE database_id = @id AND file_id = 1 AND differential_base_guid = @uuid)
                THEN N'another full backup or a VSS snapshot changed the differential base'
            WHEN @logged = 1 AND @chained = 0
                THEN N'another log backup or a change of the recovery model broke the log chain'
            WHEN EXISTS (
                SELECT * FROM #sets AS s WHERE s.type = 'L' AND s.id > @full AND s.first_lsn > @lsn AND NOT EXISTS (
                    SELECT * FROM #sets AS p WHERE p.type = 'L' AND p.id < s.id AND p.last_lsn = s.first_lsn))
                THEN N'a log backup is missing from the directory'
            END;
        IF @reason IS NOT NULL PRINT N'Taking a full backup, because ' + @reason + N'.';
        IF @logged = 1 AND @chained = 0 PRINT 'Log backups begin with the next run, if this backup is found.';

        SELECT @finished = MAX(finished) FROM #sets WHERE type <> 'L';
        DECLARE @name nvarchar(128), @path nvarchar(260), @type char(1) = CASE
            WHEN @reason IS NOT NULL THEN 'D'
            WHEN @logged = 0 OR DATEDIFF(second, @finished, GETDATE()) >= @differential_seconds THEN 'I'
            ELSE 'L' END;
        WHILE @type IS NOT NULL
        BEGIN
            SET @name = CONCAT(N'holdfast-', REPLACE(CONVERT(char(19), GETUTCDATE(), 126), ':', ''), N'Z-',
                LEFT(CONVERT(char(36), NEWID()), 8),
                CASE @type WHEN 'D' THEN '.bak' WHEN 'I' THEN '.dif' ELSE '.trn' END);
            SET @path = @directory + @name;
            IF @type = 'D' BACKUP DATABASE @database TO DISK = @path WITH CHECKSUM, NAME = @name;
            IF @type = 'I' BACKUP DATABASE @database TO DISK = @path WITH DIFFERENTIAL, CHECKSUM, NAME = @name;
            IF @type = 'L' BACKUP LOG @database TO DISK = @path WITH CHECKSUM, NAME = @name;
            RESTORE VERIFYONLY FROM DISK = @path WITH CHECKSUM;
            IF @@ERROR <> 0 THROW 50000, 'The backup failed or did not pass verification.', 1;

            -- Another tool may have taken a backup since the checks above.
            SELECT @lsn = MAX(last_lsn) FROM #sets WHERE id >= @full AND type <> 'I';
            INSERT #sets
            SELECT backup_set_id, name, type, first_lsn, last_lsn, backup_finish_date,
                backup_set_uuid, last_recovery_fork_guid, differential_base_guid
            FROM msdb.dbo.backupset WHERE database_name = @database AND name = @name
                AND (type = 'D' OR (type = 'I' AND differential_base_guid = @uuid)
                    OR (type = 'L' AND first_lsn <= @lsn));
            IF @@ROWCOUNT <> 1 THROW 50000, 'The backup does not continue the chain. Run the job again.', 1;
            SELECT @full = MAX(id) FROM #sets WHERE type = 'D';
            SET @type = CASE WHEN @type <> 'L' AND @logged = 1 AND @chained = 1 THEN 'L' END;
        END;
        """;

    private const string ListBackups = """
        DECLARE @row nvarchar(1000), @at int = 0, @differential int = (SELECT MAX(id) FROM #sets WHERE type = 'I');
        WHILE EXISTS (SELECT * FROM #sets WHERE id > @at)
        BEGIN
            SELECT @at = MIN(id) FROM #sets WHERE id > @at;
            SELECT @name = name, @type = type, @row = CONCAT(
                id, ', ''', name, ''', ''', type, ''', ', last_lsn, ', ''', CONVERT(varchar(23), finished, 126), '''')
            FROM #sets WHERE id = @at;
            PRINT N'restore INSERT @sets VALUES (' + @row + N');';
            IF @at >= @full AND (@type <> 'I' OR @at = @differential) PRINT N'keep ' + @name;
        END;
        """;

    private const string Restore = """
        IF DB_ID(@database) IS NOT NULL THROW 50000, 'The database exists. Set @database and @move, or drop it.', 1;
        DECLARE @before datetime = ISNULL(DATEADD(second, -1, @stopat), '99991231');
        DECLARE @at int = (SELECT MAX(id) FROM @sets WHERE type = 'D' AND finished <= @before);
        IF @at IS NULL THROW 50000, '@stopat is before the full backup. Restore an earlier snapshot.', 1;
        DECLARE @path nvarchar(260), @type char(1), @lsn numeric(25, 0), @sql nvarchar(max), @error int;
        WHILE @at IS NOT NULL
            AND NOT EXISTS (SELECT * FROM sys.databases WHERE name = @database AND state_desc = 'ONLINE')
        BEGIN
            SELECT @path = @directory + name, @type = type, @lsn = last_lsn FROM @sets WHERE id = @at;
            SET @sql = CASE
                WHEN @type <> 'L' THEN N'RESTORE DATABASE @d FROM DISK = @p WITH CHECKSUM, NORECOVERY'
                WHEN @stopat IS NULL THEN N'RESTORE LOG @d FROM DISK = @p WITH CHECKSUM, NORECOVERY'
                ELSE N'RESTORE LOG @d FROM DISK = @p WITH CHECKSUM, RECOVERY, STOPAT = @t'
                END + ISNULL(N', ' + @move, N'');
            EXEC @error = sp_executesql @sql, N'@d sysname, @p nvarchar(260), @t datetime', @database, @path, @stopat;
            IF @@ERROR <> 0 OR @error <> 0 THROW 50000, 'A backup could not be restored.', 1;
            SET @at = ISNULL(
                (SELECT MAX(id) FROM @sets WHERE id > @at AND type = 'I' AND finished <= @before),
                (SELECT MIN(id) FROM @sets WHERE id > @at AND type = 'L' AND last_lsn > @lsn));
        END;
        IF @stopat IS NULL RESTORE DATABASE @database WITH RECOVERY;
        IF NOT EXISTS (SELECT * FROM sys.databases WHERE name = @database AND state_desc = 'ONLINE')
            THROW 50000, 'The database is not recovered. If the logs end before @stopat, use a later snapshot.', 1;
        """;

    /// <summary>Returns the lines of the batch that takes the backups which are due.</summary>
    /// <remarks>
    /// The client declares <c>@files</c> before it, with the names of the verified files in the directory. The batch
    /// prints <c>restore LINE</c> for each line of restore.sql, <c>keep NAME</c> for each file that later snapshots
    /// need, and then <c>staged yes</c>.
    /// </remarks>
    public static IReadOnlyList<string> Backup(SqlServerSource source)
    {
        var directory = source.Directory.TrimEnd('/', '\\') + (source.Directory.StartsWith('/') ? '/' : '\\');
        var names = $"""
            DECLARE @database sysname = {Quote(source.Database)};
            DECLARE @directory nvarchar(260) = {Quote(directory)};
            """;
        var settings = $"""
            -- Edit these four values, and run: sqlcmd -b -x -i restore.sql
            -- @directory has the restored files, and ends with a separator.
            {names}
            DECLARE @stopat datetime = NULL; -- In the source server's local time, such as '2027-01-31T14:05:00'.
            DECLARE @move nvarchar(max) = NULL; -- Such as N'MOVE ''shop'' TO ''/data/copy.mdf'', MOVE ...'.
            SET NOCOUNT ON;
            DECLARE @sets TABLE (id int, name nvarchar(128), type char(1), last_lsn numeric(25, 0), finished datetime);
            """;
        return
        [
            .. Lines(names),
            $"DECLARE @full_seconds int = {(int)source.FullEvery.TotalSeconds};",
            $"DECLARE @differential_seconds int = {(int)source.DifferentialEvery.TotalSeconds};",
            .. Lines(TakeBackups),
            .. Print(settings),
            .. Lines(ListBackups),
            .. Print(Restore),
            "PRINT 'staged yes';",
        ];
    }

    private static string[] Lines(string text) => text.Split('\n', StringSplitOptions.RemoveEmptyEntries);

    private static IEnumerable<string> Print(string text) =>
        Lines(text).Select(line => $"PRINT {Quote($"restore {line}")};");

    private static string Quote(string text) => $"N'{text.Replace("'", "''", StringComparison.Ordinal)}'";
}
