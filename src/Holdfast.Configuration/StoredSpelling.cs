using System.Collections.Immutable;
using System.Diagnostics.CodeAnalysis;
using System.Text.RegularExpressions;
using Holdfast.Cluster.Calendars;
using Holdfast.Cluster.Jobs;
using Holdfast.Cluster.Roles;

namespace Holdfast.Configuration;

/// <summary>
/// Properties are stored as text, and nodes of the first release know fewer spellings. This rewrites a value in a
/// spelling that they read. A value that they already read stays as it is, because any change can restart a resource.
/// An invalid value also stays, for validation to report.
/// </summary>
public static partial class StoredSpelling
{
    /// <summary>A property of a resource or a job. A name has the same kind of value in every resource type.</summary>
    public static PropertyValue Of(string name, PropertyValue value) =>
        value switch
        {
            { Text: { } text } => PropertyValue.Of(Of(name, text)),
            { Items: { } items } => PropertyValue.Of(items.Select(item => Of(name, item))),
            { Entries: { } rules } when name == "keep" => PropertyValue.Of(Retention(rules)),
            { Entries: { } retries } when name == "retries" && retries.TryGetValue("back-off", out var pause) =>
                PropertyValue.Of(retries.SetItem("back-off", Duration(pause))),
            _ => value,
        };

    [return: NotNullIfNotNull(nameof(text))]
    public static string? Duration(string? text) =>
        text is null || ReleasedDuration().IsMatch(text) || !Durations.TryParse(text, out var duration)
            ? text
            : Durations.Format(duration);

    [return: NotNullIfNotNull(nameof(text))]
    public static string? PolicySize(string? text) => text is null ? null : Size(text, ReleasedPolicySize());

    [return: NotNullIfNotNull(nameof(text))]
    public static string? Schedule(string? text) =>
        text is null ? null : Phrase(text) ?? WordedSchedule.ToCron(text) ?? CronExpression.Normalize(text);

    public static ImmutableSortedDictionary<string, string> Retention(ImmutableSortedDictionary<string, string> rules)
    {
        foreach (var (rule, text) in rules.Where(rule => rule.Key.StartsWith("within", StringComparison.Ordinal)))
        {
            if (
                !string.IsNullOrWhiteSpace(text)
                && !ReleasedPeriod().IsMatch(text)
                && KeepSpan.TryParse(text, out var span)
            )
                rules = rules.SetItem(rule, span.IsZero ? "0d" : span.ToString());
        }

        return rules;
    }

    private static string Of(string name, string text) =>
        name switch
        {
            "check-interval" or "duplicate-check" or "owner-timeout" or "ttl" or "write-timeout" => Duration(text),
            "command-timeout" or "delay" or "full-every" or "jitter" or "late" or "remove-after" => Duration(text),
            "append-only" or "hosts" or "read-only" or "use-network-name" => Boolean(text, "yes", "no"),
            "allow-empty" or "boot" or "exclude-caches" or "key-cache" or "one-file-system" => Boolean(
                text,
                "on",
                "off"
            ),
            "forget" or "immediate" or "overwrite" or "read-all-packs" or "replace-source" or "seed" => Boolean(
                text,
                "on",
                "off"
            ),
            "max-unused" or "quota" or "read" or "sample" => Size(text, ReleasedSize()),
            "bandwidth" => Bandwidth(text),
            "blackout" or "days" or "not-on" or "window" => TimeWindow.Normalize(text),
            "schedule" => Schedule(text),
            "missed" => Phrase(text) ?? text,
            _ => text,
        };

    private static string Boolean(string text, string yes, string no) =>
        Booleans.Parse(text) is { } value ? (value ? yes : no) : text;

    private static string Size(string text, Regex released) =>
        released.IsMatch(text) || !ByteSize.TryParse(text, out var bytes)
            ? text
            : ByteSize.Format(bytes, "K", "M", "G", "T");

    private static string Bandwidth(string text) =>
        ReleasedBandwidth().IsMatch(text) || !ByteSize.TryParseRate(text, out var bytes)
            ? text
            : ByteSize.Format(bytes, "KiB", "MiB", "GiB");

    // Keywords with a duration, such as "every 1 hour from end". Returns null for other text.
    private static string? Phrase(string text)
    {
        var typed = text.Split((char[]?)null, StringSplitOptions.RemoveEmptyEntries);
        var keywords = Array.ConvertAll(typed, word => word.ToLowerInvariant());
        string[]? words = keywords switch
        {
            ["on-demand" or "continuous"] => keywords,
            ["on", "demand"] => ["on-demand"],
            ["every", _, .., "from", "end"] => ["every", Interval(typed[1..^2]), "from", "end"],
            ["every" or "continuous" or "run-within", _, ..] => [keywords[0], Interval(typed[1..])],
            _ => null,
        };
        if (words is null)
            return null;
        var isReleased = words.SequenceEqual(text.Split(' ', StringSplitOptions.RemoveEmptyEntries));
        return isReleased ? text : string.Join(' ', words);
    }

    // "every hour" means "every 1 hour".
    private static string Interval(string[] words) =>
        words is [{ Length: > 2 } unit] && char.IsAsciiLetter(unit[0]) && Durations.TryParse($"1{unit}", out var one)
            ? Durations.Format(one)
            : Duration(string.Join(' ', words));

    [GeneratedRegex(@"^[0-9.]+(ms|s|m|h|d)\z")]
    private static partial Regex ReleasedDuration();

    [GeneratedRegex(@"^([0-9]{1,6}[ymdh]){1,4}\z")]
    private static partial Regex ReleasedPeriod();

    [GeneratedRegex(@"^[0-9]+[KMGTkmgt]?[Bb]?\z")]
    private static partial Regex ReleasedSize();

    [GeneratedRegex(@"^[0-9]+[KMGT]?\z")]
    private static partial Regex ReleasedPolicySize();

    [GeneratedRegex(@"^[0-9]{1,18}(B|KiB|MiB|GiB)?\z")]
    private static partial Regex ReleasedBandwidth();
}
