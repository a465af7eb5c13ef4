using Holdfast.Blocks.Tests.Support;

namespace Holdfast.Blocks.Tests.Databases;

/// <summary>
/// A vault with the database <c>orders</c>. Its base backup has 20,000 rows in a tablespace and the note 1. Its WAL
/// adds the notes 2 and 3.
/// </summary>
public sealed class BackedUpDatabase : IAsyncLifetime
{
    internal Workspace Workspace { get; private set; } = null!;

    internal string SecondTransaction { get; private set; } = "";

    internal (string Time, string Lsn) AfterSecond { get; private set; }

    internal string TimeAfterThird { get; private set; } = "";

    public async Task InitializeAsync()
    {
        Workspace = await Workspace.CreateAsync();
        if (RootFactAttribute.Problem is not null)
            return;

        var (data, spool, fast) = (Workspace["source"], Workspace["spool"], Workspace["fast"]);
        (await Workspace.RunAsync("install", "-d", "-m700", "-opostgres", "-gpostgres", data, spool, fast)).Succeeded();
        var source = new Postgres(Workspace, data);
        var initdb = source.Run("initdb", "-D", data, "-N", "-A", "trust", "--no-locale", "--wal-segsize=1");
        (await initdb.WaitForExitAsync()).Succeeded();
        await File.AppendAllTextAsync(
            Path.Join(data, "postgresql.conf"),
            $"archive_mode = on\narchive_command = 'cp -p %p {spool}/'\n"
        );
        await source.StartAsync("fsync=off");
        await source.QueryAsync(
            $"create tablespace fast location '{fast}'",
            "create table orders (id int primary key, item text) tablespace fast",
            "insert into orders select id, md5(id::text) from generate_series(1, 20000) id",
            "create table notes as select 1 id"
        );
        (await Workspace.HoldfastAsync("database", "backup", "orders", "--data", data)).Succeeded();

        const string Now = """select to_char(clock_timestamp() at time zone 'UTC', 'YYYY-MM-DD"T"HH24:MI:SS.US"Z"')""";
        SecondTransaction = await source.QueryAsync("insert into notes values (2) returning txid_current()");
        AfterSecond = (await source.QueryAsync(Now), await source.QueryAsync("select pg_current_wal_insert_lsn()"));
        TimeAfterThird = await source.QueryAsync(
            "insert into notes values (3)",
            Now,
            "do $$ begin perform pg_sleep(0.05); end $$"
        );
        await source.QueryAsync("select pg_switch_wal()");
        await source.StopAsync(); // It archives everything first.
        (await Workspace.HoldfastAsync("database", "log", "orders", "--spool", spool)).Succeeded();
    }

    public Task DisposeAsync()
    {
        Workspace.Dispose();
        return Task.CompletedTask;
    }
}
