using Holdfast.Agent.Resources.Postgres.Server;
using Holdfast.Contracts.Helpers.Postgres;
using Holdfast.Leash.Protocol;
using Holdfast.Linux.Files;
using Holdfast.Testing;

namespace Holdfast.Cli.Tests.Databases.Members;

[Tier(Tier.Integration), Area(Area.Postgres)]
public sealed class FailoverTests
{
    [RootFact]
    [Slow]
    public async Task Members_fail_over_across_skipped_timelines_rejoin_and_switch_back()
    {
        await using var lab = await MemberLab.StartAsync();
        var (a, b, c) = (lab.Add("a"), lab.Add("b"), lab.Add("c-1"));
        await a.CreatePrimaryAsync();
        await b.CloneAndStartAsync(a);
        await c.CloneAndStartAsync(a);
        var original = await a.Server.InspectAsync(default);
        Assert.True(original.IsOriginal);
        Assert.NotEqual(original.CopyId, (await b.Server.InspectAsync(default)).CopyId);

        // Replication rule 4: explicit, quoted names.
        await a.ConfigureAsync(settings => settings with { SynchronousStandbys = [c.Options.Node, b.Options.Node] });
        Assert.Equal("ANY 2 (\"holdfast:b\", \"holdfast:c-1\")", await a.SqlAsync("SHOW synchronous_standby_names"));
        var sample = await a.UntilAsync(seen => seen.Standbys.Count(link => link.IsSynchronous) == 2);
        Assert.Equal([b.Options.Node, c.Options.Node], sample.SynchronousStandbys.AsEnumerable());
        await a.SqlAsync("INSERT INTO t VALUES ('1')");

        // A streaming standby is sampled without a WAL sender, which every commit would wake.
        await Wait.UntilAsync(async () =>
            (await b.UntilAsync(_ => true)).Position == (await a.UntilAsync(_ => true)).Position
            && await b.SqlAsync("SELECT count(*) FROM pg_stat_replication") == "0"
        );

        // The short timeouts are for members only.
        const string Timeouts =
            "SELECT current_setting('wal_sender_timeout') || ' ' || current_setting('wal_receiver_timeout')";
        Assert.Equal(("1min 1min", "1min 5s"), (await a.SqlAsync(Timeouts), await b.SqlAsync(Timeouts)));
        Assert.Contains(
            "-c wal_sender_timeout=5s",
            await b.SqlAsync("SHOW primary_conninfo"),
            StringComparison.Ordinal
        );

        // Replication rule 6: a standby's checkpointer knows before any promotion that commits must wait.
        Assert.NotEqual("", await b.SqlAsync("SHOW synchronous_standby_names"));

        // b stops receiving, so both a and c get ahead of it.
        await b.KeepSlotsAsync(a, c);
        await b.ConfigureAsync(settings => settings with { Upstream = null });
        await b.UntilAsync(seen => seen.StreamingFrom is null);

        // Replication rule 7: a cancelled wait reports success and shows the row, which the failover then loses.
        var unconfirmed = a.SqlAsync("INSERT INTO t VALUES ('lost')");
        await a.UntilAsync(seen => seen.WaitingCommits == 1);
        await a.SqlAsync("SELECT pg_cancel_backend(pid) FROM pg_stat_activity WHERE wait_event = 'SyncRep'");
        await unconfirmed;
        Assert.Equal("1,lost", await a.RowsAsync());
        await c.CatchUpAsync(a);
        await a.CrashAsync();

        var stale = lab.Warrant("orders") with { Incarnation = 0 };
        await Assert.ThrowsAsync<LeashRefusedException>(() =>
            b.Server.PromoteAsync("orders/db", stale, "", 5, default)
        );
        Assert.Equal(
            "database.promotion-failed",
            (await Assert.ThrowsAsync<HoldfastException>(() => b.PromoteAsync(2))).Code
        );
        var before = await b.UntilAsync(seen => !seen.IsPrimary);
        var fork = await b.PromoteAsync(5);
        Assert.Equal(before.Position, fork);
        Assert.Equal(fork, await b.PromoteAsync(5));
        await b.SqlAsync("INSERT INTO t VALUES ('2')");
        await b.Server.CheckpointAsync(default);
        var source = await b.AsSourceAsync();
        Assert.Equal(5, source.Timeline);

        // Replication rule 13: the source must be the recorded database and timeline.
        await AssertRefusedAsync("database.other-database", a, source with { SystemId = "1" });
        await AssertRefusedAsync("database.source-not-ready", a, source with { Timeline = 6 });

        // Replication rule 18: neither a rewind nor a clone replaces commits that no failover explains.
        var unexplained = source with { ExplainedTimelines = [2, 3, 4] };
        await AssertRefusedAsync("database.diverged-unexplained", a, unexplained);
        await DataDirectoryTests.AssertRefusedAsync(
            "database.diverged-unexplained",
            a.Server.CloneAsync(unexplained, default)
        );

        // Replication rules 10 and 11, for a crashed primary and for a running standby.
        Assert.Equal(Lineage.Diverged, await c.Server.CompareAsync(source, default));
        foreach (var member in new[] { a, c })
        {
            var rejoined = await member.Server.RejoinAsync(source, default);
            Assert.Contains("The copy was rewound to follow b.", rejoined.Notes.AsEnumerable());
            Assert.NotEqual(original.CopyId, rejoined.CopyId);
            var diverged = Assert.Single(rejoined.Diverged);
            Assert.Equal(fork, diverged.Fork);
            Assert.InRange(diverged.Bytes, 1, 1 << 20);
            var segment = Directory.GetFiles(diverged.Path, "000000020*").Single();
            Assert.True(File.ReadAllBytes(segment).AsSpan().IndexOf("lost"u8) > 0);
            Assert.True(File.Exists($"{member.Data}/standby.signal"));
            await member.StartAsync(b);
            await member.CatchUpAsync(b);
            Assert.Equal("1,2", await member.RowsAsync());
        }

        // Replication rule 14. The former primary and the third member follow without a rewind.
        await a.KeepSlotsAsync(b, c);
        var shutdown = (await b.Server.StopAsync(TestMember.Patience, default))!.Value;
        await Safety.CheckAsync(() =>
            a.UntilAsync(seen => seen.Position.Timeline == shutdown.Timeline && seen.Position.Lsn > shutdown.Lsn)
        );
        await a.PromoteAsync(8);
        await a.SqlAsync("INSERT INTO t VALUES ('3')");
        Assert.Equal(Lineage.Follows, await b.Server.CompareAsync(await a.AsSourceAsync(), default));
        await b.StartAsync(a);
        await c.ConfigureAsync(settings => settings with { Upstream = a.AsUpstream });
        foreach (var member in new[] { b, c })
        {
            await member.CatchUpAsync(a);
            Assert.Equal("1,2,3", await member.RowsAsync());
        }

        Assert.Null(await c.Server.StopAsync(TestMember.Patience, default));
        Assert.False(File.Exists($"{lab.Root}/run-c-1-postgresql/orders/server.key"));

        // A directory that was swapped for another copy is not started.
        await MemberLab.ShellAsync($"cp {b.Data}/{MemberFiles.Marker} {c.Data}");
        await c.FailStartAsync();
        Assert.EndsWith("no longer holds this member's copy", c.Server.LastError(), StringComparison.Ordinal);

        // A crashed primary returns as a standby, despite a stray placeholder and overflowed subtransactions.
        await using var batch = await a.ConnectAsync();
        var savepoints = string.Concat(Enumerable.Repeat("SAVEPOINT s; INSERT INTO t VALUES ('open');", 100));
        await using var command = new Npgsql.NpgsqlCommand("BEGIN;" + savepoints, batch);
        await command.ExecuteNonQueryAsync();
        await a.Server.CheckpointAsync(default);
        await a.CrashAsync();
        await MemberLab.ShellAsync($": >{a.Data}/pg_wal/00000009.history; : >{a.Data}/postmaster.pid");
        await a.StartAsync();
        Assert.False((await a.UntilAsync(_ => true)).IsPrimary);
        await a.PromoteAsync(9);
        Assert.Equal("1,2,3", await a.RowsAsync());
    }

