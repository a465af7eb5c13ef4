using System.Text.RegularExpressions;
using Holdfast.EndToEnd.Tests.Databases;
using Holdfast.EndToEnd.Tests.Labs;
using Holdfast.Lab;
using Holdfast.Lab.Hosts;
using Xunit;

namespace Holdfast.EndToEnd.Tests.Guides;

/// <summary>Runs every command block of five guides unchanged, on hosts with the guides' names and addresses.</summary>
[Tier(Tier.Lab), Area(Area.Management), Slow]
public sealed partial class LabGuideTests : IAsyncLifetime
{
    private LabNetwork _lab = null!;

    private LabHost A => _lab.Hosts[0];

    private LabHost B => _lab.Hosts[1];

    private LabHost C => _lab.Hosts[2];

    public async Task InitializeAsync()
    {
        _lab = await LabNetwork.CreateAsync(new LabOptions { Subnet = "10.0.0.", ProductFolder = Repository.Product });
        foreach (var name in (string[])["a", "b", "c"])
            await _lab.AddHostAsync(name);
    }

    public async Task DisposeAsync() => await _lab.DisposeAsync();

    [ClusterFact]
    public async Task The_first_cluster_has_a_backup_and_its_console_survives_a_node()
    {
        const string health = "curl -fsk -m 5 -o /dev/null https://10.0.0.10:7400/health/service";
        var guide = await CreateClusterAsync();

        await A.ShellAsync(guide.Take("Check and save the cluster"));

        guide.AssertAllTaken();
        await A.ShellAsync("holdfast cluster restore office.backup --dry-run");
        await _lab.Client.UntilAsync(health);
        await A.PowerOffAsync();
        await _lab.Client.UntilAsync(health);
    }

    [DatabaseFact]
    public async Task The_highly_available_services_answer_and_keep_their_data_in_a_failover()
    {
        const string page = "curl -fs -m 5 -o /dev/null http://10.0.0.102:8000/";
        var guide = new Guide("highly-available-service.md");
        await _lab.AddSharedDiskAsync("orders", 256 << 20);
        await CreateClusterAsync();
        foreach (var host in _lab.Hosts)
            await host.ShellAsync("ln -s shared /dev/mapper");

        guide.Take("A systemd service"); // DebianHostTests runs it.
        await A.ShellAsync(guide.Take("A program without a unit"));
        await A.ShellAsync(guide.Take("PostgreSQL on a shared disk"));

        guide.AssertAllTaken();
        await _lab.Client.ShellAsync(page);
        await A.UntilAsync(Sql("CREATE TABLE kept AS SELECT 42"));
        await A.PowerOffAsync();
        await B.UntilAsync("holdfast node confirm-down a --yes >/dev/null 2>&1");
        await B.UntilAsync(Sql("TABLE kept"), "42");
        await _lab.Client.UntilAsync(page);
    }

    [ClusterFact]
    public async Task The_policy_restores_all_but_the_excluded_files_and_every_job_runs()
    {
        var guide = new Guide("backup-policies.md");
        await CreateClusterAsync();
        await A.ShellAsync("mkdir /srv/data; echo report >/srv/data/q1.txt; echo scratch >/srv/data/q1.tmp");

        await A.ShellAsync(guide.Take("Create a policy"));
        await A.ShellAsync(guide.Take("Schedule a single job"));

        guide.AssertAllTaken();
        Assert.Equal("report", await A.ShellAsync("cat /srv/restored/*"));
        var jobs = (await A.ShellAsync("holdfast job list | awk '/^gold-/ { print $1 }'")).Split();
        Assert.Equal(4, jobs.Length);
        foreach (var job in jobs)
            await A.ShellAsync($"holdfast job run {job} --wait");
        Assert.EndsWith("/srv/data", await A.ShellAsync("cat /var/log/usage"), StringComparison.Ordinal);
    }

