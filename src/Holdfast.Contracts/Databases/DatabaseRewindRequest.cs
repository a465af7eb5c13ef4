namespace Holdfast.Contracts.Databases;

/// <summary>The point to which a replicated database returns.</summary>
/// <param name="TargetXid">The last transaction to keep.</param>
/// <param name="Timeline">By default the one that was in service at the target. Alone, it means its end.</param>
/// <param name="Job">The WAL job whose vault is used; by default the first by name.</param>
public sealed record DatabaseRewindRequest(
    DateTimeOffset? TargetTime = null,
    string? TargetLsn = null,
    ulong? TargetXid = null,
    uint? Timeline = null,
    string? Job = null
);
