using System.Globalization;

namespace Holdfast;

/// <summary>Counts in messages.</summary>
public static class Plural
{
    /// <summary>Returns <c>1 file</c> or <c>2 files</c>.</summary>
    /// <param name="many">The plural, unless it only adds an s.</param>
    public static string Of(long count, string one, string? many = null) =>
        string.Create(CultureInfo.InvariantCulture, $"{count} {(count == 1 ? one : many ?? one + "s")}");
}
