namespace Holdfast.Protection.Databases;

/// <summary>The result of a log backup.</summary>
/// <param name="Stored">What was stored; null if nothing was new.</param>
/// <param name="ClosedGaps">The gaps between base backups.</param>
/// <param name="Warning">Why the latest commits may be missing, or null.</param>
public sealed record LogBackupResult(
    DatabaseBackupResult? Stored,
    IReadOnlyList<ClosedLogGap> ClosedGaps,
    string? Warning
)
{
    /// <summary>Gets the time of the newest data in the vault if there is a <see cref="Warning"/>.</summary>
    public DateTimeOffset? SecuredUntil { get; init; }

    /// <summary>Gets whether PostgreSQL has finished a segment that did not reach the spool.</summary>
    public bool IsArchiveFailing { get; init; }

    /// <summary>Gets why a replay of the binary log will be refused; null if it will not.</summary>
    public string? StatementProblem { get; init; }

    public IReadOnlyList<string> Warnings => [.. new[] { Warning, StatementProblem }.OfType<string>()];

    /// <summary>Gets whether the run listed the vault's snapshots, as one run in each hour does.</summary>
    public bool HasListed { get; init; }

    /// <summary>Gets a member's system identifier, and the last segment that its newest base backup reaches.</summary>
    public (string SystemId, string Segment)? Reached { get; init; }

    /// <summary>Gets the first and last segment of a member that are missing before that base backup.</summary>
    public (string First, string Last)? EarlierGap { get; init; }

    /// <summary>Adds what the chain shows after the run.</summary>
    internal LogBackupResult With(LogChain chain) =>
        (this with { HasListed = chain.IsListed }).With(chain.Entries, chain.DamageWarning);

    /// <param name="chain">The snapshots of one database name, oldest first.</param>
    internal LogBackupResult With(List<DatabaseSnapshot> chain, string? damage)
    {
        // Otherwise the log of a database that was created again would keep its predecessor's backup within the RPO.
        var restorable = chain.Where(entry => entry.IsBase).Select(entry => entry.Facts.Id).ToHashSet();
        var baseless =
            restorable.Count > 0
            && chain.FindLast(entry => !entry.IsBase)?.Facts is { } log
            && !restorable.Contains(log.Id)
                ? $"The base backups of '{log.Name}' are of another database than its log. Take a new base backup."
                : null;
        var warning = string.Join(' ', new[] { Warning, damage, baseless }.OfType<string>());
        var secured = chain.Where(entry => baseless is null || restorable.Contains(entry.Facts.Id));
        return warning.Length == 0
            ? this
            : this with
            {
                Warning = warning,
                SecuredUntil = secured.Max(entry => entry.DataTime),
            };
    }
}
