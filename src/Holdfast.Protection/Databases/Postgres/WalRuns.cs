using Holdfast.Protection.Databases.Postgres.Replicated;

namespace Holdfast.Protection.Databases.Postgres;

/// <summary>
/// Finds consecutive WAL snapshots for which one record can stand, in a merge or in a summary. A run ends at every base
/// backup, reservation and change of timeline, so checks and retention see the same order of events. Pure.
/// </summary>
internal static class WalRuns
{
    private static readonly string[] CombinedFacts = ["wal", "file", "until", ChainSequence.Fact, MergedPart.SinceFact];
    private static readonly string[] SharedFacts =
    [
        "segment-bytes",
        MemberDirectory.TimelineFact,
        MemberRetention.BaseFact,
    ];

    /// <summary>Splits the snapshots of one name into runs. One that cannot be combined is a run of its own.</summary>
    /// <param name="groupOf">What else the snapshots of a run must share.</param>
    public static List<List<DatabaseSnapshot>> Split(
        IEnumerable<DatabaseSnapshot> entries,
        Func<DatabaseSnapshot, string> groupOf
    )
    {
        List<List<DatabaseSnapshot>> runs = [];
        string? previous = null;
        foreach (var entry in entries)
        {
            var key = KeyOf(entry) is { } own ? $"{own}\n{groupOf(entry)}" : null;
            if (key is null || key != previous || GoesBack(runs[^1][^1], entry))
                runs.Add([]);
            runs[^1].Add(entry);
            previous = key;
        }

        return runs;
    }

    /// <summary>The last snapshot of a run, with facts for all of it. Its ID and tree are unchanged.</summary>
    public static DatabaseSnapshot Combine(List<DatabaseSnapshot> run)
    {
        var (snapshot, facts) = run[^1];
        _ = PostgresLog.TrySegmentBytes(facts, out var bytes);
        var ranges = WalRange.Join(WalRange.ArchivedIn(run));
        var details = run.SelectMany(entry => entry.Facts.Details);
        facts = facts with
        {
            Details =
            [
                .. facts.Details.Where(detail => SharedFacts.Contains(detail.Key)),
                .. ranges.Select(range => KeyValuePair.Create("wal", range.Format(bytes))),
                .. details.Where(detail => detail.Key == "file").DistinctBy(detail => detail.Value),
                .. details
                    .Where(detail => detail.Key == "until")
                    .OrderByDescending(detail => detail.Value, StringComparer.Ordinal)
                    .Take(1),
                ChainSequence.Format(ChainSequence.LastOf(run)),
            ],
        };
        return new(snapshot with { Facts = snapshot.Facts with { Unknown = facts.Format() } }, facts);
    }

    // It may come from a second server, and only the order of the snapshots tells the WAL of the two apart.
    private static bool GoesBack(DatabaseSnapshot previous, DatabaseSnapshot next) =>
        WalRange.In(next).Max(range => range.Last) < WalRange.In(previous).Max(range => range.Last);

    // Retention keeps a history file for ever, and with it all WAL in its snapshot. Unknown facts cannot be combined.
    private static string? KeyOf(DatabaseSnapshot entry) =>
        !entry.IsBase
        && entry.Facts.Details.All(detail => CombinedFacts.Contains(detail.Key) || SharedFacts.Contains(detail.Key))
        && entry.Facts.AllDetails("file").All(file => file.EndsWith(".backup", StringComparison.Ordinal))
        && WalRange.TryIn(entry) is [var first, ..] ranges
        && ranges.TrueForAll(range => range.Timeline == first.Timeline)
            ? $"{entry.Facts.Id} {first.Timeline} {string.Join(' ', SharedFacts.Select(entry.Facts.Detail))}"
            : null;
}
