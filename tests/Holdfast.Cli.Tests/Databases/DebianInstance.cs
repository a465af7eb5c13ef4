using Holdfast.Protection.Tests.Databases;

namespace Holdfast.Cli.Tests.Databases;

/// <summary>A running PostgreSQL server of a <see cref="DebianSite"/>.</summary>
internal sealed record DebianInstance(string Data, string Socket)
{
    public string Sql(string statement, string database = "postgres") =>
        PostgresServer
            .Run(
                "env",
                "PGDATABASE=" + database,
                $"{DebianSite.Programs}/psql",
                "-XqAtw",
                "-h",
                Socket,
                "-p",
                "5432",
                "-U",
                "postgres",
                "-c",
                statement
            )
            .Trim();

    public int[] Rows() =>
        [.. Sql("select n from t order by n").Split('\n', StringSplitOptions.RemoveEmptyEntries).Select(int.Parse)];

    public int Timeline() => Convert.ToInt32(Sql("select left(pg_walfile_name(pg_current_wal_lsn()), 8)"), 16);

    public void WaitUntil(string condition) => Wait.Until(() => Sql("select " + condition) == "t", condition);

    public void WaitForRow(int row) => Safety.Check(() => WaitUntil($"exists (select from t where n = {row})"));

    /// <summary>Switches the WAL segment and waits until everything is in the spool.</summary>
    public void Archive()
    {
        Sql("select pg_switch_wal()");
        WaitUntil("not exists (select from pg_ls_archive_statusdir() where name like '%.ready')");
    }

    public void Kill()
    {
        if (File.Exists($"{Data}/postmaster.pid"))
            DebianSite.AsPostgres($"{DebianSite.Programs}/pg_ctl", "-D", Data, "-m", "immediate", "stop");
    }
}
