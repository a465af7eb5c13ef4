using Holdfast.Cluster.Leases;
using Holdfast.Simulation.Clusters;
using Holdfast.Simulation.Engine;
using Holdfast.Simulation.Mistakes;
using Holdfast.Simulation.Stores;

namespace Holdfast.Simulation.Tests;

/// <summary>Failsafe mode and suspension in virtual time.</summary>
[Tier(Tier.Quick), Area(Area.Simulation)]
public sealed class FailsafeTests
{
    private const int Seeds = 5;

    public static TheoryData<Mistake> Mistakes => [.. FailsafeFaults.All];

    public static TheoryData<string> Profiles => [TimingProfile.Lan.Name, TimingProfile.Standard.Name];

    [Theory]
    [MemberData(nameof(Mistakes))]
    public void Each_rule_is_needed(Mistake mistake)
    {
        for (var seed = 1; seed <= Seeds; seed++)
            FailsafeFaults.Play(mistake, seed, made: false);

        var broken = Assert.Throws<SimulationException>(() => FailsafeFaults.Play(mistake, 1, made: true));

        var expected = mistake == Mistake.NoGrace ? "the same process resumes" : "at the same time";
        Assert.True(broken.Message.Contains(expected, StringComparison.Ordinal), broken.Message);
    }

    [Theory]
    [MemberData(nameof(Profiles))]
    public void A_store_outage_does_not_interrupt_the_role(string profile) =>
        Play(profile, async (simulation, cluster) =>
        {
            var process = cluster["a"].Kernel.Running.Single();

            cluster.Health.IsDown = true;
            await simulation.Delay(TimeSpan.FromSeconds(60));
            cluster.Health.IsDown = false;
            await simulation.Delay(TimeSpan.FromSeconds(15));

            Assert.True(process.Runs);
            Assert.Equal((0, 0), (cluster.Expiries, cluster.Resumptions));
        });

    [Theory]
    [MemberData(nameof(Profiles))]
    public void The_same_process_serves_after_a_network_outage_of_any_length_up_to_30_seconds(string profile) =>
        Play(profile, async (simulation, cluster) =>
        {
            var process = cluster["a"].Kernel.Running.Single();
            foreach (var seconds in (double[])[0.4, 0.6, 0.7, 0.8, 1, 3.5, 4, 4.5, 30])
            {
                FailsafeFaults.Isolate(cluster.Nodes.Values);
                await simulation.Delay(TimeSpan.FromSeconds(seconds));
                FailsafeFaults.Reconnect(cluster.Nodes.Values);

                await simulation.Until(() => process.Runs, TimeSpan.FromSeconds(2), $"it serves after {seconds} s");
                await simulation.Delay(simulation.Between(4000, 5000));
            }

            Assert.Equal(0, cluster.Expiries);
        });

    [Theory]
    [MemberData(nameof(Profiles))]
    public void An_owner_that_is_told_of_the_takeover_kills_its_frozen_role(string profile) =>
        Play(profile, async (simulation, cluster) =>
        {
            var limit = TimingProfile.Find(profile).LeaseDuration;
            cluster["a"].Store.Cut();
            await simulation.Until(() => cluster.RunsOn("r1") is "b" or "c", limit * 3, "another node has the role");

            await simulation.Until(() => cluster.Expiries == 1, limit / 4, "the former owner's incarnation ends");
        });

    [Theory]
    [MemberData(nameof(Profiles))]
    public void Promises_resume_a_role_before_the_store_is_back(string profile) =>
        Play(profile, async (simulation, cluster) =>
        {
            var process = cluster["a"].Kernel.Running.Single();
            FailsafeFaults.Isolate(cluster.Nodes.Values);
            await simulation.Delay(TimeSpan.FromSeconds(10));
            Assert.False(process.Runs);

            foreach (var node in cluster.Nodes.Values)
                node.Network.CutOff = Direction.None;

            await simulation.Until(() => process.Runs, TimeSpan.FromSeconds(1), "the role resumes");
        });

