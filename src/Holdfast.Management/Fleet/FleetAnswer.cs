namespace Holdfast.Management.Fleet;

/// <summary>The fleet server's status, and when the server reported it.</summary>
internal sealed record FleetAnswer(FleetView View, DateTimeOffset At);
