using Holdfast.EndToEnd.Tests.Labs;
using Holdfast.Lab.Hosts;
using Xunit;

namespace Holdfast.EndToEnd.Tests.Databases;

/// <summary>What users do to a database must not reach Holdfast's own sessions.</summary>
[Tier(Tier.Lab), Area(Area.PostgresOperations)]
public sealed class UserSettingsTests(ThreeDatabaseNodes lab)
    : SharedDatabaseTests(lab, "parameters: { max_connections: 100 }")
{
    private static readonly string[] Hostile =
    [
        "default_transaction_isolation = serializable",
        "default_transaction_read_only = on",
        "statement_timeout = 1",
        "lock_timeout = 1",
        "idle_session_timeout = 1",
        "idle_in_transaction_session_timeout = 1",
        "search_path = nowhere",
        "client_encoding = 'SJIS'",
        "datestyle = 'German'",
        "standard_conforming_strings = off",
        "local_preload_libraries = missing",
        "role = pg_monitor",
    ];

    [DatabaseFact]
    public async Task Failover_and_rewind_work_under_hostile_settings_of_Holdfasts_accounts()
    {
        await Database.SqlAsync("GRANT pg_monitor TO holdfast_replication");
        foreach (var account in (string[])["holdfast_admin", "holdfast_replication"])
            await Database.SqlAsync(string.Concat(Hostile.Select(setting => $"ALTER ROLE {account} SET {setting};")));
        foreach (var standby in Database.Others(Primary))
            await Lab.ReplaceAgentAsync(standby, $"orders@{standby.Name}");
        await Database.HealthyAsync();

        await Database.PowerOffDivergedAsync(Primary);
        await Primary.PowerOnAsync();

        await Database.UntilEventAsync(Primary, "was rewound");
    }

    [DatabaseFact]
    public async Task The_database_postgres_can_be_dropped_and_created_again_without_force()
    {
        var rows = await Database.SqlAsync("SELECT string_agg(id::text, ',') FROM orders");
        var started = await Database.SqlAsync("SELECT pg_postmaster_start_time()");
        await Lab.Lab.Client.ShellAsync(
            $"psql -Xq -v ON_ERROR_STOP=1 'host={Database.Address} user=postgres dbname=template1' "
                + "-c 'DROP DATABASE postgres' -c 'SELECT pg_sleep(3)' -c 'CREATE DATABASE postgres'"
        );
        await Database.SqlAsync(
            $"CREATE TABLE orders (id int PRIMARY KEY); INSERT INTO orders SELECT unnest(ARRAY[{rows}])"
        );

        await Database.UntilEventAsync(Primary, "were granted again");
        Assert.Equal(started, await Database.SqlAsync("SELECT pg_postmaster_start_time()"));
    }

    [DatabaseFact]
    public async Task Applications_that_take_every_connection_stop_neither_a_rewind_nor_a_new_agent()
    {
        await Database.SqlAsync("CREATE ROLE app LOGIN");
        await SetAsync("--pg-hba", "host all postgres,app 10.77.0.0/24 trust", "--parameter", "max_connections=12");
        await AllRunAsync("max_connections", "12");
        var former = await Database.HealthyAsync();
        await Database.PowerOffDivergedAsync(former);
        var primary = Lab[(await Database.StatusAsync()).Text("primary")];

        using (await FillAsync("app"))
        {
            await former.PowerOnAsync();
            await Database.HealthyAsync();
            await Database.UntilEventAsync(former, "was rewound");
        }

        using (await FillAsync("postgres"))
        {
            await Lab.ReplaceAgentAsync(primary, "orders");
            await MoveAsync(await Database.SynchronousAsync());
        }

        await SetAsync("--parameter", "max_connections=100");
        await AllRunAsync("max_connections", "100");
    }

    [DatabaseFact]
    public async Task One_change_can_lower_one_limit_and_raise_another()
    {
        await Database.SqlAsync("CREATE UNLOGGED TABLE kept AS SELECT 1");

        await SetAsync("--parameter", "max_worker_processes=4", "--parameter", "max_locks_per_transaction=128");

        await AllRunAsync("max_worker_processes", "4");
        await AllRunAsync("max_locks_per_transaction", "128");
        Assert.Same(Primary, await Database.HealthyAsync());
        Assert.Equal("1", await Database.SqlAsync("SELECT count(*) FROM kept; DROP TABLE kept"));
    }

    [DatabaseFact]
    public async Task A_clean_stop_keeps_unlogged_rows_and_a_switchover_says_that_it_does_not()
    {
        // Not the preferred owner, which a start would otherwise choose.
        var (primary, other) = (Database.Others(Primary)[^1], Database.Others(Primary)[0]);
        await MoveAsync(primary);
        await Database.SqlAsync("CREATE UNLOGGED TABLE staging AS SELECT generate_series(1, 1000)");
        var timeline = (await Database.UntilListedAsync("warnings", "postgres.public.staging"))
            .GetProperty("timeline")
            .GetInt32();

        await Database.CommandAsync("role", "stop", "orders", "--wait");
        await Database.CommandAsync("role", "start", "orders", "--wait");

        Assert.Same(primary, await Database.HealthyAsync());
        Assert.Equal("1000", await Database.SqlAsync("SELECT count(*) FROM staging"));
        Assert.Equal(
            timeline,
            (await Database.UntilListedAsync("warnings", "staging")).GetProperty("timeline").GetInt32()
        );
        Assert.Contains("empties the unlogged tables", await MoveAsync(other), StringComparison.Ordinal);
        Assert.Equal("0", await Database.SqlAsync("SELECT count(*) FROM staging; DROP TABLE staging"));
    }

    [DatabaseFact]
    public async Task The_replication_password_and_the_certificates_rotate_without_a_restart()
    {
        const string State =
            "SELECT pg_postmaster_start_time(), (SELECT array_agg(pid ORDER BY pid) FROM pg_stat_replication WHERE state = 'streaming')";
        const string Verifier = "SELECT rolpassword FROM pg_authid WHERE rolname = 'holdfast_replication'";
        var (state, verifier) = (await Database.SqlAsync(State), await Database.SqlAsync(Verifier));
        await SaveAuthoritiesAsync("old");
        Assert.Contains(
            "has begun",
            await Database.RefusedAsync("database", "rotate", "orders", "--certificates", "--finish"),
            StringComparison.Ordinal
        );

        Assert.DoesNotContain(
            "Not applied",
            await Database.CommandAsync("database", "rotate", "orders", "--replication-password"),
            StringComparison.Ordinal
        );
        await Database.CommandAsync("database", "rotate", "orders", "--certificates");
        await SaveAuthoritiesAsync("both");
        Assert.Equal((true, true), (await VerifiesAsync("old"), await VerifiesAsync("both")));
        await Database.CommandAsync("database", "rotate", "orders", "--certificates", "--finish");

        Assert.Equal((false, true), (await VerifiesAsync("old"), await VerifiesAsync("both")));
        Assert.NotEqual(verifier, await Database.SqlAsync(Verifier));
        Assert.Equal(state, await Database.SqlAsync(State));
        await MoveAsync(await Database.SynchronousAsync()); // Every member must connect anew.

        Task SaveAuthoritiesAsync(string name) =>
            Primary.ShellAsync($"holdfast database credentials orders --ca >/tmp/{name}.crt");

        async Task<bool> VerifiesAsync(string name)
        {
            var target = $"host={Database.Address} user=postgres sslmode=verify-full sslrootcert=/tmp/{name}.crt";
            return (await Primary.RunAsync(["psql", "-XAtw", target, "-c", "SELECT"], ClusterFixture.Limit)).ExitCode
                == 0;
        }
    }

    private async Task AllRunAsync(string parameter, string value)
    {
        foreach (var host in Database.Others())
            await Database.UntilSqlAsync($"SHOW {parameter}", value, host);
        await Database.HealthyAsync(status =>
            status.Members().All(member => member.GetProperty("pendingRestart").GetArrayLength() == 0)
        );
    }

    /// <summary>Starts a pool that opens idle sessions whenever the server lets it, and waits until it refuses.</summary>
    private async Task<IDisposable> FillAsync(string user)
    {
        var stop = $"/tmp/full-{user}";
        var session = $"while [ ! -e {stop} ] && echo; do sleep 0.2; done | psql -Xq -U {user}";
        Database.StartClient(null, "sh", "-c", $"while [ ! -e {stop} ]; do {session} & sleep 0.2; done; wait");
        await Lab.UntilAsync(
            async () =>
                (
                    await Lab.Lab.Client.RunAsync(
                        ["psql", $"host={Database.Address} user={user} dbname=postgres", "-c", "SELECT"],
                        ClusterFixture.Limit
                    )
                ).ExitCode != 0,
            "all connections are in use"
        );
        return new Pool(Lab.Lab.Client, stop);
    }

    private sealed class Pool(LabHost client, string stop) : IDisposable
    {
        public void Dispose() => File.WriteAllText($"/proc/{client.InitId}/root{stop}", "");
    }
}