    [RootFact]
    [Slow]
    public async Task A_rewind_waits_for_the_checkpoint_and_an_interrupted_one_is_followed_by_a_clone()
    {
        await using var lab = await MemberLab.StartAsync();
        var a = lab.Add("a", options => options with { BinDirectory = $"{lab.Root}/bin" });
        var b = lab.Add("b");

        // This pg_rewind overwrites the marker, as the real one does, and then hangs.
        await MemberLab.ShellAsync(
            $"""
            mkdir {lab.Root}/bin; cd {lab.Root}/bin; ln -s {MemberLab.Bin}/* .; rm pg_rewind
            printf '#!/bin/sh\ncp {b.Data}/holdfast_member.json .; : >rewinding; exec sleep 600\n' >pg_rewind; chmod 755 pg_rewind
            """,
            "root"
        );
        await a.CreatePrimaryAsync();
        b.Configuration = b.Configuration with
        {
            Parameters = new Dictionary<string, string> { ["checkpoint_timeout"] = "1d" },
        };
        await b.CloneAndStartAsync(a);
        await a.SqlAsync("CREATE TABLE dirty AS SELECT generate_series(1, 100000)"); // Spreads the first checkpoint.
        await b.CatchUpAsync(a);
        await b.KeepSlotsAsync(a);
        await b.PromoteAsync(3);
        await a.SqlAsync("INSERT INTO t VALUES ('lost')");
        await b.SqlAsync("INSERT INTO t VALUES ('kept')");
        var source = await b.AsSourceAsync();

        // Replication rule 9.
        await AssertRefusedAsync("database.source-not-ready", a, source);
        await b.Server.CheckpointAsync(default);

        // Replication rule 10.
        var rejoin = a.Server.RejoinAsync(source, default);
        await Wait.UntilAsync(() => File.Exists($"{a.Data}/rewinding") || rejoin.IsCompleted);
        await a.CrashAsync();
        await Assert.ThrowsAsync<HoldfastException>(() => rejoin);
        await a.ReplaceAgentAsync();
        Assert.Equal(DataDirectoryState.Interrupted, (await a.Server.InspectAsync(default)).State);
        Assert.Equal(
            "database.directory-not-ready",
            (await Assert.ThrowsAsync<HoldfastException>(() => a.StartAsync(b))).Code
        );
        await Assert.ThrowsAsync<HoldfastException>(() => a.Server.InitializeAsync(default));

        var cloned = await a.Server.RejoinAsync(source, default);
        Assert.Single(cloned.Diverged);
        Assert.False(File.Exists($"{a.Data}/rewinding"));
        await a.StartAsync(b);
        await a.CatchUpAsync(b);
        Assert.Equal("kept", await a.RowsAsync());
    }

