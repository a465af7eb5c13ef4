using System.Globalization;
using Holdfast.Cluster.Calendars;
using Holdfast.Cluster.Naming;
using Holdfast.Cluster.Roles;

namespace Holdfast.Configuration;

/// <summary>The short texts that policies have in declarations and on the command line.</summary>
public static class PolicyText
{
    private const string UntilStarted = "until-started";

    /// <summary>Reads <c>never</c>, <c>at-once</c>, <c>when-idle</c>, <c>ask</c> or <c>window 02:00-04:00</c> (UTC); the complaint is null when it could.</summary>
    public static (Failback? Failback, string? Complaint) ReadFailback(string text)
    {
        var words = text.Split((char[]?)null, StringSplitOptions.RemoveEmptyEntries);
        return words switch
        {
            ["never"] => (Failback.Never, null),
            ["at-once" or "immediate"] => (new Failback(FailbackPolicy.AtOnce), null),
            ["when-idle"] => (new Failback(FailbackPolicy.WhenIdle), null),
            ["ask" or "manual"] => (new Failback(FailbackPolicy.Ask), null),
            ["never" or "at-once" or "immediate" or "when-idle" or "ask" or "manual", ..] => (null, $"'{text}' has extra text after {words[0]}; only window takes times."),
            ["window"] => (null, "the window has no times; use the form window 02:00-04:00 (UTC)."),
            ["window", .. var times] when TimeWindow.Normalize(string.Join(' ', times)).Split('-') is [var first, var second]
                && TimeWindow.Time(first) is { } from && TimeWindow.Time(second) is { } to =>
                TimeOnly.MinValue.Add(from) == TimeOnly.MinValue.Add(to) ? (null, "the window is empty: its start and end are equal.")
                    : (new Failback(FailbackPolicy.Window, TimeOnly.MinValue.Add(from), TimeOnly.MinValue.Add(to)), null),
            ["window", ..] => (null, $"'{text}' is not a valid window; use the form window 02:00-04:00 (UTC)."),
            _ => (null, $"'{text}' is not a failback policy; use never, at-once, when-idle, ask or window 02:00-04:00 (UTC)."),
        };
    }

    /// <summary>Writes what <see cref="ReadFailback"/> reads.</summary>
    public static string Format(Failback failback) => failback.Policy switch
    {
        FailbackPolicy.Never => "never",
        FailbackPolicy.AtOnce => "at-once",
        FailbackPolicy.WhenIdle => "when-idle",
        FailbackPolicy.Ask => "ask",
        _ => string.Create(CultureInfo.InvariantCulture, $"window {failback.From:HH\\:mm}-{failback.To:HH\\:mm}"),
    };

    /// <summary>Reads <c>default</c>, <c>until-started</c> or a duration; the complaint is null when it could.</summary>
    public static ((TimeSpan? Time, bool ManualRetry) Quarantine, string? Complaint) ReadQuarantine(string text) =>
        text is UntilStarted or "default" ? ((null, text == UntilStarted), null) : Durations.TryParse(text, out var time) ? ((time, false), null) : (default, $"'{text}' is not a valid quarantine; use {UntilStarted} or a duration such as 30m.");

    /// <summary>Writes what <see cref="ReadQuarantine"/> reads.</summary>
    public static string FormatQuarantine(RoleSpec role) => role.Quarantine is { } time ? Durations.Format(time) : role.ManualRetry ? UntilStarted : "default";

    /// <summary>Reads <c>3 in 15m</c>; the complaint is null when it could.</summary>
    public static (Budget? Budget, string? Complaint) ReadBudget(string text)
    {
        var words = text.Split((char[]?)null, StringSplitOptions.RemoveEmptyEntries);
        if (words is not [var count, "in", .. { Length: > 0 } rest] || !int.TryParse(count, NumberStyles.None, CultureInfo.InvariantCulture, out var number))
            return (null, $"'{text}' is not a valid limit; use a count and a period, such as 3 in 15m.");

        var period = string.Join(' ', rest);
        return Durations.TryParse(period, out var duration) ? (new Budget(number, duration), null) : (null, Durations.Complaint(period));
    }

    /// <summary>Writes what <see cref="ReadBudget"/> reads.</summary>
    public static string Format(Budget budget) => string.Create(CultureInfo.InvariantCulture, $"{budget.Count} in {Durations.Format(budget.Period)}");

    /// <summary>Reads <c>db</c> or <c>prefer db</c>; the complaint is null when it could.</summary>
    public static (Affinity? Affinity, string? Complaint) ReadAffinity(string text)
    {
        var words = text.Split((char[]?)null, StringSplitOptions.RemoveEmptyEntries);
        return words switch
        {
            [var role] when EntityName.IsValid(role) => (new Affinity(new RoleName(role)), null),
            ["prefer", var role] when EntityName.IsValid(role) => (new Affinity(new RoleName(role), Required: false), null),
            ["prefer", ..] or [_] => (null, DeclarationErrors.InvalidName("role", words[^1])),
            _ => (null, $"'{text}' is not a valid constraint; use ROLE for a requirement or prefer ROLE for a preference."),
        };
    }

    /// <summary>Reads <c>single</c> or <c>everywhere</c>; the complaint is null when it could.</summary>
    public static (RoleMode Mode, string? Complaint) ReadMode(string text) => text switch
    {
        "single" => (RoleMode.Single, null),
        "everywhere" => (RoleMode.Everywhere, null),
        _ => (default, $"is '{text}'; it must be single or everywhere."),
    };

    /// <summary>Writes what <see cref="ReadMode"/> reads.</summary>
    public static string Format(RoleMode mode) => mode == RoleMode.Single ? "single" : "everywhere";

    /// <summary>Writes <c>online</c> or <c>offline</c>.</summary>
    public static string Format(DesiredState state) => state == DesiredState.Online ? "online" : "offline";
}
