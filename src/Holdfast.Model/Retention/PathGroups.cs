using Holdfast.Model.Points;

namespace Holdfast.Model.Retention;

/// <summary>Groups the points of one claim by their paths.</summary>
internal static class PathGroups
{
    /// <param name="made">The points that the policy made, or may have made.</param>
    /// <param name="adopted">They join the group of the newest point that it made.</param>
    /// <returns>Each group, the newest point first.</returns>
    public static IEnumerable<List<RestorePoint>> Of(
        IEnumerable<RestorePoint> made,
        IReadOnlyCollection<RestorePoint> adopted,
        DateTimeOffset now
    )
    {
        List<(RestorePoint Newest, List<RestorePoint> Points)> groups = [];
        foreach (var same in Exactly(made).OrderByDescending(same => same.Find(point => point.Time <= now)?.Time))
        {
            var wider = groups.FindIndex(group => Continues(group.Newest, same[0]));
            if (wider < 0)
                groups.Add((same[0], same));
            else
                groups[wider].Points.AddRange(same);
        }

        if (groups.Count == 0)
            return adopted.Count == 0 ? [] : [NewestFirst(adopted)];
        groups[0].Points.AddRange(adopted);
        return groups.Select(group => NewestFirst(group.Points));
    }

    /// <summary>Groups as restic does.</summary>
    public static IEnumerable<List<RestorePoint>> Exactly(IEnumerable<RestorePoint> points) =>
        points.GroupBy(point => string.Join('\0', point.Paths)).Select(NewestFirst);

    // An item that gains a path keeps its history. Releases that recorded no owner kept the former group for good, and
    // an upgrade must not expire it.
    private static bool Continues(RestorePoint later, RestorePoint earlier) =>
        earlier.Owner is not null && earlier.Paths.All(later.Paths.Contains);

    private static List<RestorePoint> NewestFirst(IEnumerable<RestorePoint> points) =>
        [.. points.OrderByDescending(point => point.Time)];
}
