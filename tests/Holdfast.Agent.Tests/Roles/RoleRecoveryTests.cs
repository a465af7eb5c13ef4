using Holdfast.Agent.Declarations;
using Holdfast.Cluster;
using Holdfast.Configuration;
using Holdfast.Simulation.Clusters;
using Holdfast.Simulation.Engine;
using Holdfast.Simulation.Machines;

namespace Holdfast.Agent.Tests.Roles;

/// <summary>Restarts of a role on simulated nodes, in virtual time.</summary>
[Tier(Tier.Quick), Area(Area.Cluster)]
public sealed class RoleRecoveryTests
{
    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(15);

    [Fact]
    public void Restarts_back_off_until_the_resource_has_run_for_a_while() =>
        Play(
            async (simulation, _, owner) =>
            {
                foreach (var expected in (int[])[0, 1, 2, 4, 8, 10, 10])
                    Assert.Equal(expected, await SecondsToRestartAsync());

                await simulation.Delay(TimeSpan.FromSeconds(4));
                Assert.Equal(0, await SecondsToRestartAsync());

                async Task<double> SecondsToRestartAsync()
                {
                    await simulation.Delay(TimeSpan.FromMilliseconds(200));
                    var (process, crashed) = (owner.Leash.Running.Single().ProcessId, simulation.Time.GetTimestamp());
                    owner.Leash.Crash("db/main", 1);
                    await simulation.Until(
                        () => owner.Leash.Running.Any(unit => unit.ProcessId != process),
                        Limit,
                        "a restart"
                    );
                    return Math.Round(simulation.Time.GetElapsedTime(crashed).TotalSeconds);
                }
            }
        );

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void After_a_lost_lease_in_maintenance_a_role_runs_again_only_if_it_was_running(bool wasRunning) =>
        Play(
            async (simulation, cluster, owner) =>
            {
                await owner.Agent!.Operations.MaintainAsync(null, TimeSpan.FromHours(1), null, default);
                await simulation.Delay(TimeSpan.FromSeconds(1));
                if (!wasRunning)
                    owner.Leash.Crash("db/main", 0);
                await simulation.Delay(TimeSpan.FromSeconds(1));

                await owner.Agent.Keeper.AbandonAsync("a stall", default);
                await simulation.Delay(TimeSpan.FromSeconds(3));

                Assert.Equal(2, owner.Leash.Incarnation);
                Assert.Equal(wasRunning ? owner.Name.Value : null, cluster.RunsOn("db"));
            }
        );

    [Fact]
    public void The_warm_up_starts_nothing_and_raises_no_event() =>
        Play(
            async (_, _, owner) =>
            {
                await owner.Agent!.Runner.WarmUpAsync();

                Assert.Equal("db", Assert.Single(owner.Leash.Running).Warrant.Role);
                Assert.DoesNotContain(owner.Journal.Last(100), entry => entry.Role is not (null or "db"));
            }
        );

    [Fact]
    public void A_cluster_stop_is_refused_during_maintenance() =>
        Play(
            async (_, cluster, owner) =>
            {
                var operations = owner.Agent!.Operations;
                await operations.MaintainAsync(new("db"), TimeSpan.FromHours(1), null, default);

                var error = await Assert.ThrowsAsync<HoldfastException>(() =>
                    operations.SetStoppedAsync(true, default)
                );

                Assert.Equal("role.in-maintenance", error.Code);
                Assert.False(cluster.View().Settings!.Stopped);
            }
        );

    [Theory]
    [InlineData("until-started", true)]
    [InlineData("default", false)]
    [InlineData("5m", false)]
    public void Only_until_started_turns_retries_off(string quarantine, bool manual)
    {
        const string Resources = "resources: { main: { type: process, command: [/bin/true], user: root } }";

        var read = DeclarationReader.Read(
            $"roles: {{ db: {{ quarantine: {quarantine}, {Resources} }} }}",
            "file",
            null
        );

        Assert.Equal(manual, read.Roles.Single().ManualRetry);
        Assert.Equal(quarantine, PolicyText.FormatQuarantine(read.Roles.Single()));
    }

    private static void Play(Func<SimulationRun, SimulatedCluster, SimulatedNode, Task> scenario) =>
        SimulationRun.Play(1, async simulation =>
        {
            var cluster = await SimulatedCluster.StartAsync(simulation, ["a", "b", "c"], "db");
            await cluster.UntilServed("db", Limit);
            await scenario(simulation, cluster, cluster[cluster.RunsOn("db")!]);
        });
}
