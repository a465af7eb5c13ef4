using System.Net;
using System.Security.Cryptography.X509Certificates;
using System.Text.Json;
using Holdfast.Demo.Orders;
using Holdfast.Lab.Clusters;
using Holdfast.Lab.Hosts;

namespace Holdfast.Demo.Replication;

/// <summary>A replicated role, operated through the command line.</summary>
internal sealed class HoldfastDatabase(LabCluster cluster) : DatabaseSite(cluster.Lab), IManagedDatabase
{
    public const string Role = "orders";
    public const string DataDirectory = $"{DataMount}/holdfast/{Role}";
    public const string CreateCommand = $"database create {Role} --nodes a,b,c --address {Address}/24";

    private const string Address = "10.77.0.101";

    public override IPAddress FloatingAddress { get; } = IPAddress.Parse(Address);

    /// <param name="options">Further options of <c>database create</c>.</param>
    public async Task CreateAsync(params string[] options)
    {
        await RouteClientAsync();
        await cluster.CommandAsync(Hosts[0], [.. CreateCommand.Split(' '), .. options]);
        var credentials = await cluster.QueryAsync(Hosts[0], "database", "credentials", Role);
        Administrator = new PostgresLogin(
            credentials.GetProperty("user").GetString()!,
            "postgres",
            credentials.GetProperty("password").GetString(),
            X509Certificate2.CreateFromPem(credentials.GetProperty("caCertificate").GetString())
        );
        await WaitHealthyAsync();
    }

    /// <summary>
    /// Counts failures over seconds. With the default of three per hour, a campaign would mostly wait.
    /// </summary>
    public async Task RaiseFailureLimitsAsync()
    {
        var declaration = (await cluster.QueryAsync(Hosts[0], "role", "show", Role))
            .GetProperty("declaration")
            .GetString()!;
        const string Before = "\n    resources:";
        const string Limits = "\n    restarts: 2 in 10s\n    failovers: 3 in 10s";
        Scenarios.ScenarioSite.Check(
            declaration.Contains(Before, StringComparison.Ordinal),
            $"unexpected role: {declaration}"
        );
        await cluster.ApplyAsync(Hosts[0], declaration.Replace(Before, Limits + Before, StringComparison.Ordinal));
    }

    public override Task BootAsync(LabHost host) => host.PowerOnAsync();

    public Task SwitchOverAsync(LabHost target) => cluster.MoveAsync(target, Role, target.Name);

    public async Task StopAndStartAsync()
    {
        await cluster.CommandAsync(Hosts[0], "role", "stop", Role, "--wait");
        await cluster.CommandAsync(Hosts[0], "role", "start", Role, "--wait");
    }

    public Task BeginSwitchOverAsync(LabHost target) =>
        cluster.CommandAsync(target, "role", "move", Role, "--to", target.Name);

    /// <summary>Copies the hosts' logs to a directory, with what each node says about the database.</summary>
    public async Task SaveLogsAsync(string directory)
    {
        const string Script = $"""
            set -x
            holdfast database status {Role}
            holdfast role explain {Role}
            holdfast cluster status
            holdfast events --limit 300
            ps -eo pid,stat,etime,args
            df {DataMount}
            ls -l {DataDirectory}/.. {DataDirectory} {DataDirectory}/pg_wal
            """;
        Directory.CreateDirectory(directory);
        foreach (var log in Directory.EnumerateFiles(Lab.LogFolder))
            File.Copy(log, Path.Combine(directory, Path.GetFileName(log)));
        foreach (var host in Hosts.OrderBy(host => !host.IsOn).ToList())
        {
            if (!host.IsOn)
                await BootAsync(host); // Its logs are on its disk.
            foreach (var log in Directory.EnumerateFiles($"/proc/{host.InitId}/root/var/lib/holdfast/log"))
                File.Copy(log, Path.Combine(directory, $"{host.Name}-{Path.GetFileName(log)}"), overwrite: true);
            var state = await host.RunAsync(["sh", "-c", $"exec 2>&1\n{Script}"], Scenarios.ScenarioSite.Limit);
            await File.WriteAllTextAsync(Path.Combine(directory, $"{host.Name}-state.txt"), state.Output);
        }
    }

    protected override async Task<bool> IsReadyAsync(Topology topology)
    {
        if (topology.Synchronous == 0)
            return false;
        var result = await cluster.TryCommandAsync(topology.Primary, "database", "status", Role, "--json");
        LastProblem = result.Output;
        if (result.ExitCode != 0)
            return false;
        var status = JsonSerializer.Deserialize<JsonElement>(result.Output);
        return status.GetProperty("health").GetString() == "healthy"
            && status.GetProperty("primary").GetString() == topology.Primary.Name;
    }
}
