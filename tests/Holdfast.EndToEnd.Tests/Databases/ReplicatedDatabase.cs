using System.Globalization;
using System.Text.Json;
using Holdfast.EndToEnd.Tests.Labs;
using Holdfast.Lab.Hosts;
using Holdfast.Lab.Linux;
using Xunit;

namespace Holdfast.EndToEnd.Tests.Databases;

/// <summary>A replicated database in a lab, as its administrator and its clients see it.</summary>
public sealed class ReplicatedDatabase(ClusterFixture lab, string name, string address, string members)
{
    private int _written;

    public string Name => name;

    public string Address => address;

    public string DataDirectory => $"{DatabaseCluster.DataRoot}/holdfast/{name}";

    /// <summary>Gets a node that is on and connected.</summary>
    public LabHost Asked => lab.Cluster.Hosts.Last(host => host is { IsOn: true, IsPlugged: true });

    /// <summary>The postmaster on a host, if it runs.</summary>
    public IReadOnlyList<int> Postmaster(LabHost host) =>
        host.Find(words => words is [var program, "-D", var data, ..] && IsPostgres(program) && data == DataDirectory);

    /// <summary>The server processes on a host whose title contains a text, such as <c>walreceiver</c>.</summary>
    public static IReadOnlyList<int> Processes(LabHost host, string title) =>
        host.Find(words =>
            words is [var first, ..]
            && first.StartsWith("postgres:", StringComparison.Ordinal)
            && first.Contains(title, StringComparison.Ordinal)
        );

    /// <summary>Declares the role. Clients on the lab's network need no password.</summary>
    /// <param name="properties">Further keys of the resource, separated by commas.</param>
    public Task ApplyAsync(string properties = "", string hba = "host all postgres 10.77.0.0/24 trust") =>
        lab.Cluster.ApplyAsync(
            Asked,
            $$"""
            roles:
              {{name}}:
                possible-owners: [{{members}}]
                preferred-owners: [{{members}}]
                resources:
                  db: { type: postgresql, pg-hba: [{{hba}}]{{(properties.Length > 0 ? ", " : "")}}{{properties}} }
                  address: { type: ip-address, address: {{address}}/24, depends-on: [db] }
            """
        );

    /// <summary>Runs a command of the product that must succeed.</summary>
    public Task<string> CommandAsync(params string[] arguments) => lab.Cluster.CommandAsync(Asked, arguments);

    /// <summary>Waits until the status meets a condition, and returns it.</summary>
    public async Task<JsonElement> UntilAsync(Func<JsonElement, bool> condition, string what)
    {
        JsonElement? status = null;
        try
        {
            await lab.UntilAsync(
                async () =>
                    (status = await Asked.LookAsync($"replicated-databases/{name}")) is { } now && condition(now),
                $"{name}: {what}"
            );
        }
        catch (TimeoutException timeout)
        {
            throw new TimeoutException($"{timeout.Message}\n{status}\n{await ServerLogsAsync()}", timeout);
        }

        return status!.Value;
    }

    public Task<JsonElement> StatusAsync() => UntilAsync(_ => true, "it has a status");

    /// <summary>Waits until every member streams and one can take over, and returns the primary.</summary>
    public async Task<LabHost> HealthyAsync(Func<JsonElement, bool>? condition = null)
    {
        var status = await UntilAsync(
            now => now.Text("health") == "healthy" && condition?.Invoke(now) != false,
            "healthy"
        );
        return await lab.OnlineAsync(name, lab[status.Text("primary")], Asked);
    }

    /// <summary>Waits until the primary has exactly one synchronous standby other than a given one, and returns it.</summary>
    public async Task<LabHost> SynchronousAsync(LabHost? except = null)
    {
        var status = await UntilAsync(
            now => now.Synchronous() is [var only] && only != except?.Name,
            "a synchronous standby"
        );
        return lab[status.Synchronous()[0]];
    }

    /// <summary>Runs SQL from the client machine, at the virtual address unless a host is given.</summary>
    public Task<CommandResult> TrySqlAsync(string sql, LabHost? host = null) =>
        lab.Lab.Client.RunAsync(
            [
                "psql",
                "-XAtqw",
                $"host={host?.Address ?? address} user=postgres connect_timeout=5 keepalives_idle=2 keepalives_interval=1",
                "-c",
                sql,
            ],
            ClusterFixture.Limit
        );

    public async Task<string> SqlAsync(string sql, LabHost? host = null)
    {
        var result = await TrySqlAsync(sql, host);
        Assert.True(result.ExitCode == 0, $"{sql}: {result.Output}");
        return result.Output.Trim();
    }

    /// <summary>Starts a client program in the background. It logs in as <c>postgres</c> unless told otherwise.</summary>
    public HostProcess StartClient(LabHost? host, params string[] command) =>
        lab.Lab.Client.Start(
            command,
            new Dictionary<string, string>
            {
                ["PGHOST"] = host?.Address ?? address,
                ["PGUSER"] = "postgres",
                ["PGDATABASE"] = "postgres",
            }
        );

