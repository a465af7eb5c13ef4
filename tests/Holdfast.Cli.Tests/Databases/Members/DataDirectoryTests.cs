using Holdfast.Contracts.Helpers.Postgres;
using Holdfast.Linux.Files;
using Holdfast.Testing;

namespace Holdfast.Cli.Tests.Databases.Members;

[Tier(Tier.Integration), Area(Area.Postgres)]
public sealed class DataDirectoryTests
{
    [RootFact]
    [Slow]
    public async Task A_directory_that_is_not_this_members_is_never_changed()
    {
        await using var lab = await MemberLab.StartAsync();
        var (a, b, c) = (lab.Add("a"), lab.Add("b"), lab.Add("c"));
        await a.CreatePrimaryAsync();
        var source = await a.AsSourceAsync();
        await MemberLab.ShellAsync($"install -d -o postgres {lab.Root}/b {b.Data}", "root");

        foreach (var fill in new[] { "echo mine >notes", $"cp {a.Data}/{MemberFiles.Marker} ." })
        {
            await MemberLab.ShellAsync($"cd {b.Data}; {fill}");
            Assert.Equal(DataDirectoryState.Foreign, (await b.Server.InspectAsync(default)).State);
            await AssertRefusedAsync("database.directory-in-use", b.Server.InitializeAsync(default));
            await AssertRefusedAsync("database.directory-in-use", b.Server.CloneAsync(source, default));
            Assert.Equal("mine\n", await File.ReadAllTextAsync($"{b.Data}/notes"));
        }

        // A role that was deleted and created again finds another database under its own marker.
        var otherId = (await c.Server.InitializeAsync(default)).SystemId;
        await c.StartAsync();
        await c.PromoteAsync(2);
        await AssertRefusedAsync("database.other-database", c.Server.CloneAsync(source, default));
        await AssertRefusedAsync("database.directory-in-use", c.Server.InitializeAsync(default));
        Assert.Equal(otherId, (await c.Server.InspectAsync(default)).SystemId);
    }

    [RootFact]
    [Slow]
    public async Task A_standby_whose_WAL_was_removed_is_cloned_again_and_keeps_its_old_copy_until_then()
    {
        await using var lab = await MemberLab.StartAsync();
        var (a, b) = (lab.Add("a"), lab.Add("b"));
        a.Configuration = a.Configuration with
        {
            MaxSlotWalBytes = 1,
            Parameters = new Dictionary<string, string> { ["wal_keep_size"] = "0" },
        };
        await a.CreatePrimaryAsync();
        await a.ConfigureAsync(settings => settings with { MaxSlotWalBytes = 1 << 30 });

        // b initialized a database too, but never became a primary.
        await b.Server.InitializeAsync(default);
        var source = await a.AsSourceAsync();
        Assert.Equal(source.SystemId, (await b.Server.RejoinAsync(source, default)).SystemId);
        var first = await b.Server.CloneAsync(source, default);
        await MemberLab.ShellAsync($"install -d -o postgres {lab.Root}/wal", "root");
        await MemberLab.ShellAsync(
            $"cd {b.Data}; mv pg_wal/* {lab.Root}/wal; rmdir pg_wal; ln -s {lab.Root}/wal pg_wal"
        );

        await a.ConfigureAsync(settings => settings with { MaxSlotWalBytes = 1 });
        await a.SqlAsync("INSERT INTO t VALUES ('1')");
        await a.RecycleWalAsync();
        await a.ConfigureAsync(settings => settings with { MaxSlotWalBytes = 1 << 30 });

        // Two clones have not streamed, so a third waits for a higher limit.
        await b.StartAsync();
        await AssertRefusedAsync("database.clone-outrun", b.Server.CompareAsync(source, default));
        await b.ConfigureAsync(settings =>
            settings with
            {
                MaxSlotWalBytes = settings.MaxSlotWalBytes * 2,
                Parameters = new Dictionary<string, string> { ["wal_sender_timeout"] = "0" },
            }
        );
        Assert.Equal(Lineage.WalRemoved, await b.Server.CompareAsync(source, default));

        var interrupted = source with { Fill = (_, _) => throw new OperationCanceledException() };
        await Assert.ThrowsAsync<OperationCanceledException>(() => b.Server.RejoinAsync(interrupted, default));
        Assert.Equal(first.CopyId, (await b.Server.InspectAsync(default)).CopyId);
        Assert.False(Directory.Exists($"{b.Data}/{MemberFiles.Staging}"));

        var noBackup = source with
        {
            Fill = (_, _) => throw new HoldfastException(ErrorKind.NotFound, "test", "No backup."),
        };
        var second = await b.Server.RejoinAsync(noBackup, default);
        Assert.NotEqual(first.CopyId, second.CopyId);
        Assert.Empty(second.Diverged);
        Assert.Equal($"{lab.Root}/wal", new FileInfo($"{b.Data}/pg_wal").LinkTarget);
        await b.StartAsync(a);
        await b.CatchUpAsync(a);
        Assert.Equal("1", await b.RowsAsync());

        // A stalled standby and a hanging archiver do not hold up the primary's stop.
        await a.Server.StopAsync(TestMember.Patience, default);
        a.Configuration = a.Configuration with
        {
            Managed = new Dictionary<string, string> { ["archive_mode"] = "on", ["archive_command"] = "sleep 3600" },
        };
        await a.StartAsync();
        await a.PromoteAsync(3);
        await b.CatchUpAsync(a);
        await b.SqlAsync(
            "DO $$BEGIN EXECUTE format('COPY (SELECT WHERE false) TO PROGRAM %L', 'kill -STOP ' || (SELECT pid FROM pg_stat_wal_receiver)); END$$"
        );
        Assert.Equal(
            3,
            (await a.Server.StopAsync(TimeSpan.FromDays(1), default).WaitAsync(TestMember.Patience))?.Timeline
        );
        await b.SqlAsync(
            "DO $$BEGIN EXECUTE format('COPY (SELECT WHERE false) TO PROGRAM %L', 'kill -CONT ' || (SELECT pid FROM pg_stat_wal_receiver)); END$$"
        );

        // The primary's tablespace path holds files here, on this machine the primary's own.
        await a.StartAsync();
        await a.PromoteAsync(4);
        await MemberLab.ShellAsync($"install -d -o postgres {lab.Root}/space", "root");
        await b.Server.StopAsync(TestMember.Patience, default);
        await a.SqlAsync($"CREATE TABLESPACE space LOCATION '{lab.Root}/space'");
        await AssertRefusedAsync("database.tablespace-unusable", b.Server.CloneAsync(await a.AsSourceAsync(), default));
        Assert.Equal(second.CopyId, (await b.Server.InspectAsync(default)).CopyId);
    }

