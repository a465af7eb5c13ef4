using Holdfast.EndToEnd.Tests.Labs;
using Holdfast.Lab.Hosts;
using Holdfast.Lab.Linux;
using Xunit;

namespace Holdfast.EndToEnd.Tests.Databases;

/// <summary>One database on two members and a witness, where no standby can replace another.</summary>
[Tier(Tier.Lab), Area(Area.Postgres)]
public sealed class ReplicationPairTests(TwoDatabaseNodesAndWitness lab)
    : IClassFixture<TwoDatabaseNodesAndWitness>,
        IAsyncLifetime
{
    private const string Block = "on-standby-loss: block";
    private const string Waiting = "FROM pg_stat_activity WHERE wait_event = 'SyncRep'";

    private ReplicatedDatabase _database = null!;
    private LabHost _primary = null!;
    private LabHost _standby = null!;

    public async Task InitializeAsync()
    {
        _database = await lab.SharedDatabaseAsync("a, b", Block);
        await _database.ApplyAsync(Block);
        _standby = await _database.SynchronousAsync();
        _primary = await _database.HealthyAsync();
        await _database.WriteAsync();
    }

    public async Task DisposeAsync()
    {
        await _database.WriteAsync();
        await _database.HealthyAsync();
        await _database.AssertNothingLostAsync();
    }

    // Replication rules 5 to 8.
    [DatabaseFact]
    public async Task Without_a_standby_no_commit_is_confirmed_and_a_restarted_primary_admits_no_clients()
    {
        await ReplicatedDatabase.CutReplicationAsync(_standby);
        var commit = _database.TrySqlAsync("INSERT INTO orders VALUES (-1)");
        await Safety.CheckAsync(() =>
            _database.UntilAsync(status => status.Flag("writesBlocked"), "writes are blocked")
        );
        await _database.UntilEventAsync(_primary, $"wait until standby {_standby.Name}");

        // Rule 7: a cancelled wait returns success with a warning, and its row is visible.
        Assert.Equal("t", await _database.SqlAsync($"SELECT pg_cancel_backend(pid) {Waiting}"));
        Assert.Contains("WARNING", (await commit).Output, StringComparison.Ordinal);
        Assert.Equal("1", await _database.SqlAsync("SELECT count(*) FROM orders WHERE id = -1"));

        // Rule 8: after a restart nobody sees that row, and the role says why.
        _primary.Send(Assert.Single(_database.Postmaster(_primary)), Signal.Kill);
        await lab.UntilSafeAsync(
            async () =>
                (await lab.Cluster.RoleAsync(_primary, _database.Name))
                    .GetRawText()
                    .Contains($"once synchronous standby {_standby.Name} has caught up", StringComparison.Ordinal),
            "the restarted primary waits for its standby"
        );
        Assert.NotEqual(0, (await _database.TrySqlAsync("SELECT 1", _primary)).ExitCode);

        // Rule 6: the promoted standby confirms no commit alone.
        await _primary.PowerOffAsync();
        await ReplicatedDatabase.RestoreReplicationAsync(_standby);
        await lab.OnlineAsync(_database.Name, _standby, _standby);
        Assert.Equal("0", await _database.SqlAsync("SELECT count(*) FROM orders WHERE id = -1", _standby));
        commit = _database.TrySqlAsync("INSERT INTO orders VALUES (-2)", _standby);
        await lab.UntilSafeAsync(
            async () => await _database.SqlAsync($"SELECT count(*) {Waiting}") == "1",
            "the commit waits"
        );

        await _primary.PowerOnAsync();
        Assert.Equal(0, (await commit).ExitCode);
    }

    // Replication rules 1 and 5.
    [DatabaseFact]
    public async Task A_primary_that_continued_alone_is_replaced_only_by_force()
    {
        await _database.ApplyAsync("on-standby-loss: continue");
        await ReplicatedDatabase.CutReplicationAsync(_standby);
        await _database.SqlAsync("INSERT INTO orders VALUES (-3)");
        Assert.Empty(
            (
                await Safety.CheckAsync(() =>
                    _database.UntilAsync(status => !status.Flag("canFailOver"), "no failover")
                )
            ).Synchronous()
        );

        await _primary.PowerOffAsync();
        await ReplicatedDatabase.RestoreReplicationAsync(_standby);
        await lab.UntilSafeAsync(
            async () =>
                (await _database.CommandAsync("role", "explain", _database.Name)).Contains(
                    "would lose",
                    StringComparison.Ordinal
                ),
            "the role waits and explains the loss"
        );
        await _database.CommandAsync(
            "database",
            "promote",
            _database.Name,
            "--node",
            _standby.Name,
            "--force",
            "--yes"
        );
        await _database.WriteAsync();

        Assert.Equal("forced", (await _database.StatusAsync()).LastPromotion().Text("kind"));
        Assert.Equal("0", await _database.SqlAsync("SELECT count(*) FROM orders WHERE id = -3"));
        await _primary.PowerOnAsync();
    }

    [DatabaseFact]
    [Slow]
    public async Task An_asynchronous_failover_reports_what_it_lost()
    {
        await _database.ApplyAsync("replication: asynchronous");
        await _database.UntilAsync(status => status.Synchronous().Count == 0, "no standby is synchronous");
        await _database.AssertNothingLostAsync();
        await ReplicatedDatabase.CutReplicationAsync(_standby);
        await _database.SqlAsync("INSERT INTO orders SELECT generate_series(-2000, -1000)");
        await _database.UntilAsync(
            status => status.Member(_standby).TryGetProperty("lagBytes", out var lag) && lag.ToString().Length > 4,
            "the lag is reported"
        );

        await _primary.PowerOffAsync();
        await ReplicatedDatabase.RestoreReplicationAsync(_standby);
        await _database.WriteAsync();

        var promotion = (await _database.StatusAsync()).LastPromotion();
        Assert.Equal("asynchronousFailover", promotion.Text("kind"));
        Assert.InRange(promotion.Number("lostBytes"), 10_000, 16 << 20);
        await _database.UntilEventAsync(_standby, "This loses");
        await _primary.PowerOnAsync();
    }

    [DatabaseFact]
    public async Task Maintenance_repairs_nothing_and_a_stopped_or_deleted_role_keeps_its_data()
    {
        await _database.CommandAsync("role", "maintenance", _database.Name, "--for", "10m");
        await lab.RenewedAsync(_standby);
        _standby.Send(Assert.Single(_database.Postmaster(_standby)), Signal.Kill);
        await _database.UntilAsync(status => status.Flag("writesBlocked"), "the standby is missed");
        Assert.Empty(_database.Postmaster(_standby));
        await _database.CommandAsync("role", "maintenance", _database.Name, "--end");
        await _database.WriteAsync();

        await _database.CommandAsync("role", "stop", _database.Name);
        await UntilStoppedAsync();
        await _database.CommandAsync("role", "start", _database.Name);
        await _database.WriteAsync();

        await lab.UntilAsync(() => _primary.DeleteAsync($"roles/{_database.Name}"), "the role is deleted");
        await UntilStoppedAsync();
        await lab.UntilAsync(
            async () => (await lab.Cluster.RolesAsync(_database.Asked)).Count == 0,
            "the role is gone"
        );
        await _database.ApplyAsync(Block);
    }

    private Task UntilStoppedAsync() =>
        lab.UntilAsync(
            () => _database.Postmaster(_primary).Count + _database.Postmaster(_standby).Count == 0,
            "no server runs"
        );
}
