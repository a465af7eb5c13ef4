using Holdfast.Demo.Orders;
using Holdfast.Lab.Hosts;
using Holdfast.Lab.Linux;

namespace Holdfast.Demo.Faults;

/// <content>Stalls that a cluster with default settings must ride through.</content>
internal static partial class FaultCatalog
{
    private static IEnumerable<Fault> OfStalls() =>
        [
            Silence("network-blip", 0.4),
            Silence("network-silence", 30),
            WithSessions(Silence("busy-database-silence", 1), mustSurvive: true),
            WithSessions(Shown.Single(fault => fault.Name == "cable-pull"), mustSurvive: false) with
            {
                Name = "busy-database-cable-pull",
            },
            StoreStall("store-stall", "all etcd members", host => host.StallStore(), host => host.ResumeStore()),
            StoreStall(
                "store-disk-stall",
                "all state disks",
                host => host.StallStateDisk(),
                host => host.ResumeStateDisk()
            ),
            new Fault
            {
                Name = "owner-pause",
                Summary = "the active node is paused for 3 s, as for a VM snapshot",
                Shape = ClusterShape.Defaults,
                LeavesRoles = true,
                Strike = (_, owner) => owner.PauseAsync(),
                Hold = For(3),
                Lift = (_, owner) => owner.ResumeAsync(),
                Await = OneLeaseAsync,
                Expectation = Expectation.RidesThrough,
            },
            Silence("maintenance-stall", 2) with
            {
                Summary = "the whole network is silent for 2 s during cluster maintenance",
                Prepare = (site, owner) => site.Cluster.CommandAsync(owner, "cluster", "maintenance"),
                Mend = (site, owner) => site.Cluster.CommandAsync(owner, "cluster", "maintenance", "--end"),
                Expectation = Expectation.SameOwner,
            },
            Silence("cluster-network-silence", 10) with
            {
                Summary =
                    "the cluster network is silent for 10 s; the nodes have second addresses on the service network",
                Shape = ClusterShape.TwoNetworks,
                Expectation = Expectation.NoOutage,
            },
            new Fault
            {
                Name = "carrier-loss",
                Summary = "all nodes lose their carrier on the service network for 3 s",
                Shape = ClusterShape.TwoNetworks,
                LeavesRoles = true,
                Strike = (site, _) => SetServiceCarrierAsync(site, on: false),
                Hold = For(3),
                Lift = (site, _) => SetServiceCarrierAsync(site, on: true),
                Await = OneLeaseAsync,
                Expectation = Expectation.RidesThrough,
            },
        ];

    private static Fault Silence(string name, double seconds) =>
        new()
        {
            Name = name,
            Summary = FormattableString.Invariant($"the whole network is silent for {seconds} s"),
            Shape = ClusterShape.Defaults,
            LeavesRoles = true,
            Strike = (site, _) => site.Lab.SilenceAsync(),
            Hold = For(seconds),
            Lift = (site, _) => site.Lab.EndSilenceAsync(),
            Await = OneLeaseAsync,
            Expectation = Expectation.RidesThrough,
        };

    private static Fault WithSessions(Fault fault, bool mustSurvive)
    {
        const int Count = 200;
        List<PostgresSession> sessions = [];
        return fault with
        {
            Summary = $"{fault.Summary}, while PostgreSQL has {Count} sessions",
            Prepare = (site, _) =>
            {
                site.Lab.Client.Network.Run(() =>
                    sessions = [
                        .. Enumerable.Range(0, Count).Select(_ => PostgresSession.Open(site.Orders, "postgres", Limit)),
                    ]
                );
                return site.WaitSteadyAsync();
            },
            Mend = async (site, owner) =>
            {
                var lost = mustSurvive ? sessions.Count(session => !Answers(session)) : 0;
                sessions.ForEach(session => session.Dispose());
                if (lost > 0)
                    throw new InvalidOperationException($"{lost} sessions were lost");
                if (fault.Mend is { } mend)
                    await mend(site, owner);
            },
        };
    }

    private static bool Answers(PostgresSession session)
    {
        try
        {
            return session.Query("select 1", TimeSpan.FromSeconds(2)) is ["1"];
        }
        catch (Exception error) when (error is System.Net.Sockets.SocketException or PostgresException)
        {
            return false;
        }
    }

    private static Fault StoreStall(string name, string what, Action<LabHost> stall, Action<LabHost> resume) =>
        new()
        {
            Name = name,
            Summary = $"{what} stall for 60 s",
            Only = (StoreChoice.Etcd, "no node has etcd; see database-away"),
            Shape = ClusterShape.Defaults,
            LeavesRoles = true,
            Strike = (site, _) => OnEveryNode(site, stall),
            Hold = For(60),
            Lift = (site, _) => OnEveryNode(site, resume),
            Await = OneLeaseAsync,
            Expectation = Expectation.NoOutage,
        };

    private static Task<TimeSpan> OnEveryNode(DemoSite site, Action<LabHost> action)
    {
        foreach (var host in site.Cluster.Hosts)
            action(host);
        return Task.FromResult(BootClock.Now);
    }

    private static async Task<TimeSpan> SetServiceCarrierAsync(DemoSite site, bool on)
    {
        await Task.WhenAll(site.Cluster.Hosts.Select(host => host.SetSecondCarrierAsync(on)));
        return BootClock.Now;
    }

    private static Func<DemoSite, LabHost, Task> For(double seconds) =>
        (_, _) => PassAsync(TimeSpan.FromSeconds(seconds));

    // A stall can still cost a lease after it has ended.
    private static Task OneLeaseAsync(DemoSite site, LabHost owner) => PassAsync(site.LeaseAndMargin);
}
