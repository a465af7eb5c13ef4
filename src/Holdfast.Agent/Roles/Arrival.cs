using System.Collections.Immutable;
using Holdfast.Cluster.Leases;
using Holdfast.Cluster.Roles;

namespace Holdfast.Agent.Roles;

/// <summary>How a role came to this node, to be measured.</summary>
/// <param name="Kind">Why; null if it is not measured, because it is already running or only stops.</param>
/// <param name="Since">Since when it has been on its way, if that was seen here.</param>
/// <param name="Earlier">What was measured before, newest first.</param>
internal sealed record Arrival(ChangeKind? Kind, ClockReading? Since, ImmutableArray<TakeoverMeasure> Earlier);
