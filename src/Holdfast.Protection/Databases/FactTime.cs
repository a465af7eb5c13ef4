using System.Globalization;

namespace Holdfast.Protection.Databases;

/// <summary>The spelling of a time in the facts of a database's snapshot.</summary>
internal static class FactTime
{
    public static string Format(DateTimeOffset time) => time.UtcDateTime.ToString("O", CultureInfo.InvariantCulture);

    public static bool TryParse(string? text, out DateTimeOffset time) =>
        DateTimeOffset.TryParseExact(text, "O", CultureInfo.InvariantCulture, DateTimeStyles.AssumeUniversal, out time);
}
