using System.Globalization;
using System.Text.RegularExpressions;
using Holdfast.Cluster.Replication;
using Holdfast.Contracts.Helpers.Postgres;
using Holdfast.Protection.Databases.Postgres;

namespace Holdfast.Workers.Postgres;

/// <summary>Where the WAL in a data directory ends.</summary>
/// <param name="History">The history of the newest timeline that it has WAL of.</param>
/// <param name="LastRecord">Where its last valid record begins.</param>
/// <param name="End">Where that record ends, not counting page headers within it.</param>
internal sealed partial record LocalWal(ControlData Control, TimelineHistory History, long LastRecord, long End)
{
    /// <summary>Gets where the next record would begin, which is where a promotion leaves the timeline.</summary>
    public long NextRecord
    {
        get
        {
            const int Page = 8192;
            var end = End;
            for (
                var page = ((LastRecord / Page) + 1) * Page;
                page < end && End % Control.SegmentBytes != 0;
                page += Page
            )
                end += page % Control.SegmentBytes == 0 ? 40 : 24; // The page's header.
            return (end + 7) & ~7;
        }
    }

    public static async Task<LocalWal> ReadAsync(
        MemberStorage directory,
        MemberPrograms programs,
        CancellationToken cancellationToken
    )
    {
        var control = await programs.ReadControlAsync(directory.Data, cancellationToken);
        var (checkpoint, bytes) = (control.Checkpoint, control.SegmentBytes);
        var histories = Histories(directory.Wal);
        var segments = Segments(directory.Wal, bytes).ToList();
        var timeline = segments
            .Select(segment => segment.Timeline)
            .Where(histories.ContainsKey)
            .Append((uint)checkpoint.Timeline)
            .Max();
        var history = histories.GetValueOrDefault(timeline) ?? new(timeline, []);

        // The record before a new timeline's first is known to exist.
        var start = timeline == checkpoint.Timeline ? checkpoint.Lsn : (long)history.Switches[^1].Until.Value;
        var first = new WalSegment(timeline, (ulong)(start / bytes));
        var last = first;
        while (segments.Contains(last with { Number = last.Number + 1 }))
            last = last with { Number = last.Number + 1 };
        string[] arguments =
        [
            "--path",
            directory.Wal,
            "--start",
            Lsn.Of(start).ToString(),
            first.Name(bytes),
            last.Name(bytes),
        ];
        var line = await programs.LastLineAsync("pg_waldump", arguments, cancellationToken);
        if (Record().Match(line ?? "") is not { Success: true, Groups: var found })
            return new(control, history, timeline == checkpoint.Timeline ? start : start - 1, start);

        var begins = Lsn.Parse(found["lsn"].Value).ToInt64();
        var ends = found["switch"].Success
            ? ((begins / bytes) + 1) * bytes
            : begins + long.Parse(found["length"].Value, CultureInfo.InvariantCulture);
        return new(control, history, begins, ends);
    }

    /// <summary>The real histories in a directory, and those of the ancestors that they name.</summary>
    public static Dictionary<uint, TimelineHistory> Histories(string wal)
    {
        var histories = new Dictionary<uint, TimelineHistory> { [1] = TimelineHistory.First };
        foreach (var path in MemberStorage.Entries(wal))
        {
            if (WalFiles.HistoryOf(Path.GetFileName(path)) is not { } timeline)
                continue;
            var switches = TimelineHistory.Parse(timeline, File.ReadAllText(path)).Switches;
            foreach (var (index, ancestor) in switches.Index())
                histories.TryAdd(ancestor.Timeline, new(ancestor.Timeline, [.. switches.Take(index)]));
            if (switches.Count > 0)
                histories[timeline] = new(timeline, switches);
        }

        return histories;
    }

    public static IEnumerable<WalSegment> Segments(string directory, long segmentBytes) =>
        MemberStorage
            .Entries(directory)
            .Select(path => WalSegment.TryParse(Path.GetFileName(path), segmentBytes))
            .OfType<WalSegment>();

    /// <summary>Where this WAL leaves another history; null if all of it is part of that history.</summary>
    public WalPosition? ForkFrom(TimelineHistory other)
    {
        var (ours, theirs) = (Spans(History), Spans(other));
        foreach (var (own, source) in ours.Zip(theirs))
        {
            if (own == source && own.Timeline != History.Timeline && Next(ours, own) == Next(theirs, source))
                continue;
            var fork = Math.Min(own.Until, source.Until);
            var isContained = own.Timeline == History.Timeline && LastRecord < source.Until;
            return isContained ? null : new((int)own.Timeline, fork);
        }

        return null;

        static uint Next(List<(uint Timeline, long Until)> spans, (uint, long) span) =>
            spans[spans.IndexOf(span) + 1].Timeline;
    }

    private static List<(uint Timeline, long Until)> Spans(TimelineHistory history) =>
        [
            .. history.Switches.Select(step => (step.Timeline, (long)step.Until.Value)),
            (history.Timeline, long.MaxValue),
        ];

    [GeneratedRegex(
        @"^rmgr: .*?len \(rec/tot\): *\d+/ *(?<length>\d+),.*?lsn: (?<lsn>[0-9A-F]+/[0-9A-F]+), prev \S+ desc: (?<switch>SWITCH)?"
    )]
    private static partial Regex Record();
}
