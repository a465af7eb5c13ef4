using Holdfast.EndToEnd.Tests.Labs;
using Holdfast.Lab.Linux;
using Xunit;
using Xunit.Abstractions;

namespace Holdfast.EndToEnd.Tests.Databases;

/// <summary>The commands of the guide, in its order.</summary>
[Tier(Tier.Lab), Area(Area.Postgres)]
public sealed class DatabaseCommandTests(ThreeDatabaseNodes lab, ITestOutputHelper output)
    : IClassFixture<ThreeDatabaseNodes>
{
    private const string Address = "10.77.0.101";
    private const string ReadAddress = "10.77.0.102";

    private readonly ReplicatedDatabase _database = new(lab, "orders", Address, "a, b, c");

    [DatabaseFact]
    public async Task A_database_is_created_used_changed_repaired_and_deleted_with_commands()
    {
        await UnfitMembersAreRefusedAsync();
        await RunAsync(
            $"database create orders --nodes a,b,c --address {Address}/24 --read-address {ReadAddress}/24 --health-port 8008"
        );
        await RefusedAsync("database create orders --nodes a,b,c", "role.exists");
        await SqlAsync(Address, "CREATE TABLE orders AS SELECT 1 AS id");
        await SqlAsync(Address, "CREATE USER app PASSWORD 'app'");
        var application = await ShellAsync(
            $"PGPASSWORD=app psql -XAtq 'host={Address} dbname=postgres user=app' -c 'SELECT 1'"
        );
        Assert.Equal("1", application.Output.Trim());
        await ThePasswordIsShownNowhereElseAsync();
        await EachMemberAnswersLoadBalancersAsync();

        Assert.Contains(
            "rolling restart",
            await RunAsync("database set orders --parameter shared_buffers=48MB"),
            StringComparison.Ordinal
        );
        await OnEveryMemberAsync("SHOW shared_buffers", "48MB");
        await _database.HealthyAsync();
        var now = await SqlAsync(Address, "SELECT now()");
        await RunAsync("database restart orders");
        await OnEveryMemberAsync($"SELECT pg_postmaster_start_time() > '{now}'", "t");

        await AStandbyIsClonedAgainAsync();
        Assert.Contains(
            "The primary of database orders is now",
            await RunAsync("role move orders --wait"),
            StringComparison.Ordinal
        );
        await _database.HealthyAsync();
        await lab.UntilAsync(
            async () => await SqlAsync(ReadAddress, "SELECT pg_is_in_recovery()", mustSucceed: false) == "t",
            "the read address is on a standby"
        );
        await RunAsync("database status orders; holdfast cluster status; holdfast role show orders");
        var deleted = await RunAsync("role delete orders");
        Assert.Contains($"stays in {_database.DataDirectory} on a, b, c", deleted, StringComparison.Ordinal);
    }

    private async Task UnfitMembersAreRefusedAsync()
    {
        await lab["c"]
            .ShellAsync($"mkdir {DatabaseCluster.DataRoot}/used && touch {DatabaseCluster.DataRoot}/used/file");
        await RefusedAsync(
            $"database create orders --nodes a,b,c --data {DatabaseCluster.DataRoot}/used",
            "on node c is not empty"
        );
        await RefusedAsync("database create orders --nodes a,b,c --parameter wrk_mem=1MB", "\"wrk_mem\"");
        await RefusedAsync("database create orders --nodes a,b,c --bin /nowhere", "install the package");
        const string Bin = $"{DatabaseCluster.DataRoot}/bin";
        foreach (var host in lab.Cluster.Hosts)
        {
            await host.ShellAsync(
                $"mkdir -m 755 {Bin} && cd {Bin} && printf '#!/bin/sh\\necho {(host.Name == "c" ? 16 : 15)}.1' > postgres "
                    + "&& chmod 755 postgres && touch initdb pg_basebackup pg_rewind pg_controldata"
            );
        }

        await RefusedAsync($"database create orders --nodes a,b,c --bin {Bin}", "15 on a, b; 16 on c");
        await RefusedAsync("database create orders --nodes a,b,c --adopt b:15/none", "holds no database");
        Assert.Contains(
            "type: postgresql",
            await RunAsync("database create orders --nodes a,b,c --dry-run"),
            StringComparison.Ordinal
        );
        Assert.Contains("No replicated databases", await RunAsync("database status"), StringComparison.Ordinal);
    }

    private async Task ThePasswordIsShownNowhereElseAsync()
    {
        var password = (await lab.Cluster.QueryAsync(lab["a"], "database", "credentials", "orders")).Text("password");
        var shown = await RunAsync("database status --json; holdfast role show orders; holdfast events");
        Assert.DoesNotContain(password, shown, StringComparison.Ordinal);
        Assert.Equal("", (await lab["a"].ShellAsync($"grep -rlF {password} /var/lib/holdfast || true")).Trim());
    }

    private async Task EachMemberAnswersLoadBalancersAsync()
    {
        var primary = await _database.HealthyAsync();
        foreach (var host in lab.Cluster.Hosts)
        {
            var expected = host == primary ? "200 503 " : "503 200 ";
            var ask =
                $"for path in primary 'replica?lag=16MB'; do curl --noproxy '*' -so /dev/null -w '%{{http_code}} ' http://{host.Address}:8008/$path; done";
            await lab.UntilSafeAsync(
                async () => (await ShellAsync(ask)).Output.Trim() == expected.Trim(),
                $"{host.Name} answers {expected}"
            );
        }
    }

    private async Task AStandbyIsClonedAgainAsync()
    {
        var primary = await _database.HealthyAsync();
        var standby = lab.Cluster.Hosts.First(host => host != primary);
        await RefusedAsync($"database reinit orders --node {primary.Name}", "database.is-primary");
        await RefusedAsync($"database promote orders --node {standby.Name} --force", "database.has-primary");
        await standby.ShellAsync($"runuser -u postgres -- touch {_database.DataDirectory}/old-copy");

        await RunAsync($"database reinit orders --node {standby.Name}");

        await lab.UntilAsync(
            async () =>
                (
                    await standby.RunAsync(["test", "-e", $"{_database.DataDirectory}/old-copy"], ClusterFixture.Limit)
                ).ExitCode != 0,
            "the old copy is gone"
        );
        await OnEveryMemberAsync("SELECT id FROM orders", "1");
        await _database.HealthyAsync();
    }

    private async Task OnEveryMemberAsync(string sql, string expected)
    {
        foreach (var host in lab.Cluster.Hosts)
            await lab.UntilSafeAsync(
                async () => await SqlAsync(host.Address, sql, mustSucceed: false) == expected,
                $"{host.Name}: {sql}"
            );
    }

    private async Task<string> SqlAsync(string host, string sql, bool mustSucceed = true)
    {
        var result = await ShellAsync(
            $"""
            holdfast database credentials orders --ca > /run/orders-ca.crt
            export PGPASSWORD=$(holdfast database credentials orders --password)
            psql -XAtq 'host={host} dbname=postgres user=holdfast_admin sslmode=verify-full sslrootcert=/run/orders-ca.crt' -c "{sql}"
            """
        );
        Assert.True(result.ExitCode == 0 || !mustSucceed, result.Output);
        return result.Output.Trim();
    }

    private async Task<string> RunAsync(string command, bool succeeds = true)
    {
        var result = await ShellAsync($"holdfast {command}");
        output.WriteLine($"$ holdfast {command}\n{result.Output}");
        Assert.True(result.ExitCode == 0 == succeeds, result.Output);
        return result.Output;
    }

    private async Task RefusedAsync(string command, string reason) =>
        Assert.Contains(reason, await RunAsync(command, succeeds: false), StringComparison.Ordinal);

    private Task<CommandResult> ShellAsync(string script) =>
        lab["a"].RunAsync(["sh", "-ec", script], 2 * ClusterFixture.Limit);
}
