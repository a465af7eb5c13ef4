using Holdfast.Contracts.Nodes;
using static Holdfast.Contracts.Effects.Effect;

namespace Holdfast.Contracts.Reports;

/// <summary>The operations on the summary report and its schedules.</summary>
public static class ReportApi
{
    private static readonly ApiGroup Group = new(ApiArea.Alerts, ApiServers.Rest);

    public static Contract<SummaryReport> Get =>
        new(Group, "/report", "Summarizes job runs, coverage gaps, verification and vault capacity.")
        {
            Areas = [ApiArea.History, ApiArea.Policies, ApiArea.Vaults],
            Query = [("period", "daily (the last 24 hours, the default) or weekly (the last 7 days).")],
        };

    public static Contract<Stream> GetCsv =>
        new(Group, "/report/csv", "Returns the summary report as CSV.")
        {
            Areas = Get.Areas,
            Query = Get.Query,
            ResponseMediaType = "text/csv",
        };

    public static Contract<ReportScheduleStatus[]> ListSchedules =>
        new(Group, "/report-schedules", "Lists report schedules with their delivery status.");

    public static Contract<ReportSchedule, Done> PutSchedule =>
        new(Group, "PUT /report-schedules/{name}", Configures, [], "Creates or replaces a report schedule.")
        {
            // Mailing a report discloses it.
            Areas = [ApiArea.Alerts, .. Get.Areas],
        };

    public static Contract<Done> DeleteSchedule =>
        new(Group, "DELETE /report-schedules/{name}", Configures, [], "Deletes a report schedule.");

    public static Contract<Done> Send =>
        new(Group, "POST /report-schedules/{name}/send", Controls, [], "Sends an additional report now.")
        {
            Areas = PutSchedule.Areas,
        };
}