    [RootFact]
    [Slow]
    public async Task A_stopped_database_in_Debians_layout_is_adopted_with_its_settings_and_accounts()
    {
        await using var lab = await MemberLab.StartAsync();
        var (a, b) = (lab.Add("a"), lab.Add("b"));
        var config = $"{lab.Root}/a/15/main";
        var psql = $"psql -h {config} -p {lab.Port} -U boss -d template1";
        var start = $"pg_ctl -D {config} -l {config}/log -w start";
        var stop = $"pg_ctl -D {a.Data} -w stop";
        await MemberLab.ShellAsync($"install -d -o postgres {lab.Root}/a", "root");
        await MemberLab.ShellAsync(
            $"""
            initdb -N -U boss -A trust -D {a.Data}; mkdir -p {config}/conf.d; cd {config}
            rm {a.Data}/pg_hba.conf {a.Data}/pg_ident.conf {a.Data}/postgresql.conf; echo auto >start.conf; : >pg_ident.conf
            echo boss >admins; printf 'local all all trust\nhost all @admins all md5\n' >pg_hba.conf
            printf "work_mem = 9MB\nmax_connections = 33\nwal_level = minimal\nmax_wal_senders = 0\n" >conf.d/tuning.conf
            printf "data_directory = '{a.Data}'\nport = {lab.Port}\nlisten_addresses = ''\nunix_socket_directories = '{config}'\ninclude_dir = 'conf.d'\n" >postgresql.conf
            """
        );
        try
        {
            await MemberLab.ShellAsync(
                $"""
                {start}
                {psql} -c "ALTER ROLE boss PASSWORD 'old'" -c 'DROP DATABASE postgres' -c 'CREATE UNLOGGED TABLE u AS SELECT 1 n' -c "ALTER SYSTEM SET archive_command = 'false'"
                """
            );
            var running = await AssertRefusedAsync("database.adopt-running", a.Server.AdoptAsync(config, default));
            Assert.EndsWith("pg_ctlcluster 15 main stop", running.Hint, StringComparison.Ordinal);
            await MemberLab.ShellAsync(stop);
            await AssertRefusedAsync("database.adopt-unlogged", a.Server.AdoptAsync(config, default));
            await MemberLab.ShellAsync($"{start}; {psql} -c 'ALTER TABLE u SET LOGGED'");
        }
        finally
        {
            await MemberLab.ShellAsync($"{stop} || true");
        }

        await MemberLab.ShellAsync($": >{a.Data}/standby.signal");
        await AssertRefusedAsync("database.adopt-standby", a.Server.AdoptAsync(config, default));
        File.Delete($"{a.Data}/standby.signal");
        await AssertRefusedAsync("database.adopt-configuration", a.Server.AdoptAsync(null, default));
        foreach (
            var (code, file, line) in new[]
            {
                ("certificate", "postgresql.conf", "ssl = on"),
                ("archiving", "postgresql.conf", "archive_mode = on"),
                ("archiving", "postgresql.conf", "archive_mode = always"),
                ("local-path", "postgresql.conf", "ssl_ca_file = '/etc/ca.crt'"),
                ("local-path", "postgresql.conf", "logging_collector = on\nlog_directory = '/var/log/db'"),
                ("trust", "pg_hba.conf", "host all all 0.0.0.0/0 trust"),
            }
        )
        {
            var original = await File.ReadAllTextAsync($"{config}/{file}");
            await File.WriteAllTextAsync($"{config}/{file}", original + line);
            await AssertRefusedAsync($"database.adopt-{code}", a.Server.AdoptAsync(config, default));
            await File.WriteAllTextAsync($"{config}/{file}", original);
        }

        Assert.Equal("auto\n", await File.ReadAllTextAsync($"{config}/start.conf"));

        await MemberLab.ShellAsync(
            $"""
            echo 'host all nobody 127.0.0.1/32 trust' >>{config}/pg_hba.conf
            echo "SELECT pg_create_physical_replication_slot('barman')" |
                postgres --single -D {config} -c wal_level=replica template1
            """
        );
        var adopted = await a.Server.AdoptAsync(config, default);
        Assert.Contains(adopted.Notes, note => note.EndsWith("a failover: barman.", StringComparison.Ordinal));
        Assert.Contains(adopted.Notes, note =>
            note.Contains("archive_command, data_directory", StringComparison.Ordinal)
        );
        Assert.EndsWith("\ndisabled\n", await File.ReadAllTextAsync($"{config}/start.conf"), StringComparison.Ordinal);
        Directory.Delete(config, recursive: true);
        await a.StartAsync();
        await a.PromoteAsync(adopted.NewestTimeline + 1);
        await b.CloneAndStartAsync(a);
        await b.CatchUpAsync(a);
        const string Settings = "SELECT current_setting('work_mem') || ' ' || current_setting('max_connections')";
        Assert.Equal("9MB 33", await b.SqlAsync(Settings, "boss", "old"));

        // Replication rule 10: an adopted database may have no checksums.
        Assert.Equal("on", await a.SqlAsync("SHOW wal_log_hints"));
    }

