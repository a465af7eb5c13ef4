using Holdfast.EndToEnd.Tests.Labs;
using Holdfast.Lab.Hosts;
using Xunit;

namespace Holdfast.EndToEnd.Tests.Databases;

/// <summary>The backups of a replicated role whose primaries lose power with WAL in their spools.</summary>
[Tier(Tier.Lab), Area(Area.Postgres)]
public sealed class ReplicatedBackupTests(ThreeDatabaseNodes lab) : IClassFixture<ThreeDatabaseNodes>
{
    internal const string Vault = "--vault /opt/beats/vault --password-file /opt/beats/key";
    private const string Sealed = "sealed:0123456789abcdef";
    private const string Rows = "SELECT string_agg(id::text, ',' ORDER BY id) FROM orders";

    private ReplicatedDatabase _database = null!;

    [DatabaseFact]
    public async Task The_chain_survives_failovers_and_restores_a_directory_a_standby_and_a_new_role()
    {
        _database = await lab.CreateDatabaseAsync("orders", "a, b, c");
        await lab["a"].ShellAsync($"echo secret >/opt/beats/key; holdfast vault init {Vault}");

        // The WAL job takes its sealed password through the failovers, and a standby is cloned with it.
        await lab["a"].SealPasswordAsync(Sealed, "secret");
        await lab.Cluster.ApplyAsync(lab["a"], $"{Job("base", "full")}\n---\n{Job("wal", "log", password: Sealed)}");
        await lab.UntilAsync(async () => await _database.SqlAsync("SHOW archive_command") != ":", "WAL is spooled");
        await RunJobAsync("base");

        List<(string Time, string Rows)> points = [await MarkAsync()];
        for (var failover = 0; failover < (Tier.IsLong ? 3 : 1); failover++)
        {
            var lost = await PowerOffUnderWritesAsync();
            points.Add(await MarkAsync());
            await RunJobAsync("wal");
            await lost.PowerOnAsync();
        }

        var primary = await _database.HealthyAsync();
        foreach (var (time, rows) in points)
            Assert.Equal(rows, await RestoreAsync(primary, $"--target-time {time}"));
        await CheckSpoolsAreTrimmedAsync();
        await CheckCloneFromVaultAsync(lab.Cluster.Hosts.First(host => host != primary));
        await CheckNewRoleAsync(points[^2]);
    }

    internal static string Job(string name, string type, string role = "orders", string password = "/opt/beats/key") =>
        $"""
            kind: Job
            name: {name}
            run: database
            role: {role}
            database: orders
            type: {type}
            user: root
            vault: /opt/beats/vault
            password-file: {password}
            """;

    private async Task RunJobAsync(string name)
    {
        await lab.OnlineAsync(name, await lab.OnlineAsync("orders", asked: _database.Asked), _database.Asked);
        await _database.CommandAsync("job", "run", name, "--wait");
    }

    /// <summary>Notes the rows at this moment, then commits one more and spools it.</summary>
    private async Task<(string Time, string Rows)> MarkAsync()
    {
        await _database.WriteAsync();
        var point = (
            await _database.SqlAsync("SELECT to_json(clock_timestamp()) #>> '{}'"),
            await _database.SqlAsync(Rows)
        );
        await _database.WriteAsync();
        await SwitchWalAsync();
        return point;
    }

    private async Task SwitchWalAsync()
    {
        var segment = await _database.SqlAsync("SELECT pg_walfile_name(pg_switch_wal())");
        var spooled = $"SELECT pg_stat_file('holdfast_spool/{segment}', true) IS DISTINCT FROM NULL";
        await lab.UntilAsync(async () => await _database.SqlAsync(spooled) == "t", $"{segment} is spooled");
    }

    private async Task<LabHost> PowerOffUnderWritesAsync()
    {
        var primary = await _database.HealthyAsync();
        await _database.WriteAsync();
        await SwitchWalAsync();
        var cut = primary.PowerOffAsync();
        do await _database.WriteAsync();
        while (!cut.IsCompleted);
        await cut;
        await _database.WriteAsync();
        return primary;
    }

    internal static async Task<string> RestoreAsync(LabHost host, string target, string query = Rows) =>
        (
            await host.ShellAsync(
                $"""
                copy={DatabaseCluster.DataRoot}/copy; cd /
                holdfast database restore orders --target $copy {target} {Vault} | grep pg_ctl | sh >/dev/null
                ask="runuser -u postgres -- psql -XAtq -h $copy -c"
                until [ "$($ask 'SELECT pg_is_in_recovery()')" = f ]; do test -e $copy/postmaster.pid; sleep 0.1; done
                $ask "{query}"
                ls $copy | grep holdfast_ || true
                kill -QUIT $(head -1 $copy/postmaster.pid); while [ -e $copy/postmaster.pid ]; do sleep 0.1; done
                rm -r $copy
                """
            )
        ).Trim();

    private async Task CheckSpoolsAreTrimmedAsync()
    {
        var segment = await _database.SqlAsync("SELECT max(name) FROM pg_ls_dir('holdfast_spool', true, false) name");
        await RunJobAsync("wal");
        var left = $"SELECT count(*) FROM pg_ls_dir('holdfast_spool', true, false) name WHERE name <= '{segment}'";
        foreach (var host in lab.Cluster.Hosts)
            await lab.UntilAsync(
                async () => await _database.SqlAsync(left, host) == "0",
                $"{host.Name} trims its spool"
            );
    }

    private async Task CheckCloneFromVaultAsync(LabHost standby)
    {
        await _database.ApplyAsync("clone-from: vault");
        await _database.WriteAsync();
        await SwitchWalAsync();
        await RunJobAsync("wal");
        await _database.CommandAsync("database", "reinit", "orders", "--node", standby.Name, "--yes");

        // A base backup of pg_basebackup has another label.
        var label = $"grep -qx 'LABEL: holdfast' {_database.DataDirectory}/backup_label.old";
        await lab.UntilAsync(
            async () => (await standby.RunAsync(["sh", "-c", label], ClusterFixture.Limit)).ExitCode == 0,
            $"{standby.Name} starts from the vault's base backup"
        );
        await _database.WriteAsync();
        await _database.HealthyAsync();
        await _database.AssertNothingLostAsync();
    }

    private async Task CheckNewRoleAsync((string Time, string Rows) point)
    {
        var create =
            $"holdfast database create copy --nodes a,b,c --port 5433 --from-backup orders {Vault} --target-time";
        var refused = await lab["a"].ShellAsync($"{create} 2001-01-01T00:00:00Z 2>&1 || true");
        Assert.Contains("[database.target-too-early]", refused, StringComparison.Ordinal);

        await lab["a"].ShellAsync($"{create} {point.Time} --no-wait");

        var primary = await new ReplicatedDatabase(lab, "copy", "", "a, b, c").HealthyAsync();
        var ask = "cd /; runuser -u postgres -- psql -XAtq -p 5433 -c";
        foreach (var host in lab.Cluster.Hosts)
            Assert.Equal(point.Rows, (await host.ShellAsync($"{ask} \"{Rows}\"")).Trim());
        var password = "SELECT rolpassword FROM pg_authid WHERE rolname = 'holdfast_admin'";
        Assert.NotEqual(await _database.SqlAsync(password), (await primary.ShellAsync($"{ask} \"{password}\"")).Trim());

        await lab.Cluster.ApplyAsync(primary, Job("stray", "log", role: "copy"));
        await lab.OnlineAsync("stray", primary);
        await _database.CommandAsync("job", "run", "stray");
        await _database.UntilEventAsync(primary, "database.is-copy");
    }
}
