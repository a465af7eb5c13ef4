namespace Holdfast.Protection.Databases.Postgres;

/// <summary>Everything that a vault has of one database, taken apart: what a plan is made from.</summary>
public sealed record PostgresChain
{
    /// <summary>Gets the base backups, the oldest first.</summary>
    public required IReadOnlyList<(DatabaseSnapshot Snapshot, PostgresBase Base)> Bases { get; init; }

    /// <summary>Gets the segments of the log, each with what has it; null when that cannot be read.</summary>
    public required IReadOnlyDictionary<WalSegment, StoredLogFile?> Segments { get; init; }

    /// <summary>Gets the histories of timelines, each with what has it.</summary>
    public required IReadOnlyDictionary<uint, (TimelineHistory History, StoredLogFile File)> Histories { get; init; }

    /// <summary>Gets the restores that replaced the source, the oldest first.</summary>
    public IReadOnlyList<TimelineReservation> Reservations { get; init; } = [];

    /// <summary>Gets the timelines that the primaries of a replicated role stored.</summary>
    public IReadOnlyList<uint> MemberTimelines { get; init; } = [];

    /// <summary>Gets the timelines that two servers wrote. Only the later server's files are listed above.</summary>
    public IReadOnlyList<TimelineReuse> Reused { get; init; } = [];

    /// <summary>Whether a timeline's replacement was given up, and has written nothing since.</summary>
    public bool IsWithdrawn(uint timeline) =>
        Reservations.LastOrDefault(each => each.Timeline == timeline) is { IsWithdrawn: true } last
        && Segments.Keys.All(segment =>
            segment.Timeline != timeline
            || last.Known.Any(known => known.Timeline == timeline && known.Number >= segment.Number)
        );
}
