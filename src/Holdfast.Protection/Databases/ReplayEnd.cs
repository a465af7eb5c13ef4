namespace Holdfast.Protection.Databases;

/// <summary>Where the log of a restore ends, as read from that log.</summary>
/// <param name="LastCommit">The time of the last transaction that is replayed; null if there is none.</param>
/// <param name="LogUntil">The time up to which the log that was read has every commit.</param>
/// <param name="Promotion">Null if the restore itself has replayed the log.</param>
public sealed record ReplayEnd(
    DateTimeOffset? LastCommit,
    DateTimeOffset LogUntil,
    Postgres.Promotion? Promotion = null
);
