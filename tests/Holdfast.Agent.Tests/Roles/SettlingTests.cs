using Holdfast.Cluster.Roles;
using Holdfast.Simulation.Clusters;
using Holdfast.Simulation.Engine;

namespace Holdfast.Agent.Tests.Roles;

[Tier(Tier.Quick), Area(Area.Cluster)]
public sealed class SettlingTests
{
    private static readonly TimeSpan Moment = TimeSpan.FromMilliseconds(300);

    [Fact]
    public void A_start_counts_only_once_the_program_has_stayed_up() => SimulationRun.Play(1, async simulation =>
        {
            var cluster = await SimulatedCluster.StartAsync(simulation, ["a"]);
            await cluster.DeclareAsync(SimulatedCluster.RoleOf("db"));
            for (var crash = 0; crash < 2; crash++)
            {
                await simulation.Delay(Moment);
                Assert.True(Settling.IsUnderWay(Status()));
                cluster["a"].Leash.Crash("db/main", 1);
            }

            await simulation.Delay(Moment);
            Assert.Empty(Status().Takeovers);
            Assert.DoesNotContain(cluster["a"].Journal.Last(100), item => item.Kind == "role.online");

            await simulation.Delay(Settling.Time * 2);
            Assert.Equal((OnlineState.Online, false), (Status().State, Settling.IsUnderWay(Status())));
            Assert.Single(cluster["a"].Journal.Last(100), item => item.Kind == "role.online");

            // It includes both crashes and the back-off, but not the settling time.
            Assert.InRange(Assert.Single(Status().Takeovers).Start.TotalSeconds, 1, 2);

            RoleStatus Status() => cluster.View().Statuses[new("db")].Value;
        });

    [Fact]
    public void A_dependent_starts_while_its_dependency_settles() => SimulationRun.Play(1, async simulation =>
        {
            var cluster = await SimulatedCluster.StartAsync(simulation, ["a"]);
            var role = SimulatedCluster.RoleOf("db");
            var main = role.Resources[0];

            await cluster.DeclareAsync(
                role with
                {
                    Resources = [main, main with { Name = new("app"), DependsOn = [main.Name] }],
                }
            );
            await simulation.Delay(Moment);

            Assert.Contains(cluster["a"].Leash.Running, unit => unit.Unit == "db/app");
        });
}
