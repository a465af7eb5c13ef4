namespace Holdfast.Cli.Tests.Files;

/// <summary>Restores of files among which there is a database.</summary>
[Tier(Tier.Quick), Area(Area.Backup)]
public sealed class DatabaseRestoreGuardTests : FileCommandTest
{
    private const string Server = """
        chmod 755 . data; bin=$(ls -d /usr/lib/postgresql/*/bin | tail -n 1)
        as() { setpriv --reuid postgres --regid postgres --init-groups "$@"; }
        start() {
          as "$bin/postgres" -D "$PWD/$1/pg" -k "$PWD/$1/pg" -h '' -F &
          until sql "$1" 'select 1'; do sleep 0.1; done
        }
        stop() { as "$bin/pg_ctl" -D "$PWD/$1/pg" stop; wait; }
        sql() { as "$bin/psql" -h "$PWD/$1/pg" -Atc "$2" postgres; }
        refused() { if holdfast restore "${@:2}" 2>error; then exit 1; fi; grep -F "[$1]" error; }
        trap 'for server in */pg; do as "$bin/pg_ctl" -D "$PWD/$server" -m immediate stop || true; done' EXIT
        install -d -o postgres -m 700 data/pg data/wal data/space data/archive
        as "$bin/initdb" -N --wal-segsize=1 -D "$PWD/data/pg" -X "$PWD/data/wal"
        echo "data_directory = '$PWD/data/pg'" >>data/pg/postgresql.conf
        printf 'archive_mode = on\narchive_command = %s\n' "'cp %p $PWD/data/archive'" >>data/pg/postgresql.conf

        """;

    private const string Orders = """
        start data; sql data "create tablespace fast location '$PWD/data/space'"
        sql data 'create table orders tablespace fast as select 1 as id'

        """;

    [RootFact, Slow]
    [Tier(Tier.Integration)]
    public Task No_directory_of_a_running_PostgreSQL_is_written_or_deleted() =>
        ShellAsync(
            $"""
            mkdir early; echo one >early/a; holdfast backup "$PWD/early"
            {Server}{Orders}
            holdfast backup "$PWD/data"; sql data 'insert into orders values (2)'; echo broken >data/a
            refused restore.database-running "latest:$PWD/data" --target data
            refused restore.database-running "latest:$PWD/data" --target data --include /space
            refused restore.database-running "latest:$PWD/data/pg/base" --target data/pg/base
            refused restore.database-running "latest:$PWD/early" --target data --delete
            grep broken data/a
            holdfast restore "latest:$PWD/data" --target data --include /a; grep one data/a
            test "$(sql data 'select count(*) from orders')" = 2
            stop data; holdfast restore "latest:$PWD/data" --target data --delete
            start data; test "$(sql data 'select count(*) from orders') $(sql data 'show archive_mode')" = '1 on'
            """
        );

    [RootFact, Slow]
    [Tier(Tier.Integration)]
    public Task A_PostgreSQL_at_another_path_never_changes_its_original() =>
        ShellAsync(
            $$"""
            {{Server}}{{Orders}}
            holdfast backup "$PWD/data"; stop data
            sums() { find data -type f -exec sha256sum {} + | sort; }; sums >before
            refused restore.database-link "latest:$PWD/data/pg" --target alone; test ! -e alone
            holdfast restore "latest:$PWD/data" --target copy --verify
            start copy; sql copy 'delete from orders'; sql copy 'select pg_switch_wal()'; stop copy
            sums | diff before -
            holdfast restore "latest:$PWD/data" --target replacement --replace-source
            test "$(readlink replacement/pg/pg_wal)" = "$PWD/data/wal"; cmp {data,replacement}/pg/postgresql.auto.conf
            """
        );

