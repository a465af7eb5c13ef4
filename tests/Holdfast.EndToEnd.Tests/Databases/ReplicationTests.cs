using Holdfast.EndToEnd.Tests.Labs;
using Holdfast.Lab.Hosts;
using Holdfast.Lab.Linux;
using Xunit;

namespace Holdfast.EndToEnd.Tests.Databases;

/// <summary>One database on three members, which each test finds healthy and leaves with all its rows.</summary>
[Tier(Tier.Lab), Area(Area.Postgres)]
public sealed class ReplicationTests(ThreeDatabaseNodes lab) : IClassFixture<ThreeDatabaseNodes>, IAsyncLifetime
{
    private ReplicatedDatabase _database = null!;
    private LabHost _primary = null!;

    public async Task InitializeAsync()
    {
        _database = await lab.SharedDatabaseAsync("a, b, c");
        _primary = await _database.HealthyAsync();
        await _database.WriteAsync();
    }

    public async Task DisposeAsync()
    {
        await _database.WriteAsync();
        await _database.HealthyAsync();
        await _database.AssertNothingLostAsync();
    }

    [DatabaseFact]
    public async Task Killing_the_agent_of_the_primary_causes_no_failover_and_no_restart()
    {
        const string Started = "SELECT pg_postmaster_start_time()";
        var before = await _database.SqlAsync(Started);

        await lab.ReplaceAgentAsync(_primary, _database.Name);
        await lab.RenewedAsync(_primary);
        await _database.WriteAsync();

        Assert.Same(_primary, await _database.HealthyAsync());
        Assert.Equal(before, await _database.SqlAsync(Started));
    }

    // Replication rules 1 and 9 to 12.
    [DatabaseFact]
    [Smoke]
    public async Task After_a_power_cut_a_standby_is_promoted_and_the_former_primary_is_rewound()
    {
        var standby = await _database.SynchronousAsync();
        Assert.Equal("2", await _database.SqlAsync("SELECT count(*) FROM pg_replication_slots", standby));

        await _database.PowerOffDivergedAsync(_primary);

        Assert.Equal("failover", (await _database.StatusAsync()).LastPromotion().Text("kind"));
        await _primary.PowerOnAsync();
        await _database.HealthyAsync();

        // The new primary can report the connection before the member reports its directory.
        await Safety.CheckAsync(() =>
            _database.UntilAsync(
                status => status.Member(_primary).GetProperty("divergedWal").GetArrayLength() > 0,
                "the diverged WAL is listed"
            )
        );
        var kept = (await _database.StatusAsync()).Member(_primary).GetProperty("divergedWal")[0].Text("path");
        Assert.NotEmpty(await _primary.ShellAsync($"ls {kept}"));
        Assert.Contains(kept, await _database.EventsAsync(_primary), StringComparison.Ordinal);
        Assert.Equal("0", await _database.SqlAsync("SELECT count(*) FROM orders WHERE id = -1", _primary));

        await _primary.ShellAsync($"rm -r {kept}");
        await _database.UntilAsync(
            status => !status.Member(_primary).GetRawText().Contains(kept, StringComparison.Ordinal),
            "the deleted directory is no longer listed"
        );
    }

    // Replication rule 14.
    [DatabaseFact]
    [Smoke]
    public async Task A_move_and_a_drain_are_lossless_switchovers()
    {
        var target = Third(await _database.SynchronousAsync());
        await _database.SqlAsync("SET synchronous_commit = off; INSERT INTO orders VALUES (-2)");

        await lab.Cluster.MoveAsync(_primary, _database.Name, target.Name);
        await _database.HealthyAsync(status => status.Text("primary") == target.Name);

        Assert.Equal("switchover", (await _database.StatusAsync()).LastPromotion().Text("kind"));
        Assert.Equal("1", await _database.SqlAsync("SELECT count(*) FROM orders WHERE id = -2"));

        await _database.CommandAsync("node", "drain", target.Name);
        await lab.UntilAsync(() => _database.Postmaster(target).Count == 0, "the drained member has stopped");
        await _database.WriteAsync();
        Assert.Equal("switchover", (await _database.StatusAsync()).LastPromotion().Text("kind"));
        await _database.CommandAsync("node", "resume", target.Name);
    }

