using Holdfast.Model.Points;

namespace Holdfast.Model.Retention;

/// <summary>Separates the points of databases or file systems that had the same name (ADR 151).</summary>
public static class DataChains
{
    /// <summary>Splits a group by the identity of its data. The chain of the newest point comes first.</summary>
    /// <param name="points">The newest first.</param>
    /// <returns>Each chain, with a description of its data if there are several.</returns>
    public static IEnumerable<(string? Data, IReadOnlyList<RestorePoint> Points)> Split(
        IReadOnlyList<RestorePoint> points
    )
    {
        var reused = points
            .SelectMany(point => point.Data)
            .Distinct()
            .GroupBy(data => data.Name)
            .Where(ids => ids.Count() > 1);
        var current = reused.Select(ids => ids.First()).ToDictionary();
        if (current.Count == 0)
            return [(null, points)];

        // From new to old, so that a point of an earlier release, which has no ID, joins the chain that follows it.
        List<(string Data, RestorePoint Point)> labelled = [];
        foreach (var point in points)
        {
            foreach (var (name, id) in point.Data.Where(data => current.ContainsKey(data.Name)))
                current[name] = id;
            labelled.Add((string.Join(", ", current.Select(data => $"{data.Key} with ID {data.Value}")), point));
        }

        return labelled
            .GroupBy(one => one.Data, one => one.Point)
            .Select(chain => ((string?)chain.Key, (IReadOnlyList<RestorePoint>)[.. chain]));
    }
}
