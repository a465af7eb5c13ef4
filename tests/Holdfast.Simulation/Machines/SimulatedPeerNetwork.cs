using Holdfast.Agent.Leases;
using Holdfast.Cluster.Leases;
using Holdfast.Cluster.Naming;
using Holdfast.Simulation.Engine;
using Holdfast.Simulation.Mistakes;
using Holdfast.Simulation.Stores;

namespace Holdfast.Simulation.Machines;

/// <summary>One machine's path to the other nodes. It fails independently of the path to the store.</summary>
internal sealed class SimulatedPeerNetwork(SimulationRun simulation, SimulatedWorld world, NodeName self)
    : IFailsafeNetwork
{
    /// <summary>Gets or sets which datagrams are lost: <see cref="Direction.ToStore"/> stands for outgoing ones.</summary>
    public Direction CutOff { get; set; }

    /// <summary>Gets or sets whether this machine's own requests are lost, although it answers those of others.</summary>
    public bool LosesRequests { get; set; }

    /// <summary>Gets or sets the longest time that a datagram travels.</summary>
    public TimeSpan Latency { get; set; } = TimeSpan.FromMilliseconds(2);

    public async Task<PromiseAnswer> AskAsync(
        NodeName peer,
        FailsafeRequest request,
        TimeSpan timeout,
        CancellationToken cancellationToken
    )
    {
        var timedOut = simulation.Delay(timeout);
        var carried = simulation.World.AskAsync(() => CarryAsync(world.Find(peer), request));
        await Task.WhenAny(carried, timedOut);
        var answer = carried.IsCompleted ? await carried : PromiseAnswer.None;
        if (answer == PromiseAnswer.None)
            await timedOut;
        return answer;
    }

    private async Task<PromiseAnswer> CarryAsync(SimulatedNode? peer, FailsafeRequest request)
    {
        if (world.Mistake == Mistake.PromiseNotKept)
            return PromiseAnswer.Granted;
        if (peer is null || LosesRequests || !await TravelAsync(this, peer.Network) || peer.Agent is not { } agent)
            return WithMistake(PromiseAnswer.None);
        var answer = await agent.Actor.AskAsync(() => Task.FromResult(agent.Exchange.Answer(self, request)));
        return WithMistake(await TravelAsync(peer.Network, this) ? answer : PromiseAnswer.None);
    }

    private async Task<bool> TravelAsync(SimulatedPeerNetwork from, SimulatedPeerNetwork to)
    {
        if (from.CutOff.HasFlag(Direction.ToStore))
            return false;
        await simulation.Delay(simulation.Between(0.05, from.Latency.TotalMilliseconds));
        return !to.CutOff.HasFlag(Direction.FromStore);
    }

    private PromiseAnswer WithMistake(PromiseAnswer answer) =>
        (world.Mistake, answer) switch
        {

            (Mistake.SilenceIsPromise, PromiseAnswer.None)
            or
            (Mistake.PromiseDespiteTakeover, PromiseAnswer.TakeoverPending)
            or
            (Mistake.TakeoverForgotten, PromiseAnswer.Restarted)
            or
            (Mistake.RosterIgnored, PromiseAnswer.RosterDiffers)
            or (Mistake.ReplaceWithoutConsent, PromiseAnswer.PromiseRunning) => PromiseAnswer.Granted,
            _ => answer,
        };
}
