using Holdfast.Cluster.Nodes;
using Holdfast.Contracts.Nodes;

namespace Holdfast.Agent.Peers;

/// <summary>A systemd service on one node, which a role could run.</summary>
/// <param name="Unit">Its real name.</param>
/// <param name="ToDisable">The unit and its triggers, if it runs or starts by itself.</param>
/// <param name="Listeners">Its listening TCP sockets, as <c>address:port</c>.</param>
internal sealed record PeerService(string Unit, IReadOnlyList<string> ToDisable, IReadOnlyList<string> Listeners)
{
    /// <summary>Gets what is installed for it; null from an earlier release.</summary>
    public ServiceSetup? Setup { get; init; }

    /// <summary>Gets a probe that has passed on this node.</summary>
    public CommandProbe? CommandProbe { get; init; }

    public bool IsGated { get; init; }
}
