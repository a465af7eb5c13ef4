using System.Text.Json;
using Holdfast.EndToEnd.Tests.Labs;
using Holdfast.Lab.Hosts;
using Xunit;

namespace Holdfast.EndToEnd.Tests.Management;

/// <summary>A vault that only one node reaches, and which is not the service's: everything goes from node to node. Root does it, as on real hosts.</summary>
[Collection(ManagedCluster.Name)]
[Tier(Tier.Lab), Area(Area.Management)]
public sealed class VaultOfANodeTests(ThreeManagedNodes lab) : IAsyncLifetime
{
    private const string Folder = "/var/lib/holdfast/depot";
    private const string AsPostgres = "setpriv --reuid=postgres --regid=postgres --init-groups --";

    public Task InitializeAsync() => lab.ReadyAsync();

    public Task DisposeAsync() => Task.CompletedTask;

    [ClusterFact]
    public async Task One_database_of_a_server_is_dumped_over_REST_and_the_dump_read_out_of_a_snapshot()
    {
        var owner = await lab.ServingAsync();
        var (token, keeper) = (await lab.TokenAsync(owner), lab.Cluster.Hosts.First(host => host != owner));
        await keeper.ShellAsync($"install -d -m 755 {Folder} && echo 'for the depot' >{Folder}/key");
        await AskAsync("PUT", "vaults/depot", $$"""{"location":"{{Folder}}/vault","passwordFile":"{{Folder}}/key","node":"{{keeper.Name}}"}""");
        await AskAsync("POST", "vaults/depot/create", "{}");
        await BackUpServerAsync(keeper);

        var begun = await AskAsync("POST", "restores", $$"""{"vault":"depot","node":"{{keeper.Name}}","target":"{{Folder}}/shop.sql","database":{"name":"shop","only":"postgres","tables":["orders"]} }""");
        await CompletedAsync(begun);
        Assert.Contains("kept", await keeper.ShellAsync($"cat {Folder}/shop.sql"), StringComparison.Ordinal);

        // A backup like any other, of what was dumped; and its content comes over two nodes to who asks.
        await keeper.ShellAsync($"holdfast backup {Folder}/shop.sql --vault {Folder}/vault --password-file {Folder}/key");
        await AskAsync("POST", "vaults/depot/catalogue");
        var snapshot = (await AskAsync("GET", "snapshots?vault=depot")).GetProperty("items")[0].Text("id");
        Assert.Equal(await keeper.ShellAsync($"cat {Folder}/shop.sql"), await CurlAsync("GET", $"snapshots/{snapshot}/content?vault=depot&path={Folder}/shop.sql"));
        await AskAsync("DELETE", "vaults/depot");

        async Task CompletedAsync(JsonElement run)
        {
            JsonElement job = default;
            await lab.UntilAsync(async () => (job = (await AskAsync("GET", $"jobs/{run.Text("job")}")).GetProperty("job")).GetProperty("last").ValueKind == JsonValueKind.Object, "the job is over");
            Assert.True(job.GetProperty("last").Text("state") == "completed", job.GetRawText());
        }

        async Task<JsonElement> AskAsync(string method, string path, string? body = null) => JsonDocument.Parse(await CurlAsync(method, path, body)).RootElement.Clone();

        Task<string> CurlAsync(string method, string path, string? body = null) => lab.Lab.Client.ShellAsync(
            $"curl -sk --fail-with-body --retry 20 --retry-delay 1 -m 100 -X {method} -H 'Authorization: Bearer {token}' {(body is null ? "" : $"-H 'Content-Type: application/json' -d '{body}'")} 'https://{ThreeManagedNodes.Address}:7400/api/v1/{path}'");
    }

    private static Task<string> BackUpServerAsync(LabHost host) => host.ShellAsync($"""
        set -e
        programs=$(ls -d /usr/lib/postgresql/*/bin | tail -1)
        install -d -o postgres -m 700 {Folder}/server
        cd /
        {AsPostgres} $programs/initdb -D {Folder}/server -A trust -U postgres --no-locale -E UTF8 >/dev/null
        {AsPostgres} $programs/pg_ctl -D {Folder}/server -w -l {Folder}/server/log -o '-k /tmp -c listen_addresses= -c wal_level=replica' start >/dev/null
        psql -h /tmp -U postgres -qc "create table orders (what text); insert into orders values ('kept')"
        holdfast database backup shop --data {Folder}/server --vault {Folder}/vault --password-file {Folder}/key
        {AsPostgres} $programs/pg_ctl -D {Folder}/server -w -m fast stop >/dev/null
        """);
}