    // Replication rules 2 to 4.
    [DatabaseFact]
    public async Task A_synchronous_standby_that_stalls_or_is_cut_off_from_the_primary_is_replaced()
    {
        var first = await _database.SynchronousAsync();
        var receiver = Assert.Single(ReplicatedDatabase.Processes(first, "walreceiver"));
        first.Send(receiver, Signal.Stop);
        await _database.WriteAsync();
        var second = await _database.SynchronousAsync(except: first);
        first.Send(receiver, Signal.Continue);
        Assert.Equal($"ANY 1 (\"holdfast:{second.Name}\")", await _database.SqlAsync("SHOW synchronous_standby_names"));

        await ReplicatedDatabase.CutReplicationAsync(second);
        await _database.WriteAsync();
        await ReplicatedDatabase.RestoreReplicationAsync(second);
        Assert.Contains($"wait for {first.Name}.", await _database.EventsAsync(_primary), StringComparison.Ordinal);
    }

    [DatabaseFact]
    public async Task A_replaced_agent_leaves_the_server_alone_and_a_crashed_primary_restarts()
    {
        var postmaster = Assert.Single(_database.Postmaster(_primary));
        var session = _database.TrySqlAsync("SELECT pg_sleep(50)");
        await lab.UntilAsync(() => ReplicatedDatabase.Processes(_primary, "SELECT").Count > 0, "a session is open");
        var timeline = (await _database.StatusAsync()).Number("timeline");

        await lab.UntilAsync(() => _primary.Find(ProductProcess.StandbyAgent).Count == 1, "an agent stands by");
        _primary.Send(_primary.Find(ProductProcess.Agent)[0], Signal.Kill);
        await lab.UntilAsync(
            async () =>
                (await lab.Cluster.TryCommandAsync(_primary, "events", "--node", _primary.Name, "--limit", "4")).Output
                    is var events
                && events.Contains($"Role {_database.Name} is online", StringComparison.Ordinal)
                && events.Contains("adopted", StringComparison.Ordinal),
            "the next agent has adopted the primary"
        );
        await _database.WriteAsync();
        Assert.Equal([postmaster], _database.Postmaster(_primary));
        Assert.False(session.IsCompleted);

        _primary.Send(postmaster, Signal.Kill);
        await session;
        await _database.HealthyAsync(status => status.Number("timeline") > timeline);
        var status = await _database.StatusAsync();
        Assert.Equal((_primary.Name, "restart"), (status.Text("primary"), status.LastPromotion().Text("kind")));
    }

    [DatabaseFact]
    public async Task A_changed_parameter_reaches_every_member_and_the_primary_restarts_last_by_switchover()
    {
        await _database.ApplyAsync("parameters: { max_connections: 123, work_mem: 7MB }");

        foreach (var host in lab.Cluster.Hosts)
        {
            const string Sql = "SELECT current_setting('max_connections'), current_setting('work_mem')";
            await lab.UntilAsync(
                async () => (await _database.TrySqlAsync(Sql, host)).Output.Trim() == "123|7MB",
                $"{host.Name} has the new parameters"
            );
        }

        Assert.NotEqual(_primary, await _database.HealthyAsync());
        Assert.Equal("switchover", (await _database.StatusAsync()).LastPromotion().Text("kind"));
    }

