using Holdfast.Cluster.Calendars;

namespace Holdfast.Contracts.Logs;

/// <summary>Parses the bounds of a log query.</summary>
public static class LogTimes
{
    /// <summary>Parses a time, or an age such as <c>10m</c>.</summary>
    /// <param name="name">The option or parameter, for the error.</param>
    /// <exception cref="HoldfastException">Code <c>logs.time-invalid</c>.</exception>
    public static DateTimeOffset? Parse(string name, string? text, TimeZoneInfo zone, TimeProvider time)
    {
        if (text is null)
            return null;
        var now = time.GetUtcNow();
        if (Durations.TryParse(text.EndsWith(" ago", StringComparison.Ordinal) ? text[..^4] : text, out var age))
            return age < now - DateTimeOffset.UnixEpoch ? now - age : DateTimeOffset.UnixEpoch;
        return TimeInput.TryParse(text, zone, time, out var at, out var problem)
            ? at
            : throw new HoldfastException(
                ErrorKind.Invalid,
                "logs.time-invalid",
                $"{name}: {problem}.",
                "Give an age such as 10m or 2d, or a time such as 2026-11-21 13:05:00."
            );
    }
}
