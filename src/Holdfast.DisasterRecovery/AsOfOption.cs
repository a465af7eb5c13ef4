using Holdfast.Cluster.Calendars;
using Holdfast.Contracts.DisasterRecovery;

namespace Holdfast.DisasterRecovery;

/// <summary><c>--as-of TIME</c>, which every scenario and the runbook accept.</summary>
internal static class AsOfOption
{
    public const string Name = "as-of";

    public static ScenarioOption Definition { get; } =
        new(
            Name,
            "As of",
            "Use only snapshots taken at or before this time, such as 2026-11-21T13:05:00Z. "
                + "Without a zone, it is the local time of the machine that runs the recovery.",
            "TIME"
        );

    /// <exception cref="HoldfastException">Code <c>recover.option</c>.</exception>
    public static DateTimeOffset? Parse(string? text, TimeProvider time) =>
        text is null ? null
        : TimeInput.TryParse(text, time.LocalTimeZone, time, out var parsed, out var problem) ? parsed
        : throw ScenarioErrors.InvalidOption(Name, $"{problem}. {TimeInput.Hint}");
}
