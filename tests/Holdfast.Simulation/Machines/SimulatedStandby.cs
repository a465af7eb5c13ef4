using Holdfast.Simulation.Engine;
using Holdfast.Simulation.Stores;
using Holdfast.Store.Registry;

namespace Holdfast.Simulation.Machines;

/// <summary>An agent before it has control, as <c>LocalNode</c> is: a process that follows the store and does nothing else.</summary>
/// <param name="Actor">The process.</param>
/// <param name="Connection">Its own way to the store.</param>
/// <param name="Feed">What it knows.</param>
/// <param name="Following">The loop of that.</param>
internal sealed record SimulatedStandby(Actor Actor, FaultyStore Connection, ClusterFeed Feed, Task Following);
