using System.Net;
using Holdfast.Demo.Orders;
using Holdfast.Lab.Clusters;
using Holdfast.Lab.Hosts;
using Holdfast.Lab.Linux;
using Holdfast.Lab.Observation;
using Holdfast.Lab.Probing;
using static Holdfast.Demo.Scenarios.ScenarioSite;

namespace Holdfast.Demo.Scenarios;

/// <summary>One command restores a lost database into a new role, whose owner loses power during hydration.</summary>
internal sealed class InstantRestoreScenario : IScenario
{
    private const string Role = "orders";
    private const string Recovery = $"{Role}.restore";
    private const string Target = "/srv/orders/postgres";
    private const string Vault = $"--vault {SharedDirectory}/vault --password-file {SharedDirectory}/password";
    private const string Accounts = "100000";

    private static readonly IPEndPoint Server = new(IPAddress.Parse("10.77.0.102"), 5432);

    private static string Programs => $"{DemoSite.PostgresFolder}/bin";

    public string Name => "instant-restore";

    public async Task<ScenarioResult> RunAsync(ScenarioSite site)
    {
        var disk = await site.Lab.AddSharedDiskAsync(Role, 1L << 30);
        var cluster = await site.CreateClusterAsync();
        using var observer = new Observer(site.Lab);
        observer.Assign(Role, Server.Address);
        observer.Assign(Role, disk);
        site.Say("Backing up a database, then deleting it…");
        await BackUpAsync(cluster.Hosts[0]);

        // The rate limit makes this small database hydrate as long as a large one. The lab's disks cannot be reserved.
        var restore =
            $"holdfast database restore orders {Vault} --target {Target} --instant --hydration-rate 64K "
            + $"--role {Role} --disk {disk.DevicePath} --fence lease --address {Server.Address}/24";
        site.Say(restore);
        await ShellAsync(cluster.Hosts[0], restore);
        using var client = new OrdersClient(site.Lab.Client.Network, Server);
        await AnsweredAsync(() => client.Commits);

        var first = await cluster.WaitOnlineAsync(Role);
        Check(await IsHydratingAsync(cluster, first), "the database is not being hydrated");
        site.Say($"A client is committing rows. Cutting the power of {first.Name} during hydration…");
        var cut = BootClock.Now;
        await first.PowerOffAsync();
        await AnsweredAsync(() => client.Commits);
        var outage = Outage.Longest(client.Commits, cut, BootClock.Now)!.Value;

        var second = await cluster.WaitOnlineAsync(Role);
        site.Say($"{second.Name} has taken over. Running pg_amcheck, then hydrating at full speed…");
        await CheckDatabaseAsync(site.Lab.Client);
        await RemoveRateLimitAsync(cluster, second);
        await cluster.CommandAsync(second, "recovery", "show", Recovery, "--wait");

        second = await cluster.WaitOnlineAsync(Role);
        var third = cluster.Hosts.First(host => host != first && host != second);
        site.Say($"Hydration is complete. Moving the role to {third.Name}…");
        await cluster.MoveAsync(third, Role, third.Name);
        await AnsweredAsync(() => client.Commits);
        Check(!await UsesFuseAsync(second) && !await UsesFuseAsync(third), "FUSE is still mounted after the move");
        await CheckDatabaseAsync(site.Lab.Client);
        site.Say("The database runs on ordinary files, without FUSE.");
        return new(outage.Duration, (await client.FindLostAsync()).Count, observer.DoubleActive(Role));
    }

    private static Task<string> BackUpAsync(LabHost host) =>
        ShellAsync(
            host,
            $$"""
            cd /
            postgres() { setpriv --reuid=postgres --regid=postgres --init-groups env PATH="{{Programs}}:$PATH" "$@"; }
            postgres initdb -D /tmp/source -A trust -U postgres --no-locale -E UTF8 --no-sync
            echo 'host all all all trust' >>/tmp/source/pg_hba.conf
            postgres pg_ctl -D /tmp/source -l /tmp/source.log -o '-c listen_addresses=' start
            postgres pgbench --initialize --init-steps dtGp --scale 1 postgres
            head -c 32 /dev/urandom | base64 >{{SharedDirectory}}/password
            holdfast vault init {{Vault}}
            holdfast database backup orders --data /tmp/source {{Vault}}
            postgres pg_ctl -D /tmp/source -m immediate stop
            rm -r /tmp/source
            """
        );

    private static async Task CheckDatabaseAsync(LabHost client)
    {
        var connection = $"-h {Server.Address} -U postgres -d postgres";
        await ShellAsync(client, $"{Programs}/pg_amcheck {connection} --install-missing --heapallindexed");
        var rows = await ShellAsync(
            client,
            $"{Programs}/psql {connection} -XAtc 'select count(*) from pgbench_accounts'"
        );
        Check(rows == Accounts, $"the restored table has {rows} rows instead of {Accounts}");
    }

    private static async Task RemoveRateLimitAsync(LabCluster cluster, LabHost host)
    {
        var lines = (await cluster.SeeAsync(host, $"roles/{Role}")).GetProperty("declaration").GetString()!.Split('\n');
        await cluster.ApplyAsync(host, string.Join('\n', lines.Where(line => !line.Contains("hydration-rate"))));
    }

    private static async Task<bool> UsesFuseAsync(LabHost host) =>
        (await ShellAsync(host, "cat /proc/mounts")).Contains($" {Target} fuse", StringComparison.Ordinal);

    private static async Task<bool> IsHydratingAsync(LabCluster cluster, LabHost host)
    {
        var status = (await cluster.QueryAsync(host, "recovery", "show", Recovery)).GetProperty("status");
        return await UsesFuseAsync(host) && !status.GetProperty("progress").GetProperty("isComplete").GetBoolean();
    }
}
