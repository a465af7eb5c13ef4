namespace Holdfast.Contracts.History;

/// <summary>What became of the last proof of a snapshot.</summary>
/// <param name="State">completed or failed.</param>
/// <param name="BootRun">The job run that has the result and the screenshot, if the snapshot was booted.</param>
public sealed record SnapshotProof(string State, DateTimeOffset At, string? BootRun = null);
