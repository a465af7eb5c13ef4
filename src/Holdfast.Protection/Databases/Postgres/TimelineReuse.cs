namespace Holdfast.Protection.Databases.Postgres;

/// <summary>A timeline number that a second server wrote to. Older versions let that into a vault.</summary>
/// <param name="Timeline">The number.</param>
/// <param name="Time">When the second server's WAL was first stored.</param>
/// <param name="SnapshotBefore">The last snapshot before that.</param>
public sealed record TimelineReuse(uint Timeline, DateTimeOffset Time, string SnapshotBefore)
{
    public ReusedTimeline Summary => new(Timeline, SnapshotBefore);

    public string Description =>
        $"Two servers wrote timeline {Timeline}. --timeline {Timeline} follows the later one; "
        + $"add --until-snapshot {SnapshotBefore} for the earlier one.";
}
