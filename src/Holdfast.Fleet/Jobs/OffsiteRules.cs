using Holdfast.Cluster.Calendars;
using Holdfast.Cluster.Jobs;
using Holdfast.Model.Retention;

namespace Holdfast.Fleet.Jobs;

/// <summary>A validated entry of a policy's <c>copies</c>.</summary>
/// <param name="Schedule">Null to copy after each backup.</param>
internal sealed record OffsiteRules(
    KeepRules Keep,
    TimeSpan Delay,
    JobSpec? Schedule,
    WorkHours? Hours,
    long? BytesPerSecond
)
{
    /// <param name="last">The time of the last copy that succeeded.</param>
    public bool AllowsCopy(DateTimeOffset? last, DateTimeOffset now, CalendarBook calendars) =>
        Hours?.IsOpen(now, calendars) != false
        && (Schedule is null || last is not { } since || Schedule.NextDue(since, since, calendars) <= now);
}
