using Holdfast.Management.Repository.Rows;

namespace Holdfast.Management.Capacity;

/// <summary>Estimates how fast a vault uses up its free space. Pure.</summary>
internal static class CapacityTrend
{
    /// <summary>Two cycles of a weekly prune.</summary>
    public static readonly TimeSpan Window = TimeSpan.FromDays(14);

    /// <summary>Anything shorter would have either no nightly backup or little else.</summary>
    private static readonly TimeSpan MinSpan = TimeSpan.FromDays(1);

    /// <summary>
    /// The faster of two trends. The size alone misses other data on the same disk, and the free space alone is misled
    /// when the disk is enlarged. Null if the measurements span less than a day.
    /// </summary>
    public static long? BytesPerDay(IReadOnlyList<ChartPoint> size, IReadOnlyList<ChartPoint> free) =>
        Slope(size) is { } growth ? (long)Math.Round(Math.Max(0, Math.Max(growth, -Slope(free) ?? 0))) : null;

    /// <summary>The least-squares slope per day, of points in time order.</summary>
    private static double? Slope(IReadOnlyList<ChartPoint> points)
    {
        if (points is not [var first, .., var last] || last.At - first.At < MinSpan)
            return null;
        var middle = points.Average(Day);
        return points.Sum(point => (Day(point) - middle) * (point.Mean - first.Mean))
            / points.Sum(point => Math.Pow(Day(point) - middle, 2));

        double Day(ChartPoint point) => (point.At - first.At).TotalDays;
    }
}
