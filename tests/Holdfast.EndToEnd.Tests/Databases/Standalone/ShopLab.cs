using System.Text.Json;
using Holdfast.EndToEnd.Tests.Labs;
using Holdfast.Lab.Linux;
using Xunit;

namespace Holdfast.EndToEnd.Tests.Databases.Standalone;

/// <summary>A node whose role shop runs a database that is not replicated, with the name sales in the vault.</summary>
public abstract class ShopLab() : ClusterFixture(["a"], profile: "wan")
{
    public const string Data = "/srv/shop/data";
    public const string ManagementAddress = "10.77.0.200";
    public const string Vault = "-r /opt/beats/vault -p /opt/beats/key";

    private static readonly TimeSpan CommandLimit = TimeSpan.FromMinutes(4);

    /// <summary>Gets the script that initializes the data directory.</summary>
    protected abstract string Initialization { get; }

    /// <summary>Gets the keys of the resource server.</summary>
    protected abstract string Server { get; }

    /// <summary>Gets the policy item's map server.</summary>
    protected abstract string Item { get; }

    protected virtual bool HasDisk => true;

    /// <summary>The command that runs a statement on the server of a directory.</summary>
    protected abstract string ClientOf(string data);

    public async Task<(int ExitCode, string Output)> TryAsync(string script)
    {
        var result = await this["a"].RunAsync(["sh", "-ec", $"cd /; exec 2>&1; {script}"], CommandLimit);
        return (result.ExitCode, result.Output.Trim());
    }

    public async Task<string> RunAsync(string script)
    {
        var (exit, output) = await TryAsync(script);
        Assert.True(exit == 0, $"{script}\n{output}");
        return output;
    }

    public async Task<string> RefusalAsync(string script)
    {
        var (exit, output) = await TryAsync(script);
        Assert.True(exit != 0, $"{script}\n{output}");
        return output;
    }

    public Task<string> QueryAsync(string sql, string data = Data) =>
        RunAsync($"until {ClientOf(data)} 'select 1' >/dev/null 2>&1; do sleep 0.2; done; {ClientOf(data)} '{sql}'");

    public async Task<string> RowsAsync(string data = Data) =>
        (await QueryAsync("select id from shop.orders order by id", data)).Replace('\n', ',');

    /// <summary>Commits a row, and returns a later time. MariaDB's log has whole seconds.</summary>
    public async Task<string> InsertAsync(int id)
    {
        await QueryAsync($"insert into shop.orders values ({id})");
        return await RunAsync("sleep 1; date -u +%FT%T.%6NZ");
    }

    public Task<string> RewindAsync(string time, string name = "shop") =>
        RunAsync($"holdfast database rewind {name} --target-time {time} --yes");

    public async Task SaveLogAsync()
    {
        var jobs = (await Cluster.SeeAsync(this["a"], "jobs")).EnumerateArray().Select(job => job.Text("name"));
        await RunAsync(
            $"holdfast job run {jobs.Single(name => name.EndsWith("-log", StringComparison.Ordinal))} --wait"
        );
    }

    public async Task AwaitRecoveryJobAsync()
    {
        JsonElement run = default;
        await Waiting.UntilAsync(HasEndedAsync, CommandLimit, "the recovery's job ends", TimeSpan.FromSeconds(1));
        Assert.True(run.Text("state") == "completed", run.GetRawText());

        async Task<bool> HasEndedAsync() =>
            (await Cluster.SeeAsync(this["a"], "jobs"))
                .EnumerateArray()
                .Single(job => job.Text("kind") == "recover")
                .TryGetProperty("last", out run)
            && run.ValueKind == JsonValueKind.Object;
    }

    /// <summary>Rewinds in every direction, and then restores the latest point as a copy.</summary>
    public async Task RewindRepeatedlyAsync(string restoreOptions = "")
    {
        var first = await InsertAsync(1);
        var second = await InsertAsync(2);
        var third = await InsertAsync(3);
        await QueryAsync("drop table shop.orders");

        var plan = await RunAsync($"holdfast database rewind shop --target-time {second} --dry-run");
        Assert.Equal("", await RunAsync("find /srv/shop -maxdepth 1 -name 'data.*'"));
        var result = await RewindAsync(second);
        Assert.Equal("1,2", await RowsAsync());
        var aside = await RunAsync("ls -d /srv/shop/data.*");
        Assert.Contains($"is kept as {aside}.", plan);
        Assert.Contains($"The former data directory is kept as {aside}.", result);
        Assert.DoesNotContain("warning:", result);

        var afterRewind = await InsertAsync(4);
        await InsertAsync(5);
        foreach (var (time, rows) in new[] { (first, "1"), (afterRewind, "1,2,4"), (third, "1,2,3") })
        {
            await RunAsync("rm -r /srv/shop/data.before-rewind-*");
            await RewindAsync(time, "sales");
            Assert.Equal(rows, await RowsAsync());
        }

        await InsertAsync(6);
        await SaveLogAsync();
        Assert.DoesNotContain("has a gap", await RunAsync($"holdfast database list {Vault}"));
        var copy = JsonElement.Parse(
            await RunAsync(
                $"holdfast database restore sales --target /srv/copy {Vault} {restoreOptions} --json 2>/dev/null"
            )
        );
        await RunAsync($"{copy.Text("startCommand")} >/srv/copy.log 2>&1 &");
        await AwaitCopyAsync();
        Assert.Equal("1,2,3,6", await RowsAsync("/srv/copy"));
        Assert.DoesNotContain("rewind-", await RunAsync("holdfast job list"));
    }

    protected virtual Task AwaitCopyAsync() => Task.CompletedTask;

    protected override async Task PrepareAsync()
    {
        Management = $"{ManagementAddress}/24";
        if (HasDisk)
            await Lab.AddSharedDiskAsync("shop", 512 << 20);
    }

    protected override async Task FinishAsync()
    {
        const string Disk = "disk: { type: disk, device: /dev/shared/shop, target: /srv/shop, fence: lease }";
        var host = this["a"];
        await RunAsync(
            "mkdir -p /srv/shop; "
                + (HasDisk ? $"mount /dev/shared/shop /srv/shop\n{Initialization}\numount /srv/shop" : Initialization)
        );
        await Cluster.ApplyAsync(
            host,
            $$"""
            roles:
              shop:
                possible-owners: [a]
                resources:
                  {{(HasDisk ? Disk : "")}}
                  server: { type: process, depends-on: [{{(HasDisk ? "disk" : "")}}], {{Server}} }
            """
        );
        await OnlineAsync("shop");
        await QueryAsync("create schema shop; create table shop.orders (id int)");
        await RunAsync(
            $$"""
            echo secret | install -m 600 /dev/stdin /opt/beats/key
            holdfast vault init {{Vault}}
            until holdfast vault set main location=/opt/beats/vault passwordFile=/opt/beats/key; do sleep 1; done
            cat >/tmp/policy <<END
            kind: Policy
            name: shop
            user: root
            vaults: [main]
            schedule: { when: "0 3 1 1 *" }
            retention: { keep: { within: 14d } }
            rpo: 3h
            items: [{ database: sales, with: shop, server: { data: {{Data}}, {{Item}} } }]
            END
            until holdfast apply -f /tmp/policy; do sleep 1; done
            holdfast policy run shop --wait
            """
        );
    }
}
