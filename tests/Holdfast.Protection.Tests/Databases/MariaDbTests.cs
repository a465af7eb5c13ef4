using System.Diagnostics;
using Holdfast.Protection.Databases;
using Holdfast.Protection.Databases.MariaDb;
using Holdfast.Vault.Crypto;
using Holdfast.Vault.Repository;
using Holdfast.Vault.Tests.Backends;

namespace Holdfast.Protection.Tests.Databases;

/// <summary>The seam, with another engine's server and tool.</summary>
[Tier(Tier.Integration), Area(Area.Backup)]
public sealed class MariaDbTests : IDisposable
{
    private readonly string _folder = PostgresServer.MakeFolder("holdfast-mariadb-test-");
    private TestProcess? _server;

    private string Socket => _folder + "/socket";

    private string[] Settings =>
        [
            "--innodb-page-size=8k", "--lower-case-table-names=1", "--innodb-undo-tablespaces=2",
            $"--innodb-undo-directory={_folder}/far", $"--tmpdir={_folder}",
        ];

    [Fact]
    public async Task A_running_server_is_backed_up_proved_and_one_table_written_out()
    {
        Start();
        Ask("create database shop; create table shop.customers (id int primary key, name varchar(50)); insert into shop.customers values (1, 'Ada'); create table shop.other (id int)");
        Ask($"""
            use shop;
            create table far (what text) data directory '{_folder}/far';
            insert into far values ('away');
            create table cache (id int) engine = memory;
            create event nightly on schedule every 1 day do delete from other;
            create procedure tidy() delete from other;
            create trigger audit before insert on other for each row set @n = 1;
            create view names as select name from customers;
            create sequence numbers
            """);
        using var password = new VaultPassword("secret");
        await using var vault = await VaultRepository.InitAsync(new MemoryBackend(), password, new() { KeyDerivation = new ScryptParameters(1024, 8, 1) }, default);
        var engine = new MariaDbEngine(new() { Name = "shop", DataFolder = _folder + "/data", Socket = Socket });

        await new DatabaseBackup(vault, TimeProvider.System).RunAsync(engine, DatabaseBackupType.Incremental, null, default);
        Ask("insert into shop.customers values (2, 'late'); update shop.far set what = 'changed'");
        var chain = DatabaseCatalog.ChainOf(await DatabaseCatalog.ListAsync(vault, default), "shop", null);
        var rehearsal = new DatabaseRehearsal(engine, vault, TimeProvider.System);
        var proof = await rehearsal.ProveAsync(chain, RecoveryTarget.Latest, _folder + "/scratch", default);
        await rehearsal.DumpAsync(chain, RecoveryTarget.Latest, null, new("shop", _folder + "/dump.sql") { Tables = ["customers"] }, _folder + "/scratch", default);

        await rehearsal.DumpAsync(chain, RecoveryTarget.Latest, null, new("SHOP", _folder + "/all.sql"), _folder + "/scratch", default);

        Assert.All(["EVENT `nightly`", "PROCEDURE `tidy`", "set @n = 1", "VIEW `names`", "SEQUENCE `numbers`", "('away')"],
            text => Assert.Contains(text, File.ReadAllText(_folder + "/all.sql"), StringComparison.Ordinal));
        Assert.Contains(proof.Checks, check => check is { What: "mariadb-check: shop.cache", IsSkipped: true, IsGood: false });
        Assert.True(proof.IsProven, proof.Failure + string.Join("; ", proof.Checks));
        var dump = File.ReadAllText(_folder + "/dump.sql");
        Assert.Contains("(1,'Ada')", dump, StringComparison.Ordinal);
        Assert.DoesNotContain("late", dump, StringComparison.Ordinal);
        Assert.DoesNotContain("`other`", dump, StringComparison.Ordinal);
        Assert.Equal("database.target-unsupported", (await Assert.ThrowsAsync<HoldfastException>(() => engine.RestoreAsync(
            new() { Vault = vault, Chain = chain, Folder = _folder + "/no", Target = new RecoveryTarget.Moment(DateTimeOffset.UnixEpoch) }, default))).Code);
    }

    public void Dispose()
    {
        if (_server is { HasExited: false })
        {
            _server.Signal(ProcessSignal.Terminate);
            _server.WaitForExit();
        }

        _server?.Dispose();
        Directory.Delete(_folder, recursive: true);
    }

    private void Start()
    {
        var data = _folder + "/data";
        Directory.CreateDirectory(data);
        Directory.CreateDirectory(_folder + "/far");
        // Any user that is not root will do; the server's own exists only where its package is installed whole.
        PostgresServer.Run("chown", "-R", "nobody", _folder);
        PostgresServer.Run("mariadb-install-db", ["--no-defaults", "--user=nobody", "--datadir=" + data, "--auth-root-authentication-method=socket", "--skip-test-db", .. Settings]);
        _server = TestProcess.Start(new ProcessStartInfo("/usr/sbin/mariadbd", ["--no-defaults", "--user=nobody", "--datadir=" + data, "--socket=" + Socket, $"--pid-file={_folder}/pid", "--skip-networking", .. Settings]) { WorkingDirectory = "/" });
        Wait.Until(() => _server.HasExited || IsReady(), "MariaDB");
        Assert.False(_server.HasExited, "MariaDB did not start: " + _server.Errors);
    }

    private bool IsReady() => TestProcess.Run("mariadb", "--no-defaults", "--socket=" + Socket, "--user=root", "--execute", "select 1").ExitCode == 0;

    private void Ask(string statement) => PostgresServer.Run("mariadb", "--no-defaults", "--socket=" + Socket, "--user=root", "--execute", statement);
}
