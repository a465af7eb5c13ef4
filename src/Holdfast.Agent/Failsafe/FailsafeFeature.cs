using Holdfast.Agent.Features;
using Holdfast.Agent.Leases;

namespace Holdfast.Agent.Failsafe;

/// <summary>Keeps roles running while only the store is down (leases rules 20 to 25).</summary>
internal sealed class FailsafeFeature : IAgentFeature, IDisposable
{
    private readonly UdpFailsafeNetwork _network;
    private readonly PromiseExchange _promises;

    public FailsafeFeature(NodeContext node, LeaseFeature leases, UdpFailsafeNetwork network)
    {
        _network = network;
        _promises = new PromiseExchange(node.Name, node.Feed, leases.Keeper, node.Clock, node.Time);
        network.Handler = _promises.Answer;
        Paths = node.Local.Keys is { } keys
            ? new FailsafePathMonitor(node.Name, network, node.Feed, keys, node.Time, node.Journal)
            : null;
        LeaseMode = new LeaseModeReporter(
            node.Name,
            leases.Keeper,
            _promises,
            node.Leash,
            node.Clock,
            node.Time,
            node.Journal
        );
    }

    /// <summary>Gets what tests the paths to the other nodes; null with the embedded store.</summary>
    public FailsafePathMonitor? Paths { get; }

    public LeaseModeReporter LeaseMode { get; }

    public void AddLoops(NodeLoops loops)
    {
        loops.AddCritical(_promises.RunAsync);
        loops.Add("lease events", LeaseMode.RunAsync);
        if (Paths is not null)
            loops.Add("the failsafe network", Paths.RunAsync);
    }

    public void Dispose() => _network.Dispose();
}
