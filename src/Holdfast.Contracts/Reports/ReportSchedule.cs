using System.Text.Json.Serialization;

namespace Holdfast.Contracts.Reports;

/// <summary>When a report is sent, and to whom.</summary>
/// <param name="Channel">An email channel.</param>
/// <param name="Period">daily or weekly.</param>
/// <param name="At">The local time, as HH:mm.</param>
/// <param name="Zone">A time zone, such as Europe/Berlin.</param>
/// <param name="Day">The weekday of a weekly report. The default is monday.</param>
/// <param name="Revision">The revision that was read, or none to create a schedule. Null replaces any.</param>
public sealed record ReportSchedule(
    string Channel,
    string Period = ReportSchedule.Daily,
    string At = "07:00",
    string Zone = "UTC",
    string? Day = null,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)] string? Revision = null
)
{
    public const string Daily = "daily";
    public const string Weekly = "weekly";
}

/// <param name="Next">When the next report is due. It is in the past while that report is unsent.</param>
/// <param name="LastSent">When the mail server last accepted a scheduled report.</param>
/// <param name="Problem">Why delivery fails.</param>
public sealed record ReportScheduleStatus(
    string Name,
    ReportSchedule Schedule,
    DateTimeOffset? Next,
    DateTimeOffset? LastSent,
    string? Problem
);
