using Holdfast.Protection.Databases.Files;
using static Holdfast.Protection.Tests.Databases.FileBackupLab;

namespace Holdfast.Protection.Tests.Databases;

[Tier(Tier.Integration), Area(Area.Backup)]
public sealed class MariaDbFileBackupTests
{
    [Fact]
    public async Task MySql_is_read_from_a_volume_snapshot_only_with_its_redo_log()
    {
        await using var lab = await CreateAsync();
        var data = lab.PathOf("data");
        Directory.CreateDirectory($"{data}/mysql");
        Directory.CreateDirectory($"{data}/#innodb_redo");
        await File.WriteAllTextAsync($"{data}/mysql.ibd", "dictionary");
        await using var server = new FileStream($"{data}/ibdata1", FileMode.Create);
        server.Lock(0, 1);
        var request = Request() with { Sources = [new(data) { Instant = "1" }] };

        var refused = Assert.Single((await lab.BackUpAsync(request)).Databases);
        await File.WriteAllTextAsync($"{data}/#innodb_redo/#ib_redo9", "redo");
        var held = await lab.BackUpAsync(request);
        var partial = await lab.BackUpAsync(request with { Filter = new() { Excludes = new(["*redo9"]) } });

        Assert.Contains($"--engine mysql --data {data}", refused.Hint, StringComparison.Ordinal);
        Assert.Equal(new("MySQL", data, DatabaseMethod.VolumeSnapshot), Assert.Single(held.Databases));
        Assert.Equal(DatabaseMethod.Failed, Assert.Single(partial.Databases).Method);
    }

    [RootFact, Slow]
    public async Task A_data_directory_is_copied_only_from_a_volume_snapshot_or_while_no_server_uses_it()
    {
        await using var lab = await CreateAsync();
        var (data, socket) = (lab.PathOf("data"), $"--socket={lab.PathOf("socket")}");
        string[] settings = ["--no-defaults", "--user=nobody", $"--datadir={data}", "--innodb-log-file-size=4M"];
        settings = [.. settings, $"--tmpdir={lab.PathOf("")}"];
        PostgresServer.Run("chown", "nobody", lab.PathOf(""));
        PostgresServer.Run(
            "mariadb-install-db",
            [.. settings, "--auth-root-authentication-method=socket", "--skip-test-db"]
        );
        using var server = TestProcess.Start(
            "/usr/sbin/mariadbd",
            [.. settings, socket, $"--pid-file={lab.PathOf("pid")}", "--skip-networking"]
        );
        Wait.Until(
            () =>
                TestProcess.Run("mariadb", "--no-defaults", socket, "--user=root", "--execute", "select 1").ExitCode
                == 0,
            "MariaDB"
        );

        var running = await lab.BackUpAsync(Request(data));
        var held = await lab.BackUpAsync(Request() with { Sources = [new(data) { Instant = "1" }] });
        server.Signal(ProcessSignal.Terminate);
        await server.WaitForExitAsync();
        var stopped = await lab.BackUpAsync(Request(data));
        var partial = await lab.BackUpAsync(Request(data) with { Filter = new() { Excludes = new(["ib_logfile*"]) } });
        lab.WhenReading(data, () => File.AppendAllText($"{data}/ibdata1", "x"));
        var changing = await lab.BackUpAsync(Request(data));

        var error = Assert.Single(running.Databases).ToError();
        Assert.Contains("its server is running", error?.Message, StringComparison.Ordinal);
        Assert.Contains("database item", error?.Hint, StringComparison.Ordinal);
        Assert.Null(await lab.FindAsync(running.Tree, $"{data}/ibdata1"));
        Assert.Equal(DatabaseMethod.VolumeSnapshot, Assert.Single(held.Databases).Method);
        Assert.Equal(DatabaseMethod.Stopped, Assert.Single(stopped.Databases).Method);
        Assert.NotNull(await lab.FindAsync(stopped.Tree, $"{data}/ibdata1"));
        Assert.Equal(DatabaseMethod.Failed, Assert.Single(partial.Databases).Method);
        Assert.Equal(DatabaseMethod.Failed, Assert.Single(changing.Databases).Method);
    }
}