    [DatabaseFact]
    public async Task A_synchronous_standby_is_replaced_before_it_is_cloned_again_on_request()
    {
        var standby = await _database.SynchronousAsync();

        await _database.CommandAsync("database", "reinit", _database.Name, "--node", standby.Name, "--yes");

        await _database.UntilEventAsync(standby, "an administrator requested it");
        Assert.DoesNotContain(standby.Name, (await _database.StatusAsync()).Synchronous());

        // A changed password is restored, which the next clone needs.
        await _database.HealthyAsync();
        await _database.SqlAsync("ALTER ROLE holdfast_replication PASSWORD 'rotated'");
        await _database.UntilEventAsync(_primary, "The password of holdfast_replication was changed");

        // A standby that is promoted by hand is cloned again, and its diverged WAL is kept.
        await _database.TrySqlAsync("SELECT pg_promote()", standby);
        await _database.UntilEventAsync(standby, "because it was promoted by hand");
        await _database.HealthyAsync(status => status.Member(standby).Flag("isStreaming"));
        var kept = (await _database.StatusAsync()).Member(standby).GetProperty("divergedWal")[0].Text("path");
        Assert.NotEmpty(await standby.ShellAsync($"ls {kept}"));
    }

    [DatabaseFact]
    public async Task Without_the_store_the_synchronous_standby_stays_required_and_a_failover_keeps_what_the_other_has()
    {
        var standby = await _database.SynchronousAsync();
        var ahead = Third(standby);

        // Without a quorum the primary cannot replace its synchronous standby (replication rule 3).
        await lab.RenewedAsync(_primary);
        standby.StallStore();
        ahead.StallStore();
        await ReplicatedDatabase.CutReplicationAsync(standby);
        var commit = _database.TrySqlAsync("INSERT INTO orders VALUES (-3)");
        await lab.UntilAsync(
            async () =>
                (await _database.SqlAsync("SHOW synchronous_standby_names")).StartsWith(
                    "ANY 2",
                    StringComparison.Ordinal
                ),
            "the primary requires both standbys"
        );
        Assert.Equal("1", await _database.SqlAsync("SELECT count(*) FROM orders WHERE id = -3", ahead));
        Assert.False(commit.IsCompleted);

        await _primary.PowerOffAsync();
        await ReplicatedDatabase.RestoreReplicationAsync(standby);
        standby.ResumeStore();
        ahead.ResumeStore();
        await _database.WriteAsync();

        Assert.Equal("1", await _database.SqlAsync("SELECT count(*) FROM orders WHERE id = -3"));
        await _primary.PowerOnAsync();
        await commit;
    }

    [DatabaseFact]
    [Slow]
    public async Task A_primary_with_a_full_disk_fails_over_and_rejoins_when_there_is_space()
    {
        const string Filler = $"{DatabaseCluster.DataRoot}/filler";
        await _primary.ShellAsync(
            $"fallocate -l $(($(stat -f -c '%a * %S' {DatabaseCluster.DataRoot}))) {Filler} || true"
        );

        // A restart in place can succeed on recycled WAL segments, so the client writes on.
        await lab.UntilAsync(
            async () =>
            {
                await _database.TrySqlAsync(
                    "SELECT pg_logical_emit_message(true, 'x', repeat('x', 8000000))",
                    _primary
                );
                return (await _database.StatusAsync()).LastPromotion().Text("to") != _primary.Name;
            },
            "another member is promoted"
        );
        await _database.WriteAsync();
        await _primary.ShellAsync($"rm {Filler}");
    }

    [DatabaseFact]
    [Slow]
    public async Task A_hung_postmaster_is_noticed()
    {
        var postmaster = Assert.Single(_database.Postmaster(_primary));

        _primary.Send(postmaster, Signal.Stop);

        await _database.UntilAsync(status => status.Text("health") == "unavailable", "the hang is reported");
        _primary.Send(postmaster, Signal.Continue);
    }

    [DatabaseFact]
    [Slow]
    public async Task A_primary_whose_data_directory_is_deleted_fails_over_and_is_cloned_again()
    {
        await _primary.ShellAsync($"rm -rf {_database.DataDirectory} || rm -rf {_database.DataDirectory}");

        await _database.UntilAsync(status => status.Text("health") == "unavailable", "it is unavailable");
        await _database.UntilEventAsync(_primary, "is missing or empty");
        Assert.NotEqual(_primary, await _database.HealthyAsync());
    }

    private LabHost Third(LabHost standby) => lab.Cluster.Hosts.Single(host => host != _primary && host != standby);
}