    [Fact]
    public async Task A_server_that_holds_its_lock_is_found_without_its_process()
    {
        Scratch.Write("data/db/mysql/db.frm", "table");
        var control = Scratch.Write("data/db/aria_log_control", "saved");
        await SucceedsAsync("backup", Data);
        Scratch.Write("data/a", "present");
        using var server = File.Open(control, FileMode.Open);
        if (OperatingSystem.IsLinux())
            server.Lock(0, server.Length);

        var ran = await FailsAsync("restore.database-running", "restore", $"latest:{Data}", "--target", Data);

        Assert.Contains("exclude /db", ran.Error);
        Assert.Equal("present", File.ReadAllText($"{Data}/a"));
    }

    [Theory]
    [InlineData("../wal")]
    [InlineData("DATA/detour")]
    public async Task The_links_and_settings_of_a_copy_lead_only_to_what_was_restored(string wal)
    {
        LayOutPostgres(wal.Replace("DATA", Data, StringComparison.Ordinal));
        await BackUpAsync(Data);

        await SucceedsAsync("restore", $"latest:{Data}", "--target", Scratch["out"], "--verify");

        Assert.Equal(Scratch["out/wal"], new FileInfo(Scratch["out/pg/pg_wal"]).LinkTarget);
        Assert.Contains("archive_command = ''", File.ReadAllText(Scratch["out/pg/postgresql.auto.conf"]));
        Assert.DoesNotContain("archive_library", File.ReadAllText(Scratch["out/pg/postgresql.auto.conf"]));
        Assert.False(Path.Exists(Scratch["out/pg/postmaster.opts"]));
    }

    [Fact]
    public async Task A_whole_machine_keeps_its_links_and_settings()
    {
        LayOutPostgres($"{Data}/wal");
        await BackUpAsync(Data, saved => saved with { Facts = saved.Facts with { IsMachine = true } });

        await SucceedsAsync("restore", "latest", "--target", Scratch["out"]);

        Assert.Equal($"{Data}/wal", new FileInfo($"{Scratch["out"]}{Data}/pg/pg_wal").LinkTarget);
        Assert.Equal("", File.ReadAllText($"{Scratch["out"]}{Data}/pg/postgresql.auto.conf"));
    }

    [Fact]
    public async Task Debians_configuration_of_a_copy_names_the_copy()
    {
        LayOutPostgres("../wal");
        Scratch.Write("data/etc/postgresql.conf", $"data_directory = '{Data}/pg'\n");
        var unrelated = Scratch.Write("data/etc/other/postgresql.conf", "data_directory = '/srv/other'\n");
        await BackUpAsync(Data);

        await SucceedsAsync("restore", $"latest:{Data}", "--target", Scratch["out"]);

        Assert.Equal(
            $"data_directory = '{Scratch["out/pg"]}'",
            File.ReadLines(Scratch["out/etc/postgresql.conf"]).Last()
        );
        Assert.Equal(File.ReadAllText(unrelated), File.ReadAllText(Scratch["out/etc/other/postgresql.conf"]));
    }

    [Fact]
    public async Task A_stopped_PostgreSQL_is_not_restored_beside_its_later_WAL()
    {
        LayOutPostgres("../wal");
        await BackUpAsync(Data);
        var later = Scratch.Write("data/wal/000000010000000000000002", "a deletion");
        string[] restore = ["restore", $"latest:{Data}", "--target", Data];

        await FailsAsync("restore.database-mixed", restore);
        await SucceedsAsync([.. restore, "--include", "/a"]);
        await SucceedsAsync([.. restore, "--delete"]);

        Assert.False(File.Exists(later));
    }

    private void LayOutPostgres(string wal)
    {
        foreach (var name in (string[])["global/pg_control", "postgresql.auto.conf", "postmaster.opts"])
            Scratch.Write($"data/pg/{name}", "");
        Scratch.Write("data/wal/archive_status/1.done", "");
        Scratch.Write("data/pg/PG_VERSION", "14\n");
        File.CreateSymbolicLink(Scratch["data/detour"], $"{Data}/wal");
        File.CreateSymbolicLink(Scratch["data/pg/pg_wal"], wal);
    }
}
