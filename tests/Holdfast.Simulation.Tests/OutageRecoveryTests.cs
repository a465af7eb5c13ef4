using Holdfast.Cluster.Leases;
using Holdfast.Simulation.Clusters;
using Holdfast.Simulation.Engine;
using Holdfast.Simulation.Mistakes;
using Holdfast.Simulation.Stores;

namespace Holdfast.Simulation.Tests;

/// <summary>Outages that end close to the owner's deadline, when only some leases have lapsed (leases rule 28).</summary>
[Tier(Tier.Quick), Area(Area.Simulation)]
public sealed class OutageRecoveryTests
{
    public static TheoryData<string> Profiles => [.. TimingProfile.All.Select(profile => profile.Name)];

    [Theory]
    [MemberData(nameof(Profiles))]
    public void A_network_outage_of_about_one_lease_ends_no_lease(string profile) =>
        Play(profile, SweepOutagesAsync, seeds: Tier.IsLong ? 40 : 4);

    [Theory]
    [MemberData(nameof(Profiles))]
    public void A_network_outage_of_about_one_lease_ends_no_lease_while_a_node_is_down(string profile) =>
        Play(profile, async (simulation, cluster, timing) =>
        {
            cluster["c"].PowerOff();
            await simulation.Delay(timing.LeaseDuration * 2);

            await SweepOutagesAsync(simulation, cluster, timing);
        });

    [Theory]
    [MemberData(nameof(Profiles))]
    public void An_election_does_not_delay_the_failover(string profile) =>
        Play(profile, async (simulation, cluster, timing) =>
        {
            // The etcd client retries as soon as there is a new leader, without waiting for a timeout.
            cluster.Health.CallTimeout = TimeSpan.FromMilliseconds(20);
            await ShiftRenewalsAsync(simulation, cluster, timing);
            var election = timing.EtcdElection * 1.8;

            cluster["a"].PowerOff();
            cluster.Health.IsDown = true;
            await simulation.Delay(election);
            cluster.Health.IsDown = false;

            var limit = timing.LeaseDuration + timing.Margin + TimeSpan.FromMilliseconds(60) - election;
            await simulation.Until(() => cluster.RunsOn("r1") is not null, limit, "another node has the role");
        });

    [Theory]
    [MemberData(nameof(Profiles))]
    public void A_store_that_stays_slow_does_not_prevent_the_failover(string profile) =>
        Play(profile, async (simulation, cluster, timing) =>
        {
            foreach (var node in cluster.Nodes.Values)
                node.Store.Faults = new StoreFaults { Latency = timing.LeaseDuration.TotalMilliseconds / 4 };
            await simulation.Delay(timing.LeaseDuration * 2);

            cluster["a"].PowerOff();

            var limit = timing.LeaseDuration * 4;
            await simulation.Until(() => cluster.RunsOn("r1") is not null, limit, "another node has the role");
        });

    private static async Task SweepOutagesAsync(
        SimulationRun simulation,
        SimulatedCluster cluster,
        TimingProfile timing
    )
    {
        var (owner, expiries) = (cluster["a"], cluster.Expiries);
        var process = owner.Kernel.Running.Single();
        foreach (var leases in (double[])[0.7, 0.8, 0.85, 0.9, 0.95, 1, 1.1])
        {
            await ShiftRenewalsAsync(simulation, cluster, timing);
            var outage =
                (timing.LeaseDuration * leases) + (timing.LeaseDuration * 0.05 * simulation.Random.NextDouble());

            cluster.Health.IsDown = true;
            owner.Store.Cut();
            SetNetwork(cluster, Direction.Both);
            await simulation.Delay(outage);
            cluster.Health.IsDown = false;
            SetNetwork(cluster, Direction.None);

            // The owner's etcd member is the last to reconnect.
            await simulation.Delay(timing.LeaseDuration / 2);
            owner.Store.Heal();
            await simulation.Delay((timing.LeaseDuration * 4) + FailsafeRules.Grace);
            if (!process.Runs || cluster.Expiries != expiries)
                simulation.Fail($"An outage of {outage.TotalMilliseconds:0} ms ended a lease.");
        }
    }

    /// <summary>Gives each node its own renewal phase. Nodes that start together renew together.</summary>
    private static async Task ShiftRenewalsAsync(
        SimulationRun simulation,
        SimulatedCluster cluster,
        TimingProfile timing
    )
    {
        foreach (var node in cluster.Nodes.Values.Where(node => !node.Kernel.IsDead))
        {
            node.Agent!.Actor.Pause();
            await simulation.Delay(timing.RenewInterval * simulation.Random.NextDouble());
            node.Agent.Actor.Resume();
        }

        await simulation.Delay(timing.RenewInterval * (1 + simulation.Random.NextDouble()));
    }

    private static void SetNetwork(SimulatedCluster cluster, Direction cutOff)
    {
        foreach (var node in cluster.Nodes.Values)
            node.Network.CutOff = cutOff;
    }

    private static void Play(
        string profile,
        Func<SimulationRun, SimulatedCluster, TimingProfile, Task> scenario,
        int seeds = 10
    )
    {
        var timing = TimingProfile.Find(profile);
        for (var seed = 1; seed <= seeds; seed++)
        {
            SimulationRun.Play(seed, async simulation =>
                await scenario(simulation, await FailsafeFaults.StartAsync(simulation, timing), timing)
            );
        }
    }
}