    [RootFact]
    [Slow]
    public async Task A_rewind_reads_recycled_WAL_from_the_spool_and_every_diverged_directory_is_listed()
    {
        await using var lab = await MemberLab.StartAsync();
        var (a, b) = (lab.Add("a"), lab.Add("b"));
        await a.CreatePrimaryAsync();
        await b.CloneAndStartAsync(a);
        await b.KeepSlotsAsync(a);
        await a.SqlAsync("INSERT INTO t VALUES ('1')");
        var earlier = await a.SqlAsync("SELECT pg_walfile_name(pg_switch_wal())");
        await a.SqlAsync("INSERT INTO t VALUES ('2')");
        await b.CatchUpAsync(a);
        await b.PromoteAsync(3);
        await b.Server.CheckpointAsync(default);
        await a.SqlAsync("INSERT INTO t VALUES ('lost')");

        // Replication rule 10: the WAL between the last common checkpoint and the fork is no longer in pg_wal.
        await MemberLab.ShellAsync($"cd {a.Data}; mkdir -p {MemberFiles.Spool}; cp pg_wal/0* {MemberFiles.Spool}");
        await a.Server.StopAsync(TestMember.Patience, default);
        File.Delete($"{a.Data}/pg_wal/{earlier}");
        var first = await a.Server.RejoinAsync(await b.AsSourceAsync(), default);
        Assert.Contains("The copy was rewound to follow b.", first.Notes.AsEnumerable());

        await a.StartAsync(b);
        await a.CatchUpAsync(b);
        Assert.Equal("1,2", await a.RowsAsync());
        await a.PromoteAsync(4);
        await a.SqlAsync("INSERT INTO t VALUES ('lost again')");
        var discarding = await b.AsSourceAsync() with { DiscardedCopy = first.CopyId };
        var second = await a.Server.CloneAsync(discarding, default);
        Assert.Equal([3, 2], second.Diverged.Select(wal => wal.Fork.Timeline));

        Directory.Delete(second.Diverged[0].Path, recursive: true);
        Assert.Equal(first.Diverged[0], Assert.Single((await a.Server.InspectAsync(default)).Diverged));
    }

