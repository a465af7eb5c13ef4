using System.Globalization;

namespace Holdfast.Protection.Databases.Binlogs;

/// <summary>A byte offset in a binary log file.</summary>
/// <param name="File">The file's name, which a reset or a restored server uses again.</param>
/// <param name="Id">Identifies the file; see <see cref="BinlogFile.Id"/>.</param>
internal sealed record BinlogPosition(string File, string Id, long Offset)
{
    /// <summary>The number at the end of a file's name; -1 if it has none.</summary>
    public static long NumberOf(string file) => ParseOffset(file[(file.LastIndexOf('.') + 1)..]) ?? -1;

    public static long? ParseOffset(string text) =>
        long.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var number) ? number : null;

    public static BinlogPosition? TryParse(string? text) =>
        text?.Split('/') is [var file, var id, var at] && ParseOffset(at) is { } offset ? new(file, id, offset) : null;

    /// <summary>Compares two positions in the log of one server.</summary>
    public bool IsBefore(BinlogPosition other) =>
        (NumberOf(File), Offset).CompareTo((NumberOf(other.File), other.Offset)) < 0;

    public string Format() => $"{File}/{Id}/{Offset}";

    public override string ToString() => $"{File}:{Offset}";
}
