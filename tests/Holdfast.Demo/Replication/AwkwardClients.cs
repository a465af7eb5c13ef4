using Holdfast.Lab.Hosts;
using Holdfast.Lab.Linux;

namespace Holdfast.Demo.Replication;

/// <summary>Clients that get in the way of a change of primary.</summary>
internal static class AwkwardClients
{
    /// <summary>The options of <c>database create</c> with which they do.</summary>
    public static string[] Options { get; } =
    ["--parameter=wal_level=logical", "--parameter=max_standby_streaming_delay=-1"];

    /// <summary>Starts a report on each standby, and makes replay wait for it.</summary>
    public static async Task BlockReplayAsync(this DatabaseSite site, Topology topology)
    {
        await site.QueryAsync(topology.Primary, "create table if not exists sales (n int)");
        foreach (var standby in topology.Standbys)
        {
            await site.QueryAsync(standby, "select count(*) from sales");
            Start(
                site,
                standby,
                "psql",
                "-c",
                "set default_transaction_isolation = 'repeatable read'",
                "-c",
                "select count(*), pg_sleep(3600) from sales"
            );
            await UntilAsync(site, standby, "select from pg_stat_activity where wait_event = 'PgSleep'");
        }

        await site.QueryAsync(topology.Primary, "truncate sales");
        foreach (var standby in topology.Standbys)
            await UntilAsync(
                site,
                standby,
                "select from pg_stat_activity where backend_type = 'startup' and wait_event_type = 'Lock'"
            );
    }

    /// <summary>Runs an action while a logical replication client of the primary confirms nothing.</summary>
    public static async Task WithStalledLogicalClientAsync(this DatabaseSite site, LabHost primary, Func<Task> action)
    {
        await site.QueryAsync(
            primary,
            "select pg_create_logical_replication_slot('feed', 'test_decoding') where not exists (select from pg_replication_slots where slot_name = 'feed')"
        );
        Start(
            site,
            primary,
            "pg_recvlogical",
            "--dbname=postgres",
            "--slot=feed",
            "--start",
            "--no-loop",
            "--file=/dev/null"
        );
        await UntilAsync(site, primary, "select from pg_replication_slots where slot_name = 'feed' and active");
        var client = site.Lab.Client.Find(words => words is [not "sh", ..] && words.Contains("--slot=feed")).Single();
        site.Lab.Client.Send(client, Signal.Stop);
        try
        {
            await action();
        }
        finally
        {
            site.Lab.Client.Send(client, Signal.Kill);
        }
    }

    private static Task UntilAsync(DatabaseSite site, LabHost host, string query) =>
        site.WaitAsync(
            async () => await site.TryQueryAsync(host, $"select exists ({query})") is ["t"],
            $"{host.Name}: {query}"
        );

    // Under a shell, because nsenter would stop with its child and never reap it.
    private static void Start(DatabaseSite site, LabHost host, string program, params string[] arguments) =>
        site.Lab.Client.Start(
            ["sh", "-c", "\"$@\"; true", "sh", $"{DatabaseSite.Programs}/{program}", .. arguments],
            new Dictionary<string, string>
            {
                ["PGHOST"] = host.Address,
                ["PGUSER"] = site.Administrator.User,
                ["PGPASSWORD"] = site.Administrator.Password!,
                ["PGDATABASE"] = "postgres",
            }
        );
}
