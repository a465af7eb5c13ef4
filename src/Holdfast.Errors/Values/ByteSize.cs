using System.Globalization;
using System.Text.RegularExpressions;

namespace Holdfast;

/// <summary>Parses sizes such as <c>500</c>, <c>10M</c>, <c>10MB</c> and <c>1.5 GiB</c>. As in restic, every unit is a power of 1024.</summary>
public static partial class ByteSize
{
    private const string Units = "KMGT";
    private const int BitsPerUnit = 10;
    private static readonly string[] UnitNames = ["B", "KiB", "MiB", "GiB", "TiB", "PiB"];

    /// <summary>Parses a size. A fraction needs a unit, and is rounded down to whole bytes.</summary>
    public static bool TryParse(string text, out long bytes)
    {
        bytes = 0;
        if (Size().Match(text.Trim()) is not { Success: true, Groups: var parts })
            return false;

        var (number, unit) = (parts["number"].Value, parts["unit"].Value.ToUpperInvariant());
        if (unit.Length == 0 && number.Contains('.', StringComparison.Ordinal))
            return false;

        var factor = unit.Length == 0 ? 1 : 1L << (BitsPerUnit * (Units.IndexOf(unit, StringComparison.Ordinal) + 1));
        if (!decimal.TryParse(number, NumberStyles.AllowDecimalPoint, CultureInfo.InvariantCulture, out var count))
            return false;
        if (count > long.MaxValue / factor)
            return false;

        bytes = (long)(count * factor);
        return true;
    }

    /// <summary>Parses bytes per second: a size, with or without <c>/s</c>.</summary>
    public static bool TryParseRate(string text, out long bytesPerSecond) =>
        TryParse(text.TrimEnd() is [.. var size, '/', 's'] ? size : text, out bytesPerSecond);

    /// <summary>Writes a size exactly, in the largest of the given units (KiB, MiB and so on) that divides it.</summary>
    public static string Format(long bytes, params ReadOnlySpan<string> units)
    {
        var suffix = "";
        foreach (var unit in units)
        {
            if (bytes == 0 || bytes % (1 << BitsPerUnit) != 0)
                break;
            (bytes, suffix) = (bytes >> BitsPerUnit, unit);
        }

        return bytes.ToString(CultureInfo.InvariantCulture) + suffix;
    }

    /// <summary>Writes a size for people, rounded to one decimal: <c>512 B</c>, <c>1.5 MiB</c>.</summary>
    public static string Describe(long bytes)
    {
        var (amount, unit) = ((double)bytes, 0);
        for (; amount >= 1 << BitsPerUnit && unit < UnitNames.Length - 1; unit++)
            amount /= 1 << BitsPerUnit;
        return $"{amount.ToString(unit == 0 ? "0" : "0.0", CultureInfo.InvariantCulture)} {UnitNames[unit]}";
    }

    [GeneratedRegex(@"^(?<number>[0-9]+(\.[0-9]+)?)\s*((?<unit>[KMGTkmgt])[Ii]?)?[Bb]?\z")]
    private static partial Regex Size();
}