    [RootFact]
    [Slow]
    public async Task A_staged_database_becomes_the_first_copy_and_a_staged_backup_a_standby()
    {
        await using var lab = await MemberLab.StartAsync();
        var (a, b) = (lab.Add("a"), lab.Add("b"));
        var restored = await a.Server.RestoreAsync(
            // The backup of a replicated role has its accounts.
            (path, _) =>
                MemberLab.ShellAsync(
                    $"initdb -N -A trust -D {path}; echo 'CREATE ROLE holdfast_admin' | postgres --single -D {path} postgres"
                ),
            default
        );
        Assert.True(restored.IsOriginal);
        await a.StartAsync();
        await a.PromoteAsync(2);

        var copy = $"pg_basebackup -N -c fast -h {lab.Root}/run-a-postgresql/orders/socket -p {lab.Port} -D";
        var source = await a.AsSourceAsync() with { Fill = (path, _) => MemberLab.ShellAsync($"{copy} {path}") };
        Assert.EndsWith(
            "from a backup.",
            (await b.Server.CloneAsync(source, default)).Notes[^1],
            StringComparison.Ordinal
        );
        await b.StartAsync(a);
        await b.CatchUpAsync(a);
    }

    [RootFact]
    [Slow]
    public async Task A_mount_point_without_room_for_two_copies_is_emptied_first_and_is_not_filled_while_unmounted()
    {
        await using var lab = await MemberLab.StartAsync();
        var (a, b) = (lab.Add("a"), lab.Add("b"));
        await a.CreatePrimaryAsync();
        var source = await a.AsSourceAsync();
        await MemberLab.ShellAsync($"mkdir -p {b.Data}; mount -t tmpfs -o size=80m,mode=755 member {b.Data}", "root");
        try
        {
            Directory.CreateDirectory($"{b.Data}/lost+found");
            Assert.Contains(
                "directory below",
                (await b.Server.InspectAsync(default)).Problem,
                StringComparison.Ordinal
            );
            Directory.Delete($"{b.Data}/lost+found");

            await b.Server.CloneAsync(source, default);
            Assert.Contains(
                "no room for both",
                (await b.Server.CloneAsync(source, default)).Notes[0],
                StringComparison.Ordinal
            );
            await b.StartAsync(a);
            await b.CatchUpAsync(a);
        }
        finally
        {
            await b.CrashAsync();
            await MemberLab.ShellAsync($"umount --lazy {b.Data}", "root");
        }

        await b.ReplaceAgentAsync();
        await AssertRefusedAsync("database.data-not-mounted", b.Server.InspectAsync(default));
        await AssertRefusedAsync("database.data-not-mounted", b.Server.CloneAsync(source, default));
        Assert.Empty(Directory.GetFileSystemEntries(b.Data));
    }

    internal static async Task<HoldfastException> AssertRefusedAsync(string code, Task step)
    {
        var refusal = await Assert.ThrowsAsync<HoldfastException>(() => step);
        Assert.True(code == refusal.Code, $"{refusal.Code}: {refusal.Message}");
        return refusal;
    }
}
