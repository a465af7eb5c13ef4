using System.Text.Json;
using Holdfast.EndToEnd.Tests.Labs;
using Holdfast.Lab.Hosts;
using Xunit;

namespace Holdfast.EndToEnd.Tests.Databases;

/// <summary>A policy backs up a MariaDB role and its binary log. Restores use the console's requests.</summary>
[Tier(Tier.Lab), Area(Area.MySql), Slow]
public sealed class MariaDbFailoverTests(MariaDbFailoverTests.Nodes lab) : IClassFixture<MariaDbFailoverTests.Nodes>
{
    private const string Shared = "/opt/beats";
    private const string Data = "/srv/shop/data";
    private const string Orders = "select group_concat(id order by id) from shop.orders";

    private const string Role = $$"""
        roles:
          shop:
            resources:
              disk: { type: disk, device: /dev/shared/shop, target: /srv/shop, fence: lease }
              server:
                type: process
                depends-on: [disk]
                user: nobody
                command: [/usr/sbin/mariadbd, --no-defaults, --datadir={{Data}}, --socket={{Data}}/mariadb.sock,
                  --skip-networking, --innodb-log-file-size=8M, --log-bin=binlog, --binlog-format=ROW, --sync-binlog=1]
        """;

    private const string Policy = $$"""
        kind: Policy
        name: shop
        user: root
        vaults: [main]
        schedule: { when: "0 3 1 1 *" }
        retention: { keep: { within: 14d } }
        rpo: 3h
        items:
          - database: shop
            with: shop
            server: { engine: mariadb, data: {{Data}}, binary-log: on, user: backup, password-secret: shop }
        """;

    [ClusterFact]
    public async Task One_base_backup_recovers_to_points_before_and_after_a_failover()
    {
        var manager = await lab.OnlineAsync("management");
        var first = await StartServerAsync(manager);
        await BackUpAsync(manager);
        var gtid = await QueryAsync(first, "insert into shop.orders values (1); select @@gtid_binlog_pos");
        await SaveLogAsync(manager);
        await QueryAsync(first, "insert into shop.orders values (2)");

        await lab.RenewedAsync(first);
        await first.PowerOffAsync();
        await lab.UntilAsync(
            async () => await lab.Cluster.OwnerAsync("shop", manager) is { IsOn: true },
            "the role fails over"
        );
        var second = await lab.OnlineAsync("shop", asked: manager);
        await QueryAsync(second, "insert into shop.orders values (3); do sleep(1)"); // The log has whole seconds.
        var time = TimeProvider.System.GetUtcNow();
        await QueryAsync(second, "insert into shop.orders values (4); drop table shop.orders");
        await SaveLogAsync(manager);

        var listed = (await RequestAsync(manager, "databases?vault=main"))[0];
        Assert.True(listed.GetProperty("anyPoint").GetBoolean());
        Assert.Single(listed.GetProperty("bases").EnumerateArray());
        var start = await RestoreAsync(manager, "copy", $$"""{"name":"shop","id":"shop","time":"{{time:O}}"}""");
        await manager.ShellAsync($"{start} >{Shared}/copy.log 2>&1 &");
        Assert.Equal("1,2,3", await QueryAsync(manager, Orders, $"{Shared}/copy"));

        var table = $$"""{"name":"shop","gtid":"{{gtid}}","only":"shop","tables":["orders"]}""";
        await RestoreAsync(manager, "orders.sql", table);
        Assert.Matches(@"VALUES\s+\(1\);", await File.ReadAllTextAsync(lab.PathOfShared("orders.sql")));
        await manager.ShellAsync("holdfast database verify shop --vault main");

        var skipping = $$"""
            {"name":"shop","time":"{{time:O}}","only":"shop","skipGtids":["{{gtid}}"],"skipTables":["shop.none"],
             "serverOptions":["timezone=UTC"]}
            """;
        await RestoreAsync(manager, "skipped.sql", skipping);
        Assert.Matches(@"VALUES\s+\(2\),\s*\(3\);", await File.ReadAllTextAsync(lab.PathOfShared("skipped.sql")));

        await QueryAsync(second, "create table shop.visits (id int) engine = MEMORY");
        var asRoot = Policy.Replace(", user: backup, password-secret: shop", "", StringComparison.Ordinal);
        await File.WriteAllTextAsync(lab.PathOfShared("policy.yaml"), asRoot);
        var preview = await manager.ShellAsync($"holdfast policy preview -f {Shared}/policy.yaml 2>&1");
        Assert.Contains("shop.visits", preview);
    }

