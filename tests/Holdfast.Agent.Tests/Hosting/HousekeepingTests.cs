using Holdfast.Agent.Events;
using Holdfast.Agent.Features;
using Holdfast.Agent.Local;
using Holdfast.Simulation.Engine;
using Microsoft.Extensions.Logging.Abstractions;

namespace Holdfast.Agent.Tests.Hosting;

[Tier(Tier.Quick), Area(Area.Cluster)]
public sealed class HousekeepingTests : IDisposable
{
    private readonly TempDirectory _state = new("holdfast-house-");

    public void Dispose() => _state.Dispose();

    [Fact]
    public void A_loop_that_breaks_begins_anew_and_is_told_of_once() => SimulationRun.Play(1, async simulation =>
    {
        var journal = new EventJournal(null, NodeClock.Instance, simulation.Time, NullLogger<EventJournal>.Instance);
        using var ending = new CancellationTokenSource();
        var runs = 0;

        var keeping = new Housekeeping(journal, simulation.Time).KeepAsync("the list of voters", async stop =>
        {
            if (++runs < 5) throw new IOException("No space left on device");
            await Task.Delay(Timeout.InfiniteTimeSpan, simulation.Time, stop);
        }, ending.Token);
        await simulation.Delay(TimeSpan.FromMinutes(1));

        Assert.False(keeping.IsCompleted);
        Assert.Equal(5, runs);
        Assert.Contains("the list of voters", Assert.Single(journal.Last(10)).Message, StringComparison.Ordinal);
        ending.Cancel();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => keeping);
    });

    [Fact]
    public async Task What_could_not_be_written_of_an_identity_is_not_taken_for_known()
    {
        var options = new AgentOptions { StateDirectory = _state.Path, RunDirectory = _state.Path };
        await using var follower = new LocalNode(new NodeIdentity { ClusterId = "id", ClusterName = "office", Node = "a", Address = "", Store = StoreKind.Embedded, Voter = true, Voters = [], Profile = "lan" }, options);
        var obstacle = Directory.CreateDirectory(NodeIdentity.PathIn(_state.Path) + ".new");

        Assert.ThrowsAny<Exception>(() => follower.Keep(known => known with { Generation = 7 }));
        Assert.Equal(0, follower.Identity.Generation);

        obstacle.Delete();
        follower.Keep(known => known with { Generation = 7 });
        Assert.Equal((7, 7), (follower.Identity.Generation, NodeIdentity.Load(_state.Path)!.Generation));
    }
}
