using System.Globalization;

namespace Holdfast.Agent.Resources.Postgres.Archiving;

/// <summary>Spooled segments that exceed neither this timeline nor this position may be removed.</summary>
/// <param name="Segment">The last 16 hexadecimal digits of a segment's name.</param>
internal readonly record struct SpoolLimit(long Timeline, long Segment)
{
    // History files are read from pg_wal, so their spooled copies are never needed.
    private const string Script = """
        test -d "$1" || exit 0
        cd "$1" || exit 1
        ls | awk -v timeline="x$2" -v segment="x$3" '
          /^[0-9A-F]+\.history$/ || (/^[0-9A-F]+(\.|$)/ &&
            ("x" substr($0, 1, 8)) <= timeline && ("x" substr($0, 9, 16)) <= segment)' | xargs -r rm -f -- || exit 1
        echo $(du -sk . 2>/dev/null | cut -f1) $(stat -f -c '%a %S' .)
        """;

    public static SpoolLimit Everything { get; } = new(uint.MaxValue, long.MaxValue);

    /// <summary>The command that removes them. Its output is for <see cref="SpoolUsage.Parse"/>.</summary>
    public string[] TrimCommand(string dataDirectory) =>
        [
            "sh",
            "-c",
            Script,
            "trim-spool",
            Path.Combine(dataDirectory, WalArchiving.Spool),
            Timeline.ToString("X8", CultureInfo.InvariantCulture),
            Segment.ToString("X16", CultureInfo.InvariantCulture),
        ];
}