    /// <summary>Waits until a query has a result.</summary>
    public Task UntilSqlAsync(string sql, string expected, LabHost? host = null) =>
        lab.UntilAsync(
            async () => (await TrySqlAsync(sql, host)).Output.Trim() == expected,
            $"'{sql}' returns {expected}"
        );

    /// <summary>Waits until one of the status's warnings or problems contains a text.</summary>
    public Task<JsonElement> UntilListedAsync(string list, string text) =>
        UntilAsync(
            status =>
                status
                    .GetProperty(list)
                    .EnumerateArray()
                    .Any(line => line.GetString()!.Contains(text, StringComparison.Ordinal)),
            $"the {list} include '{text}'"
        );

    /// <summary>Runs a command of the product that must fail, and returns its output.</summary>
    public async Task<string> RefusedAsync(params string[] arguments)
    {
        var result = await lab.Cluster.TryCommandAsync(Asked, arguments);
        Assert.True(result.ExitCode != 0, result.Output);
        return string.Join(' ', result.Output.Split((char[]?)null, StringSplitOptions.RemoveEmptyEntries));
    }

    /// <summary>The members other than these.</summary>
    public LabHost[] Others(params LabHost[] hosts) =>
        [.. members.Split(", ").Select(member => lab[member]).Except(hosts)];

    /// <summary>Cuts the primary's power with a row that no standby has, and waits until another one commits.</summary>
    public async Task PowerOffDivergedAsync(LabHost primary)
    {
        await Task.WhenAll(Others(primary).Select(CutReplicationAsync));
        await SqlAsync("SET synchronous_commit = local; INSERT INTO orders VALUES (-1)");
        await primary.PowerOffAsync();
        await Task.WhenAll(Others(primary).Select(RestoreReplicationAsync));
        await WriteAsync();
    }

    /// <summary>Commits one more row, retrying until that is acknowledged.</summary>
    public Task WriteAsync()
    {
        var sql = $"INSERT INTO orders VALUES ({++_written}) ON CONFLICT (id) DO UPDATE SET id = excluded.id";
        return lab.UntilAsync(async () => (await TrySqlAsync(sql)).ExitCode == 0, $"{name} acknowledges a commit");
    }

    /// <summary>Waits until each running member has every row of <see cref="WriteAsync"/>.</summary>
    public async Task AssertNothingLostAsync()
    {
        var expected = _written.ToString(CultureInfo.InvariantCulture);
        foreach (var host in members.Split(", ").Select(member => lab[member]).Where(host => host.IsOn))
        {
            await lab.UntilSafeAsync(
                async () =>
                    (await TrySqlAsync("SELECT count(*) FROM orders WHERE id > 0", host)).Output.Trim() == expected,
                $"{host.Name} has all {expected} acknowledged rows"
            );
        }
    }

    /// <summary>Drops the packets that a standby gets from its primary's port. The cluster's own traffic goes on.</summary>
    public static Task CutReplicationAsync(LabHost standby) =>
        standby.ShellAsync(
            "nft 'add table inet cut; add chain inet cut in { type filter hook input priority 0; }; "
                + "add rule inet cut in tcp sport 5432 drop'"
        );

    public static Task RestoreReplicationAsync(LabHost standby) => standby.ShellAsync("nft delete table inet cut");

    /// <summary>Waits until a host has recorded an event with a text.</summary>
    public Task UntilEventAsync(LabHost host, string text) =>
        lab.UntilAsync(
            async () =>
                (
                    await lab.Cluster.TryCommandAsync(host, "events", "--node", host.Name, "--limit", "200")
                ).Output.Contains(text, StringComparison.Ordinal),
            $"{host.Name} records '{text}'"
        );

    /// <summary>A host's recent events, as text.</summary>
    public Task<string> EventsAsync(LabHost host) =>
        lab.Cluster.CommandAsync(host, "events", "--node", host.Name, "--limit", "200");

    private static bool IsPostgres(string program) => Path.GetFileName(program) == "postgres";

    private async Task<string> ServerLogsAsync()
    {
        List<string> logs = [];
        foreach (var host in lab.Cluster.Hosts.Where(host => host.IsOn))
        {
            var log = $"/var/lib/holdfast/log/{name}@{host.Name}.db.log";
            logs.Add($"--- {log}\n{(await host.RunAsync(["tail", "-n", "20", log], ClusterFixture.Limit)).Output}");
        }

        return string.Join('\n', logs);
    }
}

/// <summary>Reads the status of a replicated database.</summary>
internal static class DatabaseStatusJson
{
    public static bool Flag(this JsonElement element, string property) =>
        element.TryGetProperty(property, out var value) && value.ValueKind == JsonValueKind.True;

    public static IEnumerable<JsonElement> Members(this JsonElement status) =>
        status.GetProperty("members").EnumerateArray();

    public static JsonElement Member(this JsonElement status, LabHost host) =>
        status.Members().Single(member => member.Text("node") == host.Name);

    public static List<string> Synchronous(this JsonElement status) =>
        [.. status.Members().Where(member => member.Flag("isSynchronous")).Select(member => member.Text("node"))];

    public static JsonElement LastPromotion(this JsonElement status) => status.GetProperty("promotions")[0];
}
