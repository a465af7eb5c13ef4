using System.Collections.Immutable;
using Holdfast.Contracts.Logs;

namespace Holdfast.Agent.LogQueries;

/// <summary>The answer of a source, a node or the cluster to a <see cref="LogQuery"/>.</summary>
/// <param name="Positions">Where each source ends, by <c>NODE/SOURCE</c>, and in which boot, by <c>NODE/boot</c>.</param>
/// <param name="FailedAt">When a resource of the role last failed on the node.</param>
internal sealed record LogExcerpt(
    IReadOnlyList<LogLine> Lines,
    bool Truncated,
    ImmutableDictionary<string, long> Positions,
    IReadOnlyList<LogGap> Missing,
    DateTimeOffset? FailedAt = null
)
{
    public static LogExcerpt Empty { get; } = new([], false, ImmutableDictionary<string, long>.Empty, []);

    public static LogExcerpt Gap(string node, string reason) => Empty with { Missing = [new(node, reason)] };

    public static LogExcerpt Of((List<LogLine> Lines, bool Truncated) taken, string key, long position) =>
        new(taken.Lines, taken.Truncated, Empty.Positions.Add(key, position), []);

    /// <summary>Merges in time order. Lines with the same time keep their order.</summary>
    public static LogExcerpt Merge(IReadOnlyList<LogExcerpt> parts, LogQuery query)
    {
        var ordered = parts.SelectMany(part => part.Lines).OrderBy(line => line.At).Reverse();

        // Before the first line of a truncated part, the other parts would suggest that it had been silent.
        var complete = parts.Max(part =>
            part is { Truncated: true, Lines: [var first, ..] } ? first.At : default(DateTimeOffset?)
        );
        var (lines, truncated) = query.OfFailure
            ? (query with { Limit = 3 * query.Limit }).Take(ordered)
            : query.Take(ordered.Where(line => !(line.At < complete)));
        return new(
            lines,
            truncated || parts.Any(part => part.Truncated),
            Empty.Positions.SetItems(parts.SelectMany(part => part.Positions)),
            [.. parts.SelectMany(part => part.Missing)]
        );
    }
}
