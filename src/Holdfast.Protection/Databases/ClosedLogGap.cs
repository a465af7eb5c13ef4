namespace Holdfast.Protection.Databases;

/// <summary>
/// Log that the vault lacks between two base backups. The later base protects new commits, but the times in between
/// cannot be restored for as long as the earlier one is retained.
/// </summary>
/// <param name="NextBase">The base backup that follows the gap.</param>
public sealed record ClosedLogGap(DatabaseSnapshot NextBase, string Message)
{
    /// <summary>Finds the gaps of every database among the snapshots, which must be oldest first.</summary>
    public static IReadOnlyList<ClosedLogGap> FindAll(IEnumerable<DatabaseSnapshot> snapshots) =>
        [
            .. snapshots
                .GroupBy(entry => (entry.Facts.Engine, entry.Facts.Name, entry.Facts.Id))
                .SelectMany(chain => DatabaseEngines.LogRulesOf(chain.Key.Engine)?.FindClosedGaps([.. chain]) ?? []),
        ];
}