    [DatabaseFact]
    public async Task The_database_is_recovered_to_its_last_commit_and_to_an_earlier_time()
    {
        var guide = new Guide("point-in-time-recovery.md");
        await A.PowerOnAsync();
        await A.ShellAsync(
            $"""
            for directory in /etc/postgresql /var/lib/postgresql; do mount -t tmpfs -o mode=755 tmpfs $directory; done
            pg_createcluster 15 main --start
            {Sql("CREATE DATABASE shop")}
            export HOLDFAST_VAULT=/srv/vault HOLDFAST_PASSWORD_FILE=/srv/vault.password
            (umask 077; echo password >$HOLDFAST_PASSWORD_FILE)
            holdfast vault init
            """
        );

        await A.ShellAsync(guide.Take("Set up backups"));
        await A.ShellAsync(
            $"""
            {Sql("CREATE TABLE invoices AS SELECT 'earlier' AS state", "shop")}
            export TIME=$({Sql("SELECT now()")})
            {Sql("UPDATE invoices SET state = 'latest'", "shop")}
            """
        );
        await A.ShellAsync(guide.Take("Replace a lost or damaged server"));
        await A.UntilAsync(Sql("SELECT state, pg_is_in_recovery() FROM invoices", "shop"), "latest|f");
        var output = await A.ShellAsync(guide.Take("Recover to an earlier time"));

        guide.AssertAllTaken();
        Assert.Equal("earlier", await A.ShellAsync("grep -x -e earlier -e latest /srv/invoices.sql"));
        await A.ShellAsync(Assert.Single(StartCommand().Matches(output)).Value);
        await A.UntilAsync(Sql("SELECT state, pg_is_in_recovery() FROM invoices", "-h /srv/copy shop"), "earlier|f");
    }

    [DatabaseFact]
    public async Task The_replicated_database_keeps_a_commit_through_a_switchover_and_a_failover()
    {
        const string query = "PGCONNECT_TIMEOUT=5 psql shop -Atq -c 'TABLE kept' -c 'SHOW work_mem'";
        var guide = new Guide("replicated-postgresql.md");
        await CreateClusterAsync();

        await A.ShellAsync(guide.Take("Create and connect"));
        await A.ShellAsync("psql shop -c 'CREATE TABLE kept AS SELECT 42'");
        var first = await PrimaryAsync();
        await A.ShellAsync(guide.Take("Operate"));
        guide.Take("Rewind to an earlier point"); // It needs backups. RewindTests runs it.

        guide.AssertAllTaken();
        var second = await PrimaryAsync();
        Assert.NotSame(first, second);
        await A.UntilAsync("holdfast database status orders --json | grep -c '\"health\": *\"healthy\"'", "1");
        var certificate = await A.ShellAsync("cat $PGSSLROOTCERT");
        var variables = await A.ShellAsync("export -p | grep ' PG'");
        await _lab.Client.ShellAsync($"{variables}\necho '{certificate}' >$PGSSLROOTCERT");
        await second.PowerOffAsync();
        await _lab.Client.UntilAsync(query, "42\n32MB");
    }

    private static string Sql(string statement, string connection = "postgres") =>
        $"runuser -u postgres -- psql -Atq -c \"{statement}\" {connection}";

    private async Task<LabHost> PrimaryAsync()
    {
        var addresses = await Task.WhenAll(_lab.Hosts.Select(host => host.ShellAsync("ip address show to 10.0.0.101")));
        return Assert.Single(_lab.Hosts.Where((_, index) => addresses[index].Length > 0));
    }

    private async Task<Guide> CreateClusterAsync()
    {
        foreach (var host in _lab.Hosts)
        {
            await host.PowerOnAsync();
            host.StartProduct();
            await host.UntilAsync("test -S /run/holdfast/agent.sock");
        }

        var guide = new Guide("first-cluster.md");
        await A.ShellAsync(guide.Take("Create the first node"));
        var steps = guide.TakeSteps("Add nodes");
        Assert.Equal(3, steps.Length);
        foreach (var (host, join) in new[] { (B, steps[1]), (C, steps[2]) })
        {
            var token = (await A.ShellAsync(steps[0])).Split().MaxBy(word => word.Length);
            await host.ShellAsync($"TOKEN={token}\n{join}");
        }

        return guide;
    }

    [GeneratedRegex("runuser .*pg_ctl .* start")]
    private static partial Regex StartCommand();
}
