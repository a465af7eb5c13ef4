using Holdfast.Agent.Upgrades;
using Holdfast.Simulation.Engine;

namespace Holdfast.Agent.Tests.Upgrades;

[Tier(Tier.Quick), Area(Area.Upgrade)]
public sealed class RestartRetryTests
{
    private int _requests;

    [Fact]
    public void A_node_whose_view_lags_is_asked_again() => SimulationRun.Play(1, async simulation =>
        {
            await RestartAsync("upgrade.not-empty", refusals: 3, simulation.Time);

            Assert.Equal(4, _requests);
        });

    [Theory]
    [InlineData("upgrade.not-empty", 30)]
    [InlineData("node.unreachable", 0)]
    public void A_lasting_refusal_or_another_error_stops_the_upgrade(string code, int seconds) =>
        SimulationRun.Play(1, async simulation =>
        {
            var begun = simulation.Time.GetTimestamp();

            var error = await Assert.ThrowsAsync<HoldfastException>(() =>
                RestartAsync(code, refusals: 1000, simulation.Time)
            );

            Assert.Equal((code, seconds), (error.Code, (int)simulation.Time.GetElapsedTime(begun).TotalSeconds));
        });

    private Task RestartAsync(string code, int refusals, TimeProvider time)
    {
        var refusal = new HoldfastException(ErrorKind.Conflict, code, "Refused.", "Retry.");
        return RestartRetry.RunAsync(() => ++_requests > refusals ? Task.CompletedTask : throw refusal, time, default);
    }
}
