using System.Text;
using Holdfast.Vault.Blobs;
using Holdfast.Vault.Trees;

namespace Holdfast.Protection.Databases.Postgres;

/// <summary>
/// A WAL snapshot that a merge has replaced. The merged snapshot lists its parts in a file and not in its facts, which
/// every listing would have to read.
/// </summary>
/// <param name="Until">When its newest segment was written.</param>
public sealed record MergedPart(
    string Id,
    string LastingId,
    DateTimeOffset Time,
    string LastSegment,
    DateTimeOffset Until
)
{
    /// <summary>The fact of a merged snapshot with the time of its first part.</summary>
    internal const string SinceFact = "merged-since";

    private const string FileName = "parts";
    private const string Header = "holdfast merged WAL 1";

    internal static MergedPart Of(DatabaseSnapshot entry)
    {
        var (snapshot, log) = (entry.Snapshot, PostgresLog.Of(entry));
        var last = log.Segments[^1].Name(log.SegmentBytes);
        return new(snapshot.Id, snapshot.LastingId, snapshot.Time, last, log.Until ?? snapshot.Time);
    }

    /// <summary>Saves the list of a merged snapshot, and returns its file.</summary>
    internal static Task<Node> SaveAsync(IBlobSink vault, List<MergedPart> parts, Node like, CancellationToken token)
    {
        var text = string.Join('\n', parts.Select(part => part.Format()).Prepend(Header));
        return TreeEditor.FileAsync(vault, like, FileName, Encoding.ASCII.GetBytes(text), parts[^1].Time, token);
    }

    /// <summary>The parts of a snapshot, including those of earlier merges; none if it is not merged.</summary>
    /// <exception cref="HoldfastException"><c>database.backup-damaged</c>, or an error of the vault.</exception>
    internal static async Task<List<MergedPart>> ListAsync(
        StoredFiles files,
        DatabaseSnapshot entry,
        CancellationToken token
    )
    {
        if (entry.Facts.Detail(SinceFact) is null)
            return [];
        var file = await files.FindAsync(entry.Snapshot.Tree, FileName, token) ?? throw Unreadable();
        var lines = Encoding.ASCII.GetString(await files.ReadAsync(file, token)).Split('\n');
        return lines[0] == Header ? [.. lines.Skip(1).Select(Parse)] : throw Unreadable();

        MergedPart Parse(string line) =>
            line.Split(' ') is [var id, var lastingId, var timeText, var segment, var untilText]
            && PostgresBase.TryTime(timeText, out var time)
            && PostgresBase.TryTime(untilText, out var until)
            && WalSegment.IsName(segment)
                ? new(id, lastingId, time, segment, until)
                : throw Unreadable();

        HoldfastException Unreadable() => DatabaseErrors.Damaged(entry, "its list of merged snapshots is unreadable");
    }

    /// <summary>Whether a WAL file comes no later than this part's last segment.</summary>
    internal bool Reaches(string name) => string.CompareOrdinal(name, 0, LastSegment, 0, LastSegment.Length) <= 0;

    /// <summary>The merged snapshot without the WAL that came after this part.</summary>
    internal DatabaseSnapshot Truncate(DatabaseSnapshot merged)
    {
        var log = PostgresLog.Of(merged);
        log = log with
        {
            Segments = [.. log.Segments.Where(segment => Reaches(segment.Name(log.SegmentBytes)))],
            Others = [.. log.Others.Where(Reaches)],
            Until = Until,
        };
        var others = merged.Facts.Details.Where(fact =>
            fact.Key is not ("segment-bytes" or "wal" or "file" or "until")
        );
        return merged with { Facts = merged.Facts with { Details = [.. log.Format(), .. others] }, EndsWith = this };
    }

    private string Format() =>
        $"{Id} {LastingId} {PostgresBase.TimeText(Time)} {LastSegment} {PostgresBase.TimeText(Until)}";
}
