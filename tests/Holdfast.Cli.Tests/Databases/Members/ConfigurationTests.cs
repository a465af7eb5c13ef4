using Holdfast.Agent.Resources.Postgres;
using Holdfast.Agent.Resources.Postgres.Server;
using Holdfast.Cluster.Naming;
using Holdfast.Contracts.Helpers.Postgres;
using Holdfast.Linux.Files;
using Holdfast.Testing;
using Npgsql;

namespace Holdfast.Cli.Tests.Databases.Members;

[Tier(Tier.Integration), Area(Area.Postgres)]
public sealed class ConfigurationTests
{
    [RootFact]
    [Slow]
    public async Task Managed_settings_stay_in_effect_whatever_the_user_configures()
    {
        await using var lab = await MemberLab.StartAsync();
        var time = new SkippingTime();
        var a = lab.Add("a", options =>
            options with
            {
                DataDirectory = $"{lab.Root}/it's a \"dir\"/data",
                Time = time,
            }
        );
        await a.CreatePrimaryAsync();
        Assert.Equal(
            "on UTF8",
            await a.SqlAsync("SELECT current_setting('data_checksums') || ' ' || current_setting('server_encoding')")
        );
        Assert.Equal("", await MemberLab.ShellAsync($"find {lab.Root}/run-a-postgresql -type f -perm /077", "root"));

        await CheckGateAsync(a, lab);
        await CheckRulesAsync(a);
        await CheckParametersAsync(a);
        await CheckAlterSystemAsync(a);
        await CheckSlotsAsync(a);
        await CheckRestartsAsync(a);
        await CheckRetryIntervalAsync(a, lab.Add("b"), time);
    }

    [Fact]
    public void Member_names_fit_PostgreSQL_and_stay_distinct()
    {
        NodeName[] nodes = [new("a"), new("a-b"), new(new string('x', 62) + "1"), new(new string('x', 62) + "2")];
        Assert.All(nodes, node => Assert.Matches("^[a-z0-9_]{1,63}$", MemberNames.Slot(node)));
        Assert.Equal(nodes.Length, nodes.Select(MemberNames.Slot).Distinct().Count());
        Assert.Equal(nodes, MemberNames.ParseSynchronousSetting(MemberNames.SynchronousSetting(nodes)));
        Assert.Empty(MemberNames.ParseSynchronousSetting("ANY 1 (\"holdfast:a\", \"holdfast:b\")"));
        Assert.Null(MemberNames.NodeOf("a"));
    }

    // Replication rule 8.
    private static async Task CheckGateAsync(TestMember a, MemberLab lab)
    {
        await using var session = await a.ConnectAsync();
        await a.ConfigureAsync(settings => settings with { AdmitsClients = false });
        await Assert.ThrowsAsync<PostgresException>(() => a.SqlAsync("SELECT 1"));
        await using var command = new NpgsqlCommand("SELECT pg_sleep(50)", session);
        await Assert.ThrowsAnyAsync<NpgsqlException>(() => command.ExecuteScalarAsync());
        Assert.Equal(
            "1",
            await a.SqlAsync("SELECT 1", DatabaseSecrets.ReplicationUser, lab.Secrets.ReplicationPassword)
        );
        await a.ConfigureAsync(settings => settings with { AdmitsClients = true });
    }

