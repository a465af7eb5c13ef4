using Holdfast.Cluster.Naming;
using Holdfast.Contracts;
using Holdfast.Contracts.Formatting;
using Holdfast.Contracts.Nodes;
using Holdfast.Contracts.Reports;
using Holdfast.Hosting;
using Holdfast.Management.Alerts;
using Holdfast.Management.People;
using Holdfast.Management.Recoveries;
using Holdfast.Management.Reports;
using Microsoft.AspNetCore.Http;
using static Holdfast.Management.Api.ListQueries;

namespace Holdfast.Management.Api;

/// <summary>Handles <see cref="ReportApi"/>.</summary>
internal sealed class ReportOperations(
    IReportSource source,
    ReportStore store,
    ReportMailer mailer,
    FormatGuard format,
    TimeProvider time
)
{
    public IEnumerable<Operation> All() =>
        [
            ReportApi.Get.HandledBy((http, _) => BuildAsync(http, Text(http, "period"))),
            ReportApi.GetCsv.StreamedBy((http, _) => WriteCsvAsync(http)),
            ReportApi.ListSchedules.HandledBy((_, _) => Task.FromResult(store.All.Select(Describe).ToArray())),
            ReportApi.PutSchedule.HandledBy(PutAsync),
            ReportApi.DeleteSchedule.HandledBy(DeleteAsync),
            ReportApi.Send.HandledBy(SendAsync),
        ];

    private Task<SummaryReport> BuildAsync(HttpContext http, string? period) =>
        source.BuildAsync(ReportPeriod.Ending(time.GetUtcNow(), period ?? ReportSchedule.Daily), http.RequestAborted);

    private async Task WriteCsvAsync(HttpContext http)
    {
        var report = await BuildAsync(http, Text(http, "period"));
        http.Response.ContentType = "text/csv; charset=utf-8";
        http.Response.Headers.ContentDisposition = $"attachment; filename=\"{ReportCsv.FileName(report)}\"";
        await http.Response.Body.WriteAsync(ReportCsv.Write(report), http.RequestAborted);
    }

    private ReportScheduleStatus Describe(ScheduledReport report) =>
        new(
            report.Name,
            report.Schedule with
            {
                Revision = Revisions.Of(report.Schedule, ReportJson.Default.ReportSchedule),
            },
            TimeZoneInfo.TryFindSystemTimeZoneById(report.Schedule.Zone, out _) ? report.NextDue() : null,
            report.LastSent,
            mailer.ProblemOf(report)
        );

    private async Task<Done> PutAsync(HttpContext http, Person by, ReportSchedule request)
    {
        var name = NodeApi.Part(http, "name");
        EntityName.Require(name, "report schedule");
        var schedule = ReportCalendar.Parse(request).ToSchedule(request.Channel);
        if (mailer.ChannelOf(schedule) is null)
            throw Invalid(
                "channel",
                $"there is no email channel named '{schedule.Channel}'; add it as an alert channel first"
            );
        await format.RequireAsync("A report schedule", http.RequestAborted, ReportStore.SinceFormat);
        await store.PutAsync(name, schedule, request.Revision, by, http.RequestAborted);
        var next = store.Require(name).NextDue();
        var when = next > time.GetUtcNow() ? $"at {Phrases.Instant(next)}" : "now";
        return new($"Report schedule {name} saved. The next report is due {when}.");
    }

    private async Task<string> DeleteAsync(HttpContext http, Person by)
    {
        var scheduled = store.Require(NodeApi.Part(http, "name"));
        await store.DeleteAsync(scheduled, by, http.RequestAborted);
        return $"Report schedule {scheduled.Name} deleted.";
    }

    private async Task<string> SendAsync(HttpContext http, Person by)
    {
        var scheduled = store.Require(NodeApi.Part(http, "name"));
        var report = await BuildAsync(http, scheduled.Schedule.Period);
        await store.UpdateAsync(
            scheduled.Id,
            stored => stored with { LastAttempt = report.To },
            by.Did($"requested report {scheduled.Name}"),
            http.RequestAborted
        );
        string? error;
        try
        {
            error = await mailer.SendAsync(scheduled, report, http.RequestAborted);
        }
        catch (AlertDeliveryException failure)
        {
            error = ReportSections.Sanitize(failure.Reason);
        }

        if (error != scheduled.Error)
            await store.UpdateAsync(scheduled.Id, stored => stored with { Error = error }, http.RequestAborted);

        // Not Unavailable: clients take status 503 for a failover and repeat the request.
        return error is null
            ? $"Report {scheduled.Name} sent to channel {scheduled.Schedule.Channel}."
            : throw new HoldfastException(
                ErrorKind.Conflict,
                "report.not-delivered",
                $"Cannot deliver report {scheduled.Name}: {error}.",
                "Fix the channel and send it again."
            );
    }
}
