using Holdfast.Cluster.Naming;

namespace Holdfast.Agent.Fencing;

/// <summary>What switches machines on and off from outside.</summary>
internal interface IPowerSwitches
{
    /// <summary>Asks the power switch of a node for something. It may take a minute.</summary>
    /// <param name="node">The node whose machine it is about.</param>
    /// <param name="action"><c>off</c>, <c>on</c>, <c>status</c> or <c>monitor</c>.</param>
    /// <returns>The answer. That it cannot be asked is one too.</returns>
    Task<FenceAnswer> AskAsync(NodeName node, string action, CancellationToken cancellationToken);

    /// <summary>Whether <c>off</c> ends everything on the machine, so that <c>on</c> is safe afterwards.</summary>
    Task<bool> CutsPowerAsync(NodeName node, CancellationToken cancellationToken);
}