    private static async Task CheckRulesAsync(TestMember a)
    {
        await a.SqlAsync("CREATE ROLE app LOGIN PASSWORD 'p'; CREATE ROLE guest LOGIN PASSWORD 'p'");
        Assert.Empty(
            await a.ConfigureAsync(settings => settings with { HbaLines = ["hostssl all app all scram-sha-256"] })
        );
        var problems = await a.ConfigureAsync(settings =>
            settings with
            {
                HbaLines = ["hostssl all guest all rejekt", "hostssl all all all scram-sha-256"],
            }
        );
        Assert.Contains("rejekt", Assert.Single(problems), StringComparison.Ordinal);
        Assert.Equal("1", await a.SqlAsync("SELECT 1", "app", "p"));
        await Assert.ThrowsAsync<PostgresException>(() => a.SqlAsync("SELECT 1", "guest", "p"));

        await a.RebootAsync();
        await a.StartAsync();
        await a.PromoteAsync(3);
        Assert.Equal("1", await a.SqlAsync("SELECT 1", "app", "p"));

        // A Latin-1 name reaches the server unchanged.
        byte[] rule = [.. "local all ren"u8, 0xE9, .. " reject\n"u8];
        await File.AppendAllBytesAsync($"{a.Data}/pg_hba.conf", rule);
        Assert.Empty(await a.ConfigureAsync(settings => settings with { HbaLines = [] }));
        var written = await File.ReadAllBytesAsync($"{a.Options.RunDirectory}-postgresql/orders/pg_hba.conf");
        Assert.Equal(rule, written[^rule.Length..]);
    }

    private static async Task CheckParametersAsync(TestMember a)
    {
        const string Text = "it's \\ a\nfsync = off # text";
        Assert.Empty(await SetAsync(a, ("work_mem", "7MB"), ("app.note", Text)));
        Assert.Equal(Text, await a.SqlAsync("SHOW app.note"));

        var problems = await SetAsync(
            a,
            ("work_mem", "lots"),
            ("no_such", "1"),
            ("include", "/etc/passwd"),
            ("temp_buffers", "9MB")
        );
        Assert.Equal(3, problems.Count);
        Assert.Equal(
            "7MB 9MB",
            await a.SqlAsync("SELECT current_setting('work_mem') || ' ' || current_setting('temp_buffers')")
        );
        Assert.Contains(
            "stays at 100",
            Assert.Single(await SetAsync(a, ("max_connections", "50"))),
            StringComparison.Ordinal
        );
    }

    private static async Task CheckAlterSystemAsync(TestMember a)
    {
        await a.ConfigureAsync(settings => settings with { SynchronousStandbys = [new("b")] });
        await a.SqlAsync("ALTER SYSTEM SET synchronous_standby_names = ''");
        await a.SqlAsync("ALTER SYSTEM SET restart_after_crash = on");
        await a.SqlAsync("SELECT pg_reload_conf()");
        await a.UntilAsync(sample => sample.SynchronousStandbys.IsEmpty);
        await a.ReplaceAgentAsync();
        Assert.Contains(await a.ConfigureAsync(settings => settings), problem =>
            problem.StartsWith("ALTER SYSTEM SET synchronous_standby_names was undone", StringComparison.Ordinal)
        );
        Assert.Equal("ANY 1 (\"holdfast:b\")", await a.SqlAsync("SHOW synchronous_standby_names"));
        Assert.Equal("off", await a.SqlAsync("SHOW restart_after_crash"));

        var commit = a.SqlAsync("INSERT INTO t VALUES ('1')");
        await a.UntilAsync(sample => sample.WaitingCommits == 1);
        await a.ConfigureAsync(settings => settings with { SynchronousStandbys = [] });
        await commit;

        await SetAsync(a);
        await File.AppendAllTextAsync($"{a.Data}/postgresql.conf", "max_connections = 500\n");
        Assert.Matches("^max_connections in .* has no effect.*'parameters'", Assert.Single(await SetAsync(a)));
        await File.AppendAllTextAsync($"{a.Data}/postgresql.conf", "max_connections = 100\n");
        Assert.Empty(await SetAsync(a));
    }

