using Holdfast.Protection.Databases;

namespace Holdfast.Protection.Tests.Databases;

/// <summary>What Holdfast shows as recoverable is there.</summary>
[Tier(Tier.Integration), Area(Area.Backup), Slow]
public sealed class PostgresUsableTests : IAsyncLifetime
{
    private readonly DatabaseLab _lab = new();

    private DatabaseRehearsal Rehearsal => new(_lab.Engine("orders"), _lab.Vault, TimeProvider.System);

    public Task InitializeAsync() => _lab.InitializeAsync();

    public Task DisposeAsync() => _lab.DisposeAsync();

    [Fact]
    public async Task The_window_grows_while_the_server_is_idle_but_not_when_its_WAL_goes_elsewhere()
    {
        await _lab.BackupAsync("orders");
        await _lab.LogAsync("orders");
        Assert.Null((await _lab.StoreWalAsync("orders", _lab.Server)).SecuredUntil); // The run's own time counts.

        var asked = TimeProvider.System.GetUtcNow();
        _lab.Server.Ask("insert into orders (what) values ('lost')");
        _lab.Server.Archive();
        Array.ForEach(Directory.GetFiles(_lab.Server.Spool), File.Delete);
        var result = await _lab.StoreWalAsync("orders", _lab.Server);

        Assert.True(result.IsArchiveFailing);
        Assert.True(result.SecuredUntil < asked);
    }

    [Fact]
    public async Task A_preview_names_the_settings_of_a_server_that_archives_elsewhere()
    {
        var engine = _lab.Engine("orders");

        Assert.Null(await engine.FindArchiveObstacleAsync(_lab.Server.Spool, default));
        Assert.Contains("archive --spool /srv/other", await engine.FindArchiveObstacleAsync("/srv/other", default));
    }

    [Fact]
    public async Task A_dump_of_a_table_has_the_rows_of_its_children_or_fails()
    {
        _lab.Server.Ask(
            "create table old_orders () inherits (orders); insert into old_orders (what) values ('inherited'); "
                + "create extension file_fdw; create server files foreign data wrapper file_fdw; "
                + "create foreign table far () inherits (other) server files options (filename '/dev/null')"
        );
        await _lab.BackupAsync("orders");

        Assert.Contains("inherited", await DumpAsync("orders"));
        Assert.Contains(
            "rows of public.far",
            (await Assert.ThrowsAsync<HoldfastException>(() => DumpAsync("other"))).Message
        );
    }

    [Fact]
    public async Task A_temporary_server_preloads_the_extensions_of_its_source()
    {
        _lab.Server.Ask("alter system set shared_preload_libraries = pg_stat_statements");
        _lab.Server.Stop();
        _lab.Server.Start();
        await _lab.BackupAsync("orders");
        var restored = await _lab.RestoreAsync("orders", RecoveryTarget.Immediate);

        await using var server = await _lab.Engine("orders").StartTemporaryAsync(restored, default);

        var processes = PostgresServer.Run("pgrep", "-f", $"^[^ ]*/postgres .*{restored.Folder}");
        Assert.Contains("pg_stat_statements.so", await File.ReadAllTextAsync($"/proc/{processes.Trim()}/maps"));
    }

    private async Task<string> DumpAsync(string table)
    {
        var request = new DatabaseDumpRequest("postgres", $"{_lab.Folder}/{table}.sql") { Tables = [table] };
        var chain = await _lab.ChainAsync("orders");
        await Rehearsal.DumpAsync(chain, RecoveryTarget.Immediate, null, request, _lab.Folder, default);
        return await File.ReadAllTextAsync(request.Output);
    }
}
