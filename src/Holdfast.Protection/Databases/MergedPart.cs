using System.Text;
using Holdfast.Vault.Blobs;
using Holdfast.Vault.Trees;

namespace Holdfast.Protection.Databases;

/// <summary>
/// A log snapshot that a merge has replaced. The merged snapshot lists its parts in a file and not in its facts, which
/// every listing would have to read.
/// </summary>
/// <param name="End">Where it ends; see <see cref="ILogRules.EndOf"/>.</param>
/// <param name="Until">The time up to which it holds commits.</param>
public sealed record MergedPart(string Id, string LastingId, DateTimeOffset Time, string End, DateTimeOffset Until)
{
    /// <summary>The fact of a merged snapshot with the time of its first part.</summary>
    internal const string SinceFact = "merged-since";

    private const string FileName = "parts";
    private const string Header = "holdfast merged WAL 1";

    internal static MergedPart Of(DatabaseSnapshot entry)
    {
        var (snapshot, last) = (entry.Snapshot, entry.LogRules!.EndOf(entry));
        return new(snapshot.Id, snapshot.LastingId, snapshot.Time, last, entry.DataTime ?? snapshot.Time);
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
            line.Split(' ') is [var id, var lastingId, var timeText, var end, var untilText]
            && FactTime.TryParse(timeText, out var time)
            && FactTime.TryParse(untilText, out var until)
            && entry.LogRules?.IsEnd(end) != false
                ? new(id, lastingId, time, end, until)
                : throw Unreadable();

        HoldfastException Unreadable() => DatabaseErrors.Damaged(entry, "its list of merged snapshots is unreadable");
    }

    private string Format() => $"{Id} {LastingId} {FactTime.Format(Time)} {End} {FactTime.Format(Until)}";
}
