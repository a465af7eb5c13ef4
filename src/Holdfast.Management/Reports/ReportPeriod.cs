using Holdfast.Contracts.Reports;
using Holdfast.Management.Api;

namespace Holdfast.Management.Reports;

/// <summary>The time that a report covers. It excludes its end, so adjacent reports count each run once.</summary>
internal sealed record ReportPeriod(DateTimeOffset From, DateTimeOffset To)
{
    /// <exception cref="HoldfastException">Code <c>request.invalid</c>.</exception>
    public static ReportPeriod Ending(DateTimeOffset end, string period) => new(end.AddDays(-DaysOf(period)), end);

    /// <exception cref="HoldfastException">Code <c>request.invalid</c>.</exception>
    public static int DaysOf(string? period) =>
        period?.ToLowerInvariant() switch
        {
            ReportSchedule.Daily => 1,
            ReportSchedule.Weekly => 7,
            _ => throw ListQueries.Invalid("period", $"'{period}' is neither daily nor weekly"),
        };
}
