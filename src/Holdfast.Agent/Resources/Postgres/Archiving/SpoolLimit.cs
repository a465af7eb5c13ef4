using System.Globalization;
using Holdfast.Linux.Files;

namespace Holdfast.Agent.Resources.Postgres.Archiving;

/// <summary>Spooled segments that exceed neither this timeline nor this position may be removed.</summary>
/// <param name="Segment">The last 16 hexadecimal digits of a segment's name.</param>
/// <param name="GapFirst">The first segment that a vault lacks before that position; 0 if none is missing.</param>
/// <param name="GapLast">The last such segment. The range stays, because this member may have the only copy.</param>
internal readonly record struct SpoolLimit(long Timeline, long Segment, long GapFirst = 0, long GapLast = 0)
{
    // History files are read from pg_wal, so their spooled copies are never needed.
    private const string Script = """
        test -d "$1" || exit 0
        cd "$1" || exit 1
        ls | awk -v timeline="x$2" -v segment="x$3" -v first="x$4" -v last="x$5" '
          { position = "x" substr($0, 9, 16) }
          /^[0-9A-F]+\.history$/ || (/^[0-9A-F]+(\.|$)/ &&
            ("x" substr($0, 1, 8)) <= timeline && position <= segment &&
            (position < first || position > last))' | xargs -r rm -f -- || exit 1
        echo $(du -sk . 2>/dev/null | cut -f1) $(stat -f -c '%a %S' .)
        """;

    public static SpoolLimit Everything { get; } = new(uint.MaxValue, long.MaxValue);

    /// <summary>The limit that removes only what both this and the other one allow.</summary>
    public SpoolLimit Intersect(SpoolLimit other) =>
        new(
            Math.Min(Timeline, other.Timeline),
            Math.Min(Segment, other.Segment),
            new[] { GapFirst, other.GapFirst }.Where(first => first > 0).DefaultIfEmpty().Min(),
            Math.Max(GapLast, other.GapLast)
        );

    /// <summary>The command that removes them. Its output is for <see cref="SpoolUsage.Parse"/>.</summary>
    public string[] TrimCommand(string dataDirectory) =>
        [
            "sh",
            "-c",
            Script,
            "trim-spool",
            Path.Combine(dataDirectory, MemberFiles.Spool),
            Timeline.ToString("X8", CultureInfo.InvariantCulture),
            Segment.ToString("X16", CultureInfo.InvariantCulture),
            GapFirst.ToString("X16", CultureInfo.InvariantCulture),
            GapLast.ToString("X16", CultureInfo.InvariantCulture),
        ];
}
