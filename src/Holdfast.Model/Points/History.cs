using System.Security.Cryptography;
using System.Text;

namespace Holdfast.Model.Points;

/// <summary>The points of one host, with the same paths, that the same party made. It is adopted as a whole.</summary>
/// <param name="Points">The newest first.</param>
public sealed record History(string Id, IReadOnlyList<RestorePoint> Points)
{
    private const int IdBytes = 6;

    /// <summary>Returns the ID of a point's history. Jobs and snapshots store it, so it must never change.</summary>
    public static string IdOf(RestorePoint point) =>
        Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(KeyOf(point))).AsSpan(0, IdBytes));

    public static IEnumerable<History> Group(IEnumerable<RestorePoint> points) =>
        from point in points
        orderby point.Time descending
        group point by KeyOf(point) into same
        select new History(IdOf(same.First()), [.. same]);

    // The host of a file backup already names its job, so an upgrade does not split that history.
    private static string KeyOf(RestorePoint point)
    {
        var maker = point switch
        {
            { IsSafetyCopy: true } => "safety-copy",
            { Type: PointType.Snapshot } => "",
            { Type: PointType.Log } => "log",
            _ => point.Owner ?? (point.IsFromJob ? "unknown" : "manual"),
        };
        return $"{point.Host}\0{maker}\0{string.Join('\0', point.Paths)}";
    }
}