    // Replication rule 12.
    private static async Task CheckSlotsAsync(TestMember a)
    {
        const string Slots =
            "SELECT string_agg(slot_name || ' ' || wal_status, ',' ORDER BY slot_name) FROM pg_replication_slots";
        await a.SqlAsync("SELECT pg_create_physical_replication_slot('mine', true)::text");
        await a.Server.KeepSlotsAsync(
            new Dictionary<NodeName, long?> { [new("b")] = null, [new("c")] = null },
            default
        );
        await a.SqlAsync("INSERT INTO t VALUES ('2')");
        var lsn = (await a.UntilAsync(_ => true)).Position.Lsn;
        await a.Server.KeepSlotsAsync(new Dictionary<NodeName, long?> { [new("b")] = lsn }, default);
        Assert.Equal("holdfast_member_b reserved,mine reserved", await a.SqlAsync(Slots));
        Assert.Equal(
            $"{lsn}",
            await a.SqlAsync("SELECT restart_lsn - '0/0' FROM pg_replication_slots WHERE slot_name <> 'mine'")
        );

        await SetAsync(a, ("wal_keep_size", "0"));
        await a.ConfigureAsync(settings => settings with { MaxSlotWalBytes = 1 });
        await a.RecycleWalAsync();
        await a.Server.KeepSlotsAsync(new Dictionary<NodeName, long?> { [new("b")] = null }, default);
        Assert.Equal("holdfast_member_b reserved,mine lost", await a.SqlAsync(Slots));
    }

    private static async Task CheckRestartsAsync(TestMember a)
    {
        await SetAsync(a, ("max_connections", "120"));
        Assert.Equal("max_connections", Assert.Single((await a.UntilAsync(_ => true)).PendingRestart));
        await a.Server.StopAsync(TestMember.Patience, default);
        await a.StartAsync();
        Assert.Equal("120", await a.SqlAsync("SHOW max_connections"));

        // Only a start shows that this value is bad.
        Assert.Empty(await SetAsync(a, ("max_connections", "120"), ("shared_preload_libraries", "missing")));
        await a.RebootAsync();
        await a.FailStartAsync();
        await a.StartAsync();
        Assert.Equal("120", await a.SqlAsync("SHOW max_connections"));
        Assert.Contains(
            "missing",
            Assert.Single(await a.ConfigureAsync(settings => settings)),
            StringComparison.Ordinal
        );
        Assert.Empty((await a.UntilAsync(_ => true)).PendingRestart);

        // A member that has never started keeps its parameters when a start fails for another reason.
        await SetAsync(a, ("work_mem", "11MB"));
        await a.RebootAsync();
        Directory.Delete(a.Options.StateDirectory, recursive: true);
        await a.Server.InspectAsync(default);
        var marker = $"{a.Data}/{MemberFiles.Marker}";
        File.Move(marker, marker + ".away");
        await a.FailStartAsync();
        File.Move(marker + ".away", marker);
        await a.StartAsync();
        Assert.Equal("11MB", await a.SqlAsync("SHOW work_mem"));
    }

    // PostgreSQL logs every retry.
    private static async Task CheckRetryIntervalAsync(TestMember a, TestMember stopped, SkippingTime time)
    {
        const string Interval = "SHOW wal_retrieve_retry_interval";
        time.Skip(TimeSpan.FromMinutes(1));
        await a.ConfigureAsync(settings => settings);
        Assert.Equal("5s", await a.SqlAsync(Interval));
        await a.ConfigureAsync(settings => settings with { Upstream = stopped.AsUpstream });
        Assert.Equal("100ms", await a.SqlAsync(Interval));
        time.Skip(TimeSpan.FromMinutes(1));
        await a.ConfigureAsync(settings => settings);
        Assert.Equal("1s", await a.SqlAsync(Interval));
    }

    private static Task<IReadOnlyList<string>> SetAsync(
        TestMember member,
        params (string Name, string Value)[] parameters
    ) => member.ConfigureAsync(settings => settings with { Parameters = parameters.ToDictionary() });

    private sealed class SkippingTime : TimeProvider
    {
        private long _skipped;

        public void Skip(TimeSpan time) => _skipped += (long)time.TotalSeconds * TimestampFrequency;

        public override long GetTimestamp() => base.GetTimestamp() + _skipped;
    }
}
