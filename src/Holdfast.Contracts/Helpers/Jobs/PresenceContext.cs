using Holdfast.Model.Retention;

namespace Holdfast.Contracts.Helpers.Jobs;

/// <summary>What the cluster knows that a vault should hold (ADR 166).</summary>
/// <param name="Expected">The encoded list of the last comparison; null if there was none.</param>
/// <param name="Claims">Every claim on the vault.</param>
/// <param name="LogsSaved">For each database, a time from which on the vault must have a log snapshot.</param>
/// <param name="Removed">The snapshots that came too late for their run, which jobs remove by themselves.</param>
/// <param name="Forgotten">The short IDs of the listed points that prune jobs have set out to forget.</param>
public sealed record PresenceContext(
    byte[]? Expected,
    IReadOnlyList<RetentionClaim> Claims,
    IReadOnlyDictionary<string, DateTimeOffset> LogsSaved,
    IReadOnlyList<string> Removed,
    IReadOnlyList<string> Forgotten
);

/// <summary>Some of an item's snapshots in one vault.</summary>
/// <param name="VaultId">They mean nothing if the job finds another vault.</param>
/// <param name="Ids">The short IDs of the restore points.</param>
/// <param name="LogFrom">With <paramref name="LogUntil"/>, the period of the log; null for no log.</param>
public sealed record PointSelection(
    string VaultId,
    IReadOnlyList<string> Ids,
    DateTimeOffset? LogFrom = null,
    DateTimeOffset? LogUntil = null
);
