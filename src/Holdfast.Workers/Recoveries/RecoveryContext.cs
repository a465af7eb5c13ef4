namespace Holdfast.Workers.Recoveries;

/// <summary>What a recovery needs from the process that serves it.</summary>
/// <param name="Info">Takes progress messages, which may be hidden.</param>
internal sealed record RecoveryContext(
    RecoveryLocations Locations,
    TimeProvider Time,
    Action<string> Warn,
    Action<string> Info
);
