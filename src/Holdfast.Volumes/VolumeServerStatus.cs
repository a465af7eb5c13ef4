namespace Holdfast.Volumes;

/// <param name="IsRecovering">Whether I/O is paused after a start.</param>
/// <param name="AwaitedNodes">The nodes that have not yet reclaimed their locks.</param>
public sealed record VolumeServerStatus(
    bool IsRecovering,
    IReadOnlyList<string> AwaitedNodes,
    IReadOnlyList<string> ConnectedNodes,
    string? MaintenanceNode
);
