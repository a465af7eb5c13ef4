namespace Holdfast.Protection.Databases.Postgres;

/// <summary>The result of a WAL backup.</summary>
/// <param name="Stored">What was stored; null if nothing was new.</param>
/// <param name="ClosedGaps">The gaps between base backups.</param>
/// <param name="Warning">Why the latest commits may be missing, or null.</param>
public sealed record WalBackupResult(
    DatabaseBackupResult? Stored,
    IReadOnlyList<ClosedWalGap> ClosedGaps,
    string? Warning
)
{
    /// <summary>Gets a member's system identifier, and the last segment that its newest base backup reaches.</summary>
    public (string SystemId, string Segment)? Reached { get; init; }

    /// <summary>Gets the first and last segment of a member that are missing before that base backup.</summary>
    public (string First, string Last)? EarlierGap { get; init; }
}
