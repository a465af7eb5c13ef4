using System.Globalization;
using System.IO.Compression;
using System.Text;
using Holdfast.Vault.Blobs;
using Holdfast.Vault.Trees;

namespace Holdfast.Vault.Browsing;

/// <summary>Writes a directory of a snapshot as a ZIP archive that cannot extract outside its target.</summary>
public sealed class ZipExport(IBlobSource source, ZipArchive zip, CancellationToken cancellationToken)
{
    public const string SkippedList = "holdfast-skipped.txt";
    private const int MaxEntries = 200_000;
    private const int MaxPathLength = 4096;
    private const int MaxTotalPathLength = 32 << 20;

    private readonly StringBuilder _skipped = new();
    private int _entries;
    private int _totalPathLength;

    /// <returns>Whether it has every entry. The others are listed in <see cref="SkippedList"/>.</returns>
    public static async Task<bool> WriteAsync(IBlobSource source, BlobId tree, Stream output, CancellationToken stop)
    {
        // Not disposed after an error, which would complete the archive and hide that files are missing.
        var zip = new ZipArchive(output, ZipArchiveMode.Create, leaveOpen: true);
        var export = new ZipExport(source, zip, stop);
        await export.AddDirectoryAsync(tree, "");
        if (export._skipped.Length > 0)
        {
            await using var list = new StreamWriter(zip.CreateEntry(SkippedList).Open());
            await list.WriteAsync($"Links, special files and unreadable files are not included:\n{export._skipped}");
        }

        zip.Dispose();
        return export._skipped.Length == 0;
    }

    /// <summary>One path component on Windows, macOS and Linux.</summary>
    private static string SafeName(string name)
    {
        var runes = ByteText.ToPrintable(name).EnumerateRunes().Take(255);
        var safe = string.Concat(runes.Select(rune => IsUnsafe(rune) ? "_" : rune.ToString())).Trim();
        return safe.TrimEnd('.', ' ').Length == 0 ? "_" : safe;
    }

    private static bool IsUnsafe(Rune rune) =>
        (rune.IsAscii && "/\\:*?\"<>|".Contains((char)rune.Value))
        || Rune.GetUnicodeCategory(rune)
            is UnicodeCategory.Control
                or UnicodeCategory.Format
                or UnicodeCategory.LineSeparator
                or UnicodeCategory.ParagraphSeparator;

    private async Task AddDirectoryAsync(BlobId tree, string prefix)
    {
        HashSet<string> names = new(StringComparer.Ordinal) { SkippedList };
        foreach (var node in (await Tree.LoadAsync(source, tree, cancellationToken)).Nodes)
        {
            var name = SafeName(node.Name);
            while (!names.Add(name))
                name = $"{_entries}-{name}";
            var path = prefix + name;

            // A few forged trees that refer to each other can describe billions of entries.
            _totalPathLength += path.Length;
            if (++_entries > MaxEntries || path.Length > MaxPathLength || _totalPathLength > MaxTotalPathLength)
                throw new HoldfastException(
                    ErrorKind.Invalid,
                    "dump.too-large",
                    "The directory is too large or too deep for a ZIP archive.",
                    "Choose a subdirectory, or restore the directory."
                );

            if (node is { Type: NodeType.Directory, Subtree: { } subtree })
            {
                CreateEntry($"{path}/", node);
                await AddDirectoryAsync(subtree, $"{path}/");
            }
            else if (node is { Type: NodeType.File, Content: not null })
            {
                await using var content = CreateEntry(path, node).Open();
                await TreeDump.WriteFileAsync(source, node, content, cancellationToken);
            }
            else
            {
                _skipped.Append(path).Append('\n');
            }
        }
    }

    private ZipArchiveEntry CreateEntry(string path, Node node)
    {
        var entry = zip.CreateEntry(path, CompressionLevel.Fastest);
        if ((node.ModifiedAt with { OffsetMinutes = 0 }).ToDateTimeOffset() is { Year: >= 1980 and <= 2107 } modified)
            entry.LastWriteTime = modified;
        return entry;
    }
}