    private static async Task<string> QueryAsync(LabHost host, string sql, string data = Data)
    {
        var client = $"mariadb --no-defaults --socket={data}/mariadb.sock -BNe";
        var script = $"until {client} 'do 1' 2>/dev/null; do sleep 0.2; done; {client} \"{sql}\"";
        return (await host.ShellAsync(script)).Trim();
    }

    private static async Task<JsonElement> RequestAsync(LabHost host, string path, string? body = null) =>
        JsonElement.Parse(
            await host.ShellAsync(
                "curl -s --fail-with-body --unix-socket /run/holdfast/agent.sock "
                    + (body is null ? "" : $"-H 'Content-Type: application/json' -d '{body}' ")
                    + $"'http://localhost/v1/management/service/api/v1/{path}'"
            )
        );

    private async Task<LabHost> StartServerAsync(LabHost manager)
    {
        await manager.ShellAsync(
            $"""
            mkdir -p /srv/shop
            mount /dev/shared/shop /srv/shop
            mariadb-install-db --no-defaults --user=nobody --datadir={Data} --innodb-log-file-size=8M \
              --skip-test-db --skip-name-resolve
            umount /srv/shop
            """
        );
        await lab.Cluster.ApplyAsync(manager, Role);
        var owner = await lab.OnlineAsync("shop");
        if (owner == manager)
        {
            owner = lab.Cluster.Hosts.First(host => host != manager);
            await manager.ShellAsync($"holdfast role move shop --to {owner.Name} --wait");
        }

        await QueryAsync(
            owner,
            """
            create database shop;
            create table shop.orders (id int);
            create user backup@localhost identified by 'sesame';
            grant reload, process, lock tables, binlog monitor on *.* to backup@localhost
            """
        );
        return owner;
    }

    private async Task BackUpAsync(LabHost host)
    {
        await host.ShellAsync(
            $"""
            echo 'for the vault' | install -m 600 /dev/stdin {Shared}/password
            holdfast vault init --vault {Shared}/vault --password-file {Shared}/password
            until holdfast policy list; do sleep 1; done
            holdfast vault set main location={Shared}/vault passwordFile={Shared}/password
            echo sesame | holdfast secret set shop
            """
        );
        await lab.Cluster.ApplyAsync(host, Policy);
        await host.ShellAsync("holdfast policy run shop --wait");
    }

    private async Task SaveLogAsync(LabHost host)
    {
        var jobs = (await lab.Cluster.SeeAsync(host, "jobs")).EnumerateArray().Select(job => job.Text("name"));
        var log = jobs.Single(name => name.EndsWith("-log", StringComparison.Ordinal));
        await lab.Cluster.CommandAsync(host, "job", "run", log, "--wait");
    }

    /// <returns>The start command of the preview.</returns>
    private async Task<string> RestoreAsync(LabHost host, string target, string database)
    {
        var preview = await PostAsync(dryRun: "true");
        var job = (await PostAsync(dryRun: "false")).Text("job");
        await lab.UntilAsync(async () => (await LastRunAsync()).ValueKind == JsonValueKind.Object, "the restore ends");
        var run = await LastRunAsync();
        Assert.True(run.Text("state") == "completed", run.GetRawText());
        return preview.Text("startCommand");

        Task<JsonElement> PostAsync(string dryRun) =>
            RequestAsync(
                host,
                "restores",
                $$"""
                { "vault": "main", "node": "{{host.Name}}", "target": "{{Shared}}/{{target}}",
                  "database": {{database}}, "dryRun": {{dryRun}} }
                """
            );

        async Task<JsonElement> LastRunAsync() =>
            (await RequestAsync(host, $"jobs/{job}")).GetProperty("job").GetProperty("last");
    }

    public sealed class Nodes() : ClusterFixture(["a", "b", "c"], profile: "wan")
    {
        protected override async Task PrepareAsync()
        {
            await Lab.AddSharedDiskAsync("shop", 192 << 20);
            Management = "10.77.0.200/24";
        }
    }
}
