using System.CommandLine;
using Holdfast.Cli.CommandLine;
using Holdfast.Cli.Output;
using Holdfast.Contracts.Formatting;
using Holdfast.Vault.Snapshots;

namespace Holdfast.Cli.Vaults;

/// <summary>Snapshots as people read them.</summary>
internal static class SnapshotTable
{
    private const string Compact = "--compact";

    public static Option<bool> CompactOption() => new(Compact, "-c") { Description = "Print a narrower table, without paths or reasons." };

    public static bool IsCompact(Invocation run) => run.Typed(Compact)?.GetValueOrDefault<bool>() ?? false;

    public static void Write(Report report, IEnumerable<Snapshot> snapshots, Func<Snapshot, string>? last = null, string lastHeading = "", bool compact = false)
    {
        string[] headings = ["ID", "TIME", "HOST", "TYPE", "CONSISTENCY", "SIZE", "TAGS", last is null ? "PATHS" : lastHeading];
        var table = new TextTable(compact ? headings[..^1] : headings);
        foreach (var snapshot in snapshots)
        {
            string[] cells = [snapshot.ShortId, Phrases.Instant(snapshot.Time), Phrases.OrNothing(snapshot.Hostname), TypeOf(snapshot), snapshot.Facts.Consistency.ToName(),
                SizeText.Format(snapshot.Summary?.TotalBytesProcessed ?? snapshot.Facts.UsedBytes), TagsOf(snapshot), last?.Invoke(snapshot) ?? report.Name(string.Join(' ', snapshot.Paths))];
            table.Row(compact ? cells[..^1] : cells);
        }

        table.Write(report.Out, report.Palette, report.Width);
    }

    private static string TypeOf(Snapshot snapshot) => snapshot.Facts.Type switch { SnapshotType.Full => "full", SnapshotType.Incremental => "incr", _ => Phrases.Nothing };

    private static string TagsOf(Snapshot snapshot)
    {
        var words = snapshot.Tags.Where(tag => !ReservedTags.IsReserved(tag)).ToList();
        if (snapshot.Facts.IsMachine) words.Add(snapshot.Facts.LiveVolumes.Count > 0 ? "(machine, read live)" : "(machine)");
        if (snapshot.Facts.IsSafetyCopy) words.Add("(safety copy)");
        if (snapshot.Facts.IsIncomplete) words.Add("(incomplete)");
        if (snapshot.Facts.Suspicion is not null) words.Add("(suspect)");
        if (snapshot.IsHeld()) words.Add("(held)");
        if (snapshot.HasTag(ReservedTags.Repaired)) words.Add("(repaired)");
        if (snapshot.DeleteAfter() is { } time) words.Add(time == DateTimeOffset.MaxValue ? "(trash)" : $"(trash until {time.UtcDateTime:yyyy-MM-dd})");
        return Phrases.OrNothing(string.Join(' ', words));
    }
}
