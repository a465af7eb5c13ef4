namespace Holdfast.Protection.Databases.Postgres.Replicated;

/// <summary>Retention rules may choose only base backups that a failover abandoned. Pure.</summary>
internal static class MemberRetention
{
    /// <summary>The fact of a member's WAL snapshot with the start of the newest base backup that leads to it.</summary>
    public const string BaseFact = "base-start";

    /// <summary>
    /// Finds the base backup that leads to each role's newest timeline, until that has one of its own.
    /// </summary>
    public static IEnumerable<string> FindBases(IReadOnlyList<DatabaseSnapshot> databases) =>
        from chain in databases.GroupBy(entry => (entry.Facts.Id, entry.Facts.Name))
        let newest = chain.OrderBy(MemberDirectory.TimelineOf).Last()
        where
            !chain.Any(entry => entry.IsBase && MemberDirectory.TimelineOf(entry) == MemberDirectory.TimelineOf(newest))
        from entry in chain
        where entry.IsBase && newest.Facts.Detail(BaseFact) is { } start && entry.Facts.Detail("start") == start
        select entry.Snapshot.Id;
}
