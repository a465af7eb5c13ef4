using Holdfast.Lab.Hosts;
using Holdfast.Lab.Linux;
using Holdfast.Lab.Observation;

namespace Holdfast.Demo.Faults;

/// <content>Routine operations that must do no harm.</content>
internal static partial class FaultCatalog
{
    private static IEnumerable<Fault> OfOperations() =>
        [
            Shutdown("orderly-shutdown", "all nodes are shut down one after the other, then started", StopInTurnAsync),
            Shutdown("simultaneous-shutdown", "all nodes are shut down at once, then started", StopAtOnceAsync),
            Shutdown(
                "cluster-stop",
                "cluster stop, a shutdown and start of all nodes, cluster start",
                StopClusterAsync
            ) with
            {
                Await = async (site, _) => await site.Cluster.CommandAsync(await site.AnyAsync(), "cluster", "start"),
            },
            new Fault
            {
                Name = "ifdown-move",
                Summary =
                    "ifdown and, 0.6 s later, ifup of the active node's service interface; then the roles are moved",
                Shape = ClusterShape.TwoNetworks,
                IsWaitedFor = true,
                Strike = async (_, owner) =>
                {
                    await ShellAsync(owner, "ip addr flush dev eth1; ip link set eth1 down");
                    return BootClock.Now;
                },
                Hold = For(0.6),
                Lift = (_, owner) =>
                    ShellAsync(owner, $"ip addr add {owner.SecondAddress}/24 dev eth1; ip link set eth1 up"),
                Await = async (site, owner) =>
                {
                    await site.SettleAsync(on: site.Cluster.Hosts.First(host => host != owner));
                    await ShellAsync(owner, $"ip -o addr show dev eth1 | grep -F ' {owner.SecondAddress}/'");
                },
                Expectation = Expectation.ComesBack with { Text = "the host keeps its own address" },
            },
            new Fault
            {
                Name = "idle",
                Summary = "nothing fails for 30 s",
                Shape = ClusterShape.Defaults,
                LeavesRoles = true,
                Prepare = For(30), // Until the standby agents have started.
                Strike = (_, _) => Task.FromResult(BootClock.Now),
                Hold = (site, _) => Task.WhenAll(site.Cluster.Hosts.Select(RequireLowCostAsync)),
                Expectation = Expectation.NoOutage with
                {
                    Text = "a node uses at most 5 % of a core and writes at most 10 GB a day",
                },
            },
        ];

    private static Fault Shutdown(string name, string summary, Func<DemoSite, Task> stop) =>
        new()
        {
            Name = name,
            Summary = summary,
            Shape = ClusterShape.Defaults,
            IsWaitedFor = true,
            Strike = (_, _) => Task.FromResult(BootClock.Now),
            Hold = async (site, owner) =>
            {
                await stop(site);
                await RequireCleanDatabaseAsync(owner);
            },
            Lift = (site, _) => OnEveryNode(site, host => host.StartProduct()),
            Expectation = Expectation.ComesBack with { Text = "PostgreSQL shuts down cleanly" },
        };

    private static async Task StopInTurnAsync(DemoSite site)
    {
        foreach (var host in site.Cluster.Hosts)
            await host.StopProductAsync();
    }

    private static Task StopAtOnceAsync(DemoSite site) =>
        Task.WhenAll(site.Cluster.Hosts.Select(host => host.StopProductAsync()));

    private static async Task StopClusterAsync(DemoSite site)
    {
        await site.Cluster.CommandAsync(site.Cluster.Hosts[0], "cluster", "stop");
        await StopAtOnceAsync(site);
    }

    private static Task RequireCleanDatabaseAsync(LabHost host) =>
        ShellAsync(
            host,
            $"""
            mkdir -p /tmp/control/global
            debugfs -R 'dump postgres/global/pg_control /tmp/control/global/pg_control' /dev/shared/orders
            {DemoSite.PostgresFolder}/bin/pg_controldata /tmp/control | grep 'cluster state: *shut down$'
            """
        );

    private static async Task RequireLowCostAsync(LabHost host)
    {
        var cost = await IdleCost.MeasureAsync(host, TimeSpan.FromSeconds(30));
        var text =
            $"{host.Name} uses {cost.CorePercent:0.0} % of a core and writes {cost.GigabytesPerDay:0.0} GB a day";
        if (cost.CorePercent > 5 || cost.GigabytesPerDay > 10)
            throw new InvalidOperationException(text);
        await Console.Error.WriteLineAsync(text);
    }
}
