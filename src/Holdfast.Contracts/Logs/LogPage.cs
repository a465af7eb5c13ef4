using System.Globalization;

namespace Holdfast.Contracts.Logs;

/// <summary>The newest matching lines of a log, oldest first.</summary>
/// <param name="Missing">The nodes and sources that could not be read.</param>
/// <param name="Truncated">Whether earlier lines match too.</param>
/// <param name="Cursor">The value of <c>after</c> that returns the lines that follow.</param>
public sealed record LogPage(
    IReadOnlyList<LogLine> Lines,
    IReadOnlyList<LogGap> Missing,
    bool Truncated,
    string? Cursor = null
);

/// <param name="Source">A resource, a sync endpoint, <c>job</c>, <c>events</c>, <c>agent</c> or <c>etcd</c>.</param>
/// <param name="Text">Plain text, without control characters other than tab.</param>
/// <param name="Run">The job run that printed it.</param>
/// <param name="Estimated">Whether its exact time is unknown. It was then printed at <paramref name="At"/> or earlier.</param>
public sealed record LogLine(
    DateTimeOffset At,
    string Node,
    string Source,
    string Text,
    string? Run = null,
    bool Estimated = false
)
{
    public override string ToString() =>
        string.Create(
            CultureInfo.InvariantCulture,
            $"{At.UtcDateTime:yyyy-MM-dd HH:mm:ss}Z{(Estimated ? "~" : "")} {Node} {Source}: {Text}"
        );
}

/// <param name="Reason">What is missing and why, in sentences that name the node.</param>
public sealed record LogGap(string Node, string Reason);
