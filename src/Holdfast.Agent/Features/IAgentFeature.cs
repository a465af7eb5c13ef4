using Holdfast.Leash.Protocol;

namespace Holdfast.Agent.Features;

/// <summary>
/// One part of the agent. Its constructor names the features that it depends on and creates its services, without I/O.
/// </summary>
internal interface IAgentFeature
{
    /// <summary>Takes over what the previous agent left running. Called before any loop starts.</summary>
    Task AdoptAsync(LeashState held, CancellationToken cancellationToken) => Task.CompletedTask;

    void AddLoops(NodeLoops loops) { }

    void MapEndpoints(NodeRoutes routes) { }

    void OnLeashEvent(LeashEvent happened) { }
}
