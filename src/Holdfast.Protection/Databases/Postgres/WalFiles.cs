using System.Globalization;
using System.Text.RegularExpressions;
using Holdfast.Vault.Trees;

namespace Holdfast.Protection.Databases.Postgres;

/// <summary>The names that PostgreSQL gives to what it archives.</summary>
public static partial class WalFiles
{
    /// <summary>Whether PostgreSQL archives files of such a name: segments, partial segments, histories of timelines, labels of backups.</summary>
    public static bool IsArchived(string name) => Archived().IsMatch(name);

    /// <summary>The timeline whose history a file is, or null.</summary>
    public static uint? HistoryOf(string name) => History().IsMatch(name) ? uint.Parse(name.AsSpan(0, 8), NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture) : null;

    /// <summary>The file of a timeline's history.</summary>
    public static string HistoryName(uint timeline) => string.Create(CultureInfo.InvariantCulture, $"{timeline:X8}.history");

    /// <summary>Reads the directory in which a snapshot has its WAL.</summary>
    internal static async Task<Tree> ListAsync(StoredFiles files, DatabaseSnapshot entry, CancellationToken token)
    {
        var directory = entry.IsBase ? "data/pg_wal" : "wal";
        var tree = await files.ListAsync(entry.Snapshot.Tree, directory, token)
            ?? throw DatabaseErrors.Damaged(entry, "its WAL is missing");
        return entry.EndsWith is { } last ? new([.. tree.Nodes.Where(node => last.Reaches(node.Name))]) : tree;
    }

    /// <summary>Whether a WAL file comes no later than a part's last segment.</summary>
    internal static bool Reaches(this MergedPart part, string name) =>
        string.CompareOrdinal(name, 0, part.End, 0, part.End.Length) <= 0;

    [GeneratedRegex(@"^(?:[0-9A-F]{24}(?:\.partial|\.[0-9A-F]{8}\.backup)?|[0-9A-F]{8}\.history)$", RegexOptions.CultureInvariant)]
    private static partial Regex Archived();

    [GeneratedRegex(@"^[0-9A-F]{8}\.history$", RegexOptions.CultureInvariant)]
    private static partial Regex History();
}
