using System.Globalization;

namespace Holdfast.Protection.Databases.Binlogs;

/// <summary>A global transaction ID: MariaDB's <c>0-1-42</c> or MySQL's <c>UUID:42</c>.</summary>
/// <param name="Source">Everything before the number, with the separator.</param>
internal readonly record struct Gtid(string Source, ulong Number)
{
    public static Gtid? TryParse(string text)
    {
        var source = text[..(text.LastIndexOfAny(['-', ':']) + 1)];
        var isValid = source.EndsWith(':')
            ? Guid.TryParseExact(source[..^1], "D", out _)
            : source.Split('-') is [var domain, var server, ""]
                && uint.TryParse(domain, out _)
                && uint.TryParse(server, out _);
        return
            isValid
            && ulong.TryParse(text[source.Length..], NumberStyles.None, CultureInfo.InvariantCulture, out var number)
            ? new(source.ToLowerInvariant(), number)
            : null;
    }

    public override string ToString() => $"{Source}{Number}";
}