    [RootFact]
    [Slow]
    public async Task A_standby_that_missed_the_end_of_a_timeline_is_cloned_after_two_promotions_in_one_segment()
    {
        await using var lab = await MemberLab.StartAsync();
        var (a, behind, current) = (lab.Add("a"), lab.Add("b"), lab.Add("c"));
        a.Configuration = a.Configuration with
        {
            Managed = new Dictionary<string, string> { ["archive_mode"] = "always", ["archive_command"] = ":" },
        };
        await a.CreatePrimaryAsync();
        await behind.CloneAndStartAsync(a);
        await current.CloneAndStartAsync(a);
        await behind.CatchUpAsync(a);
        await behind.Server.StopAsync(TestMember.Patience, default);
        await a.SqlAsync("INSERT INTO t VALUES ('1')");
        await a.CrashAsync();
        await a.StartAsync();
        await current.ConfigureAsync(settings => settings with { Upstream = a.AsUpstream });
        var end = (await a.UntilAsync(seen => !seen.IsReplaying)).Position.Lsn;
        await current.UntilAsync(seen => seen.ReplayLsn >= end);
        await current.Server.StopAsync(TestMember.Patience, default);

        await a.PromoteAsync(3);
        await a.CrashAsync();
        await a.StartAsync();
        await a.PromoteAsync(4);
        var source = await a.AsSourceAsync();

        Assert.Equal(Lineage.WalRemoved, await behind.Server.CompareAsync(source, default));
        Assert.Equal(Lineage.Follows, await current.Server.CompareAsync(source, default));
        await behind.Server.RejoinAsync(source, default);
        foreach (var member in new[] { behind, current })
        {
            await member.StartAsync(a);
            await member.CatchUpAsync(a);
            Assert.Equal("1", await member.RowsAsync());
        }
    }

    private static async Task AssertRefusedAsync(string code, TestMember member, SourceServer source)
    {
        var marker = await File.ReadAllTextAsync($"{member.Data}/{MemberFiles.Marker}");
        Assert.Equal(
            code,
            (
                await Assert.ThrowsAsync<HoldfastException>(() =>
                    member.Server.RejoinAsync(source, default).WaitAsync(TestMember.Patience)
                )
            ).Code
        );
        Assert.Equal(marker, await File.ReadAllTextAsync($"{member.Data}/{MemberFiles.Marker}"));
    }
}
