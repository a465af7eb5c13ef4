using Holdfast.Contracts.Reports;

namespace Holdfast.Management.Reports;

/// <summary>A schedule and its delivery state, as stored.</summary>
/// <param name="Id">Part of each Message-ID. It differs between clusters, and after a name is reused.</param>
/// <param name="CoveredUntil">The end of the last period that was sent.</param>
/// <param name="Error">Why the last attempt failed, as a clause.</param>
internal sealed record ScheduledReport(
    string Name,
    Guid Id,
    ReportSchedule Schedule,
    DateTimeOffset Created,
    DateTimeOffset? CoveredUntil = null,
    DateTimeOffset? LastAttempt = null,
    DateTimeOffset? LastSent = null,
    string? Error = null
)
{
    /// <summary>The period to send now, if any. Several missed periods become one.</summary>
    /// <exception cref="HoldfastException">This node does not know the time zone.</exception>
    public ReportPeriod? DuePeriod(DateTimeOffset now)
    {
        var calendar = ReportCalendar.Parse(Schedule);
        var (end, handled) = (calendar.Before(now), CoveredUntil ?? Created);

        // A clock that was far ahead must not silence the report until that date.
        if (handled > now.AddDays(1))
            return new(calendar.Before(end), end);
        return end > handled ? new(CoveredUntil ?? calendar.Before(calendar.After(Created)), end) : null;
    }

    /// <exception cref="HoldfastException">This node does not know the time zone.</exception>
    public DateTimeOffset NextDue() => ReportCalendar.Parse(Schedule).After(CoveredUntil ?? Created);
}