    [Theory]
    [MemberData(nameof(Profiles))]
    public void Failover_after_a_power_failure_is_not_delayed(string profile) => Play(profile, (simulation, cluster) =>
        {
            var timing = cluster["a"].Profile;

            cluster["a"].PowerOff();

            var limit = timing.LeaseDuration + timing.Margin + TimeSpan.FromMilliseconds(60);
            return simulation.Until(() => cluster.RunsOn("r1") is not null, limit, "another node has the role");
        });

    [Fact]
    public void The_agent_enforces_the_suspension_limit_when_the_leash_hangs() =>
        Play("lan", async (simulation, cluster) =>
        {
            var owner = cluster["a"];
            FailsafeFaults.Isolate(owner);
            await simulation.Until(() => owner.Kernel.RolesSuspended, TimeSpan.FromSeconds(1), "the role is suspended");

            owner.Leash.Actor.Pause();

            await simulation.Delay(FailsafeRules.SuspensionLimit - TimeSpan.FromSeconds(1));
            Assert.Single(owner.Kernel.Present);
            await simulation.Until(
                () => owner.Kernel.Present.Count == 0,
                TimeSpan.FromSeconds(2),
                "the role is killed"
            );
        });

    [Fact]
    public void Promises_extend_nothing_while_a_new_list_of_promisers_is_unacknowledged() =>
        Play("lan", async (simulation, cluster) =>
        {
            // b and c never hear of d, so they would still promise. Only the renewal whose answer is lost lists d.
            var (a, b, c) = (cluster["a"], cluster["b"], cluster["c"]);
            b.Store.StallWatches();
            c.Store.StallWatches();
            a.Store.Directed = transaction =>
            {
                if (transaction.Writes.Any(write => write.Value?.Span.IndexOf("b,c,d"u8) >= 0))
                {
                    foreach (var node in new[] { a, b, c })
                        node.Store.Cut(Direction.FromStore);
                }

                return null;
            };

            var d = await cluster.JoinAsync("d");

            await simulation.Until(() => d.Kernel.Running.Count > 0, TimeSpan.FromSeconds(10), "d has the role");
            Assert.Empty(a.Kernel.Running);
        });

    [Fact]
    public void A_node_that_recovers_the_store_ends_failsafe_mode_for_all() =>
        Play("lan", async (simulation, cluster) =>
        {
            cluster.Health.IsDown = true;
            await simulation.Delay(TimeSpan.FromSeconds(5));

            cluster["b"].Agent!.Keeper.StopPromising();
            await simulation.Delay(TimingProfile.Lan.LeaseDuration + TimingProfile.Lan.Margin);

            Assert.Null(cluster.RunsOn("r1"));
        });

    [Fact]
    public void One_node_can_restart_a_cluster_that_lost_all_power() => Play("lan", async (_, cluster) =>
        {
            foreach (var node in cluster.Nodes.Values)
                node.PowerOff();

            await cluster["b"].BootAsync();

            await cluster.UntilServed("r1", FailsafeRules.SuspensionLimit + TimeSpan.FromSeconds(5));
        });

    [Fact]
    public void Two_nodes_restart_it_without_waiting_for_the_suspension_limit() => Play("lan", async (_, cluster) =>
        {
            foreach (var node in cluster.Nodes.Values)
                node.PowerOff();

            await cluster["b"].BootAsync();
            await cluster["c"].BootAsync();

            await cluster.UntilServed("r1", TimeSpan.FromSeconds(3));
        });

    [Fact]
    public void What_no_rule_covers_a_clone_that_alone_reaches_the_store_and_no_node_is_seen()
    {
        var broken = Assert.Throws<SimulationException>(() => Play("lan", async (simulation, cluster) =>
            {
                foreach (var node in cluster.Nodes.Values)
                    node.Store.Cut();
                var clone = cluster.Clone("a");
                clone.Network.CutOff = Direction.Both;
                await clone.BootAsync();
                await simulation.Delay(FailsafeRules.SuspensionLimit * 2);
            }));

        Assert.Contains("at the same time", broken.Message, StringComparison.Ordinal);
    }

    private static void Play(string profile, Func<SimulationRun, SimulatedCluster, Task> scenario)
    {
        for (var seed = 1; seed <= Seeds; seed++)
        {
            SimulationRun.Play(seed, async simulation =>
                await scenario(simulation, await FailsafeFaults.StartAsync(simulation, TimingProfile.Find(profile)))
            );
        }
    }
}
